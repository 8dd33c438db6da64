package holdfast.acceptance;

import holdfast.lab.container.ExecOutcome;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** New connections to the nodes with {@code ssh} and {@code curl}. They show what an operator would get. */
public final class Client {

    private static final String API = "/api2/json";

    private final TestCluster cluster;
    private final Workspace workspace;
    private final Path sshConfig;
    private final Path authority;

    Client(TestCluster cluster) {
        this.cluster = cluster;
        workspace = cluster.workspace();
        authority = workspace.write("pve-root-ca.pem", cluster.first().readUnlogged("cat /etc/pve/pve-root-ca.pem"));
        sshConfig = writeSshConfig();
    }

    /** The suite's own session has verified the host keys. None of the owner's SSH files is used or changed. */
    private Path writeSshConfig() {
        StringBuilder knownHosts = new StringBuilder();
        StringBuilder config = new StringBuilder();
        for (Node node : cluster.nodes()) {
            String host = node.port() == 22 ? node.address() : "[%s]:%d".formatted(node.address(), node.port());
            for (String key : node.survey().all("host-key")) {
                knownHosts.append(host).append(' ').append(key).append('\n');
            }
            config.append("Host %s\n  Port %d\n".formatted(node.address(), node.port()));
        }
        config.append("""
                Host *
                  UserKnownHostsFile "%s"
                  IdentitiesOnly yes
                  IdentityAgent none
                """.formatted(workspace.write("known_hosts", knownHosts.toString())));
        return workspace.write("ssh_config", config.toString());
    }

    /** An SSH configuration with the nodes' ports and host keys, and without an identity. */
    public Path sshConfig() {
        return sshConfig;
    }

    /** Runs a command with a new login. The options are those of {@code ssh}. */
    public ExecOutcome ssh(Node node, String user, Path key, String command, String... options) {
        List<String> words = new ArrayList<>(List.of("ssh", "-F", sshConfig.toString()));
        words.addAll(List.of(options));
        words.addAll(List.of("-o", "BatchMode=yes", "-o", "ConnectTimeout=20", "-i", key.toString()));
        words.addAll(List.of("-l", user, node.address(), command));
        return workspace.run(new ProcessBuilder(words), "");
    }

    /** Whether a new login with the inventory's key succeeds. */
    public boolean logsIn(Node node, String user, String... options) {
        return ssh(node, user, cluster.privateKey(), "true", options).exit() == 0;
    }

    /** The error of a login without any credential. It lists the methods that the server offers. */
    public String loginMethods(Node node) {
        return ssh(node, "root", cluster.privateKey(), "true", "-o", "PreferredAuthentications=none")
                .err();
    }

    /** Whether the API responds, with a certificate for the node's name from the cluster's CA. */
    public boolean reachesApi(Node node) {
        return request(node, API + "/access/domains", "") == 200;
    }

    /** The HTTP status of the web interface's login page. */
    public int statusOfPage(Node node) {
        return request(node, "/", "");
    }

    /** The HTTP status of a request with a token. */
    public int statusWithToken(Node node, String token, String secret) {
        return request(
                node, API + "/version", "header = \"Authorization: PVEAPIToken=%s=%s\"\n".formatted(token, secret));
    }

    /** The HTTP status of a login with a password. */
    public int statusOfLogin(Node node, String user, String password) {
        return request(node, API + "/access/ticket", """
                data-urlencode = "username=%s"
                data-urlencode = "password=%s"
                """.formatted(user, password));
    }

    /** @param secretOptions lines of a configuration file of curl, which are not logged */
    private int request(Node node, String path, String secretOptions) {
        String address = node.address().contains(":") ? "[" + node.address() + "]" : node.address();
        List<String> words = new ArrayList<>(List.of("curl", "--disable", "--silent", "--show-error", "--config", "-"));
        words.addAll(List.of("--noproxy", "*", "--max-time", "60", "--cacert", authority.toString()));
        words.addAll(List.of("--resolve", node.name() + ":8006:" + address));
        words.addAll(List.of("--output", "/dev/null", "--write-out", "%{http_code}"));
        words.add("https://" + node.name() + ":8006" + path);
        return Integer.parseInt(
                workspace.run(new ProcessBuilder(words), secretOptions).out());
    }

    /** Whether a port of the node accepts a connection from an address outside every allowed network. */
    public boolean connectsFromOutside(Node node, int port) {
        return node.call("outside.sh", "connect", Integer.toString(port)).equals("connected");
    }
}
