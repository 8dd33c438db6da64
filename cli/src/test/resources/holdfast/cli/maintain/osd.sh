# Starts a stand-in for osd.0, with a ceph command that reports it as healthy.
mkdir -p /run/ceph
cat >/run/osd.pl <<'END'
use Socket;
socket(my $socket, AF_UNIX, SOCK_STREAM, 0) or die;
bind($socket, pack_sockaddr_un("/run/ceph/ceph-osd.0.asok")) && listen($socket, 1) or die;
sleep;
END
cat >/usr/sbin/ceph <<'END'
#!/bin/sh
case "$1 $2" in
'status -f') echo '{"health":{"status":"HEALTH_OK"},"quorum":[0],"monmap":{"num_mons":1},"mgrmap":{"available":true},"pgmap":{"num_pgs":0},"osdmap":{"num_osds":1}}' ;;
'osd dump') echo 'osd.0 up in exists,up uuid' ;;
esac
END
chmod +x /usr/sbin/ceph
systemd-run --quiet --unit=ceph-osd@0 perl /run/osd.pl
until [ -e /run/ceph/ceph-osd.0.asok ]; do sleep 1; done
