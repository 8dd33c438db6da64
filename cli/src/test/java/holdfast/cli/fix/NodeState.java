package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.lab.container.RealCluster;
import holdfast.lab.container.RealNode;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A byte-exact snapshot of the locations that fixes write to on a container node.
 *
 * @param script the shell script that read the snapshot
 * @param files mode, owner and SHA-256 of every file, and the target of every link, by path
 */
record NodeState(String script, Map<String, String> files) {

    private static final String PLACES =
            "/etc/apt /etc/ssh /etc/chrony /etc/default /etc/sudoers.d /etc/shadow /etc/fail2ban"
                    + " /etc/holdfast /etc/systemd/system /etc/pve/firewall /etc/pve/nodes/*/* /home/ops/.ssh";

    /**
     * The HA daemon replaces lrm_status every five seconds by renaming a temporary file. find fails if that happens while
     * it reads the directory, even with -ignore_readdir_race, so the shell lists that directory instead.
     */
    private static final String READ = """
            set -e
            places=
            for place in %s; do
                case $place in */lrm_status*) continue ;; esac
                if [ -e "$place" ]; then places="$places $place"; fi
            done
            find $places -type f -printf '%%p %%m %%u:%%g\\n' -o -type l -printf '%%p -> %%l\\n'
            find $places -type f -exec sha256sum {} + | awk '{ print $2, $1 }'
            """;

    /** The order of the lines in user.cfg has no meaning. */
    private static final String RUNTIME = """
            sed -n 's/./user.cfg &/p' /etc/pve/user.cfg | sort
            systemctl list-units --plain --no-legend --state=active --type=service,timer |
                awk '$1 !~ /^(systemd-|dbus)/ { print $1, "active" }'
            """;

    /** Reads the state without SSH. */
    static NodeState of(RealNode node) {
        return read(node, READ.formatted(PLACES));
    }

    /** Also includes the active units and the users, tokens and ACL entries. */
    static NodeState withRuntime(RealNode node) {
        return read(node, READ.formatted(PLACES) + RUNTIME);
    }

    /** All of /etc except the cluster's files, the state of pam-auth-update, and the network parameters. */
    static NodeState withAllConfiguration(RealNode node) {
        String places = "$(ls -d /etc/* | grep -vx /etc/pve) /usr/share/pam-configs /var/lib/pam";
        return read(node, READ.formatted(places) + """
                find $places -type d -printf '%p %m %u:%g\\n'
                sysctl -a -r '^net.ipv[46].(conf|ip_forward|icmp|tcp_syncookies)' 2>/dev/null
                """);
    }

    /** {@link #withRuntime} for every node. */
    static Map<RealNode, NodeState> ofAll(RealCluster cluster) {
        Map<RealNode, NodeState> states = new ConcurrentHashMap<>();
        cluster.onEveryNode(node -> states.put(node, withRuntime(node)));
        return states;
    }

    private static NodeState read(RealNode node, String script) {
        Map<String, String> files = new TreeMap<>();
        node.sh(script).lines().forEach(line -> {
            String[] words = line.split(" ", 2);
            files.merge(words[0], words[1], (one, other) -> one + " " + other);
        });
        return new NodeState(script, files);
    }

    /** Returns this state with the ACME certificates of a later one, which no undo replaces. */
    NodeState withCertificatesOf(NodeState later) {
        Map<String, String> all = new TreeMap<>(files);
        all.replaceAll((path, file) -> path.contains("/pveproxy-ssl.") ? later.files.getOrDefault(path, file) : file);
        return new NodeState(script, all);
    }

    /** Asserts that the node has the same bytes, modes and owners, and that no run left anything behind. */
    void assertStillOn(RealNode node, String what) {
        assertThat(differences(read(node, script))).as("%s: different", what).isEmpty();
        assertThat(leftovers(node)).as("%s: left over", what).isEmpty();
    }

    /** Asserts that the mount point of /etc/pve is empty, that sshd accepts its files, and that no service has failed. */
    static void assertServicesCanStart(RealNode node, String what) {
        assertThat(node.sh("""
                        exec 2>&1
                        unshare --mount sh -c 'umount -l /etc/pve 2>/dev/null; find /etc/pve -mindepth 1'
                        sshd -t
                        systemctl list-units --plain --no-legend --state=failed 'pve*' ssh.service corosync.service
                        """)).as("%s: prevents a start", what).isEmpty();
    }

    /** Returns each path whose file differs or exists in only one of the two states. */
    List<String> differences(NodeState other) {
        TreeSet<String> paths = new TreeSet<>(files.keySet());
        paths.addAll(other.files.keySet());
        return paths.stream()
                .filter(path -> !Objects.equals(files.get(path), other.files.get(path)))
                .map(path -> "%s: %s -> %s".formatted(path, files.get(path), other.files.get(path)))
                .toList();
    }

    /** Returns the files and units that may exist only while a run is in progress. */
    static List<String> leftovers(RealNode node) {
        return lines(node.exec("""
                        ls -d /var/lib/holdfast/lock /var/lib/holdfast/*/guard.*.pid /var/lib/holdfast/*/reserve /etc/pve/priv/lock/* 2>/dev/null
                        find /etc /var/lib -xdev -name '.holdfast-*'
                        find /etc/pve -name '.holdfast-*'
                        ls -d /etc/systemd/system/holdfast-[gr]* /etc/systemd/system/multi-user.target.wants/holdfast-[gr]* 2>/dev/null
                        systemctl list-units --all --plain --no-legend --state=active,activating,waiting 'holdfast-guard-*' 'holdfast-rollback-*'
                        pgrep -fa 'holdfast/[^ *]+/rollback'
                        true""").out());
    }

    /** Returns inodes and timestamps outside the cluster file system, to show that a file was not even rewritten. */
    static List<String> touched(RealNode node) {
        return lines(
                node.sh("find /etc -xdev \\( -path /etc/pve -prune \\) -o -type f -printf '%p %i %T@ %C@\\n' | sort;"
                        + " ls -A /var/lib/holdfast 2>/dev/null || :"));
    }

    private static List<String> lines(String text) {
        return Arrays.stream(text.split("\n")).filter(line -> !line.isBlank()).toList();
    }
}
