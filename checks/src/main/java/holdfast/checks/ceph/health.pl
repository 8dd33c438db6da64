# requires: sections files programs etc-pve
# Prints Ceph's health and pools, and the state of this node's monitor.
$time_limit = 5;
# The library that the ceph command uses costs a ninth of two calls of that command.
my $query = <<'END';
import json, sys
sys.path.append("/usr/lib/python3/dist-packages")
import rados
try:
    ceph = rados.Rados(conffile="/etc/pve/ceph.conf", conf={"client_mount_timeout": sys.argv[1], "rados_mon_op_timeout": sys.argv[1]})
    ceph.connect()
    def query(**command):
        status, result, error = ceph.mon_command(json.dumps(dict(command, format="json")), b"")
        if status:
            sys.exit(error)
        return result.decode().strip()
    print("=" + query(prefix="health"), flush=True)
    pools = []
    for pool in json.loads(query(prefix="osd pool ls", detail="detail")):
        pools.append({key: pool[key] for key in ("pool_name", "size", "min_size")})
        if pool["type"] == 3:
            pools[-1]["k"] = int(json.loads(query(prefix="osd erasure-code-profile get", name=pool["erasure_code_profile"]))["k"])
    print("=" + json.dumps(pools, separators=(",", ":")), flush=True)
except rados.TimedOut:
    sys.exit(124)
except rados.Error as error:
    sys.exit(str(error))
END
mounted();
my $config = needed("/etc/pve/ceph.conf");
my ($hosts) = $config =~ /^\s*mon[ _]host\s*=\s*(\S.*)/m;
if (defined $hosts) {
    my @sections = $config =~ /^\s*\[mon\.[^\]]+\]/mg;
    my @addresses = $hosts =~ /\[[^\]]*\]\S*|[^\s,;]+/g;
    my @own = glob "/var/lib/ceph/mon/ceph-*/keyring";
    my $listens = join("", map { slurp("/proc/net/$_") // "" } "tcp", "tcp6") =~ /^\s*\d+: \w+:(?:0CE4|1A85) \S+ 0A /m;
    section("monitors", (@sections || @addresses) . " " . (!@own ? "none" : $listens ? "running" : "stopped"));
    my ($text, $status) = output("python3", "-I", "-S", "-c", $query, 4 * ($ENV{HOLDFAST_TIME_FACTOR} // 1));
    my ($health, $pools) = $text =~ /^=(.*)/mg;
    if (defined $pools) {
        section("health", $health);
        section("pools", $pools);
    } else {
        section("health", $status == 124 ? "no response within the time limit" : ($text =~ /(.*\S)\s*\z/)[0], $status || 1);
    }
} else {
    absent("monitors");
}
section("finished");
