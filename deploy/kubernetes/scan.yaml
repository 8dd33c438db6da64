# Eight pods scan a fleet in parallel. The run is stored in PostgreSQL when the last pod finishes.
# Build the image from the Containerfile (none is published), then create the Secrets. An inventory can hold passwords.
#   kubectl create secret generic holdfast-fleet --from-file=fleet.yml --from-file=policy.yml --from-file=db-ca.crt
#   kubectl create secret generic holdfast-keys --from-file=ssh-key=id_ed25519 --from-file=pgpass="$HOME/.pgpass"
#   kubectl create secret generic holdfast-ssh --from-file=known_hosts="$HOME/.ssh/known_hosts"
# db-ca.crt is the CA certificate of the database server. Add the CA files that the policy names to holdfast-fleet.
# The inventory must set ansible_user, because the pod would log in as holdfast-pod. It must name no key of its own.
# For a nightly scan, put "spec" under a CronJob's jobTemplate.
apiVersion: batch/v1
kind: Job
metadata:
  name: holdfast-scan
  labels:
    app.kubernetes.io/name: holdfast
spec:
  completionMode: Indexed
  completions: 8
  parallelism: 8
  # A pod is retried if it was killed or exited before contacting any node (exit code 2: the database is unreachable, or
  # a usage error). It is not retried after exit code 3 (some nodes are unreachable or the results could not be stored;
  # see its log).
  backoffLimitPerIndex: 2
  maxFailedIndexes: 8
  podFailurePolicy:
    rules:
      - action: FailIndex
        onExitCodes:
          containerName: scan
          operator: In
          values: [3]
  activeDeadlineSeconds: 7200
  template:
    metadata:
      labels:
        app.kubernetes.io/name: holdfast
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: scan
          image: registry.example.com/holdfast:1
          command: [/bin/sh, -c]
          args:
            - |
              # JOB_COMPLETION_INDEX starts at 0, but shards start at 1.
              exec holdfast scan -i /etc/holdfast/config/fleet.yml --policy /etc/holdfast/config/policy.yml \
                --private-key /etc/holdfast/keys/ssh-key --quiet \
                --shard "$((JOB_COMPLETION_INDEX + 1))/8" --round "$ROUND"
          env:
            # Findings go into the history and do not fail this job.
            - name: HOLDFAST_FINDINGS_EXIT_CODE
              value: "0"
            - name: ROUND
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['batch.kubernetes.io/controller-uid']
            - name: HOLDFAST_STORE
              value: jdbc:postgresql://db.example.com/holdfast?user=holdfast&sslmode=verify-full&sslrootcert=/etc/holdfast/config/db-ca.crt
            - name: PGPASSFILE
              value: /etc/holdfast/keys/pgpass
            - name: HOME
              value: /home/holdfast
            - name: XDG_STATE_HOME
              value: /tmp
            - name: HOLDFAST_CACHE
              value: none
          resources:
            requests:
              cpu: 500m
              memory: 640Mi
            limits:
              memory: 640Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: fleet
              mountPath: /etc/holdfast/config
              readOnly: true
            - name: keys
              mountPath: /etc/holdfast/keys
              readOnly: true
            - name: ssh
              mountPath: /home/holdfast/.ssh
              readOnly: true
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: fleet
          secret:
            secretName: holdfast-fleet
            defaultMode: 0440
        - name: keys
          secret:
            secretName: holdfast-keys
            defaultMode: 0440
        - name: ssh
          secret:
            secretName: holdfast-ssh
            defaultMode: 0440
        - name: tmp
          emptyDir:
            sizeLimit: 256Mi
