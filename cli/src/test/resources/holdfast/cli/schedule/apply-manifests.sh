#!/bin/sh
# Applies the printed manifest and the example in deploy/ to an API server on the loopback address, in a namespace that
# enforces the restricted Pod Security Standard. No kubelet runs. Arguments: the two manifests, and three free ports.
set -eu
printed=$1 example=$2
openssl genrsa -out accounts.key 2048 2>/dev/null
echo 'test-token,admin,1,system:masters' >tokens.csv
etcd --data-dir etcd --listen-client-urls "http://127.0.0.1:$3" --advertise-client-urls "http://127.0.0.1:$3" \
    --listen-peer-urls "http://127.0.0.1:$4" >etcd.log 2>&1 &
etcd=$!
kube-apiserver --etcd-servers "http://127.0.0.1:$3" --bind-address 127.0.0.1 --advertise-address 127.0.0.1 --secure-port "$5" \
    --endpoint-reconciler-type none --cert-dir certificates --token-auth-file tokens.csv --service-cluster-ip-range 10.96.0.0/24 \
    --service-account-key-file accounts.key --service-account-signing-key-file accounts.key --service-account-issuer https://127.0.0.1 \
    --disable-admission-plugins ServiceAccount >apiserver.log 2>&1 &
server=$!
trap 'kill -KILL $server $etcd' EXIT

export KUBECONFIG="$PWD/kubeconfig" KUBECACHEDIR="$PWD/cache"
kubectl config set-cluster test --server "https://127.0.0.1:$5" --certificate-authority certificates/apiserver.crt
kubectl config set-credentials admin --token test-token
kubectl config set-context test --cluster test --user admin --namespace scans
kubectl config use-context test
tries=0
until kubectl get --raw /readyz >/dev/null 2>&1; do
    [ $((tries += 1)) -lt 120 ] || { tail apiserver.log; exit 1; }
    sleep 1
done
kubectl create namespace scans
kubectl label namespace scans pod-security.kubernetes.io/enforce=restricted pod-security.kubernetes.io/warn=restricted

sed -n 's/^#   kubectl /kubectl /p' "$printed" | sh -e
kubectl apply --warnings-as-errors --validate=strict -f "$printed" -f "$example"
kubectl create job first --from=cronjob/holdfast-scan --warnings-as-errors

# The standard only warns about a job, and rejects a pod. Without a controller, the pods are created here.
pod() { printf '{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "%s"}, "spec": %s}' "$1" "$(kubectl get job "$2" -o 'jsonpath={.spec.template.spec}')"; }
pod printed first | kubectl create -f -
pod example holdfast-scan | kubectl create -f -
if pod privileged first | sed 's/"allowPrivilegeEscalation":false/"allowPrivilegeEscalation":true/' | kubectl create -f -; then exit 1; fi
