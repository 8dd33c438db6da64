package holdfast.lab.container;

import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.remote.probe.ScriptFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.testcontainers.containers.Container.ExecResult;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.images.builder.Transferable;

/** A container node: a Debian system with systemd that behaves like a Proxmox VE node. */
public final class RealNode {

    /** The maximum time to wait for an expected state. */
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final String name;
    private final String address;
    private final GenericContainer<?> container;

    RealNode(String name, String address, GenericContainer<?> container) {
        this.name = name;
        this.address = address;
        this.container = container;
    }

    public String name() {
        return name;
    }

    /** Returns the node's address, which is reachable from this machine. sshd listens on port 22. */
    public String address() {
        return address;
    }

    public int port() {
        return 22;
    }

    public String containerId() {
        return container.getContainerId();
    }

    /** Runs a shell command as root in the container, without SSH. */
    public ExecOutcome exec(String command) {
        try {
            ExecResult result = container.execInContainer(UTF_8, "/bin/sh", "-c", command);
            return new ExecOutcome(result.getExitCode(), result.getStdout(), result.getStderr());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Like {@link #exec}, but requires success and returns the standard output. */
    public String sh(String command) {
        ExecOutcome ran = exec(command);
        if (ran.exit() != 0) {
            throw new IllegalStateException(
                    name + ": exit " + ran.exit() + " from: " + command + "\n" + ran.out() + ran.err());
        }
        return ran.out();
    }

    /** Writes a file using the shell, so that writes under {@code /etc/pve} go through the cluster file system. */
    public void writeFile(String path, String content) {
        String encoded = Base64.getEncoder().encodeToString(content.getBytes(UTF_8));
        sh("mkdir -p \"$(dirname '" + path + "')\" && echo " + encoded + " | base64 -d > '" + path + "'");
    }

    /** Like {@link #writeFile}, for multiple or large files. */
    public void writeFiles(Map<String, String> files) {
        files.forEach((path, content) -> {
            // The length of a command line is limited.
            if (content.length() < 64 * 1024) {
                writeFile(path, content);
                return;
            }
            container.copyFileToContainer(Transferable.of(content, 0600), "/root/.large-file");
            sh("mkdir -p \"$(dirname '" + path + "')\" && cat /root/.large-file > '" + path
                    + "'; rm /root/.large-file");
        });
    }

    public String readFile(String path) {
        return sh("cat '" + path + "'");
    }

    /** Waits until a shell command succeeds on the node. */
    public void await(String what, String command) {
        // Poll inside the container, because starting a process there costs more than most polls.
        String polling =
                "for look in $(seq 25); do (" + command + "\n) >/dev/null 2>&1 && exit 0; sleep 0.2; done\n" + command;
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        ExecOutcome last = exec(polling);
        while (last.exit() != 0) {
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException(name + ": still not " + what + ": " + last.out() + last.err()
                        + exec("systemctl --failed --no-legend; journalctl -p err -n 20 --no-pager")
                                .out());
            }
            waitABit();
            last = exec(polling);
        }
    }

    private static void waitABit() {
        try {
            Thread.sleep(200);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    public void awaitReady() {
        await(
                "booted",
                "s=$(timeout 3 systemctl is-system-running --wait); [ \"$s\" = running ] || { echo \"$s\"; exit 1; }");
        await("serving 8006", "ss -ltnH sport = :8006 | grep -q .");
        await("listening on 22", "ss -ltnH sport = :22 | grep -q .");
    }

    public void awaitQuorate() {
        await("quorate", "corosync-quorumtool -s >/dev/null && grep -q '\"quorate\": 1' /etc/pve/.members");
    }

    public void awaitNotQuorate() {
        await("without quorum", "grep -q '\"quorate\": 0' /etc/pve/.members");
    }

    /** Waits until this node reports the given state for its link to another member. */
    void awaitLink(int link, int member, String state) {
        await(
                state + " from member " + member + " on link " + link,
                "corosync-cfgtool -s | awk '/^LINK/ { at = $3 } at == " + link + " && $2 == \"" + member
                        + ":\" { found = $3 == \"" + state + "\" } END { exit !found }'");
    }

    /** Waits until the QDevice votes for this node. */
    public void awaitDevice() {
        await(
                "voted for by the QDevice",
                "corosync-qdevice-tool -s | grep -q 'State:.*Connected$'"
                        + " && corosync-quorumtool -s | grep -q 'A,V,.*(local)'");
    }

    /** Waits until the QDevice no longer votes for this node. */
    public void awaitDeviceGone() {
        await("without the QDevice's vote", "corosync-quorumtool -s | grep 'local' | grep -qE 'NR|A,NV,'");
    }

    /** Appends lines to pveproxy's access log. */
    public void logged(List<String> lines) {
        writeFile("/root/.lines", String.join("\n", lines) + "\n");
        sh("cat /root/.lines >> /var/log/pveproxy/access.log; rm /root/.lines");
    }

    /** Returns the lines of pveproxy's access log. */
    public List<String> accessLog() {
        return sh("cat /var/log/pveproxy/access.log").lines().toList();
    }

    /** Shortens the delays of API rejections (3 s) and of writes without quorum (10 s) to under a second. */
    public void shortenDelays() {
        sh("echo 0.1 > /etc/holdfast-lab/refusal-delay; echo 0.5 > /etc/holdfast-lab/lock-patience");
    }

    String token(String user, String name, String... options) {
        String output = sh("pveum user token add '" + user + "' '" + name + "' " + String.join(" ", options)
                + " --output-format json");
        Matcher secret = Pattern.compile("\"value\":\"([0-9a-f-]{36})\"").matcher(output);
        if (!secret.find()) {
            throw new IllegalStateException(name() + ": no secret in " + output);
        }
        return secret.group(1);
    }

    /** The status and body of an API response. */
    public record HttpResult(int status, String body) {}

    /**
     * Sends a request to the node's API from this machine, over TLS verified against the cluster CA.
     *
     * @param credential the value of the {@code Authorization} header, or an empty string
     * @param path the path under {@code /api2/json}
     */
    public HttpResult callApi(String credential, String verb, String path) {
        return callApi(credential.isEmpty() ? Map.of() : Map.of("Authorization", credential), verb, path, "");
    }

    /** Sends a request with arbitrary headers and a form body. */
    public HttpResult callApi(Map<String, String> headers, String verb, String path, String form) {
        try (HttpClient client = HttpClient.newBuilder().sslContext(trusting()).build()) {
            HttpRequest.Builder request = HttpRequest.newBuilder(
                            URI.create("https://" + address + ":8006/api2/json" + path))
                    .timeout(Duration.ofSeconds(30))
                    .header("Content-Type", "application/x-www-form-urlencoded")
                    .method(verb, HttpRequest.BodyPublishers.ofString(form));
            headers.forEach(request::header);
            HttpResponse<String> response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
            return new HttpResult(response.statusCode(), response.body());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private SSLContext trusting() {
        try (InputStream pem =
                new ByteArrayInputStream(readFile("/etc/pve/pve-root-ca.pem").getBytes(UTF_8))) {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            store.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(pem));
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(name + ": its CA", e);
        }
    }

    public void awaitSynchronized() {
        await("synchronised", "chronyc -c -n sources | grep -q '^^,\\*'");
    }

    public void awaitFirewall() {
        await(
                "behind its firewall",
                "iptables-legacy -S INPUT | grep -q PVEFW-INPUT && iptables-legacy -S PVEFW-HOST-IN");
    }

    /** Returns the {@code known_hosts} lines for this node's address and name. */
    public String knownHosts() {
        StringBuilder lines = new StringBuilder();
        for (String key : sh("cat /etc/ssh/ssh_host_*_key.pub").split("\n")) {
            List<String> words = List.of(key.split(" "));
            lines.append(address)
                    .append(',')
                    .append(name)
                    .append(' ')
                    .append(words.get(0))
                    .append(' ')
                    .append(words.get(1))
                    .append('\n');
        }
        return lines.toString();
    }

    /** Records a successful off-node configuration backup, with a timer for the next one. */
    void recordBackup() {
        writeFile("/etc/systemd/system/holdfast-backup.service", "[Service]\nType=oneshot\nExecStart=/bin/true\n");
        writeFile("/etc/systemd/system/holdfast-backup.timer", "[Timer]\nOnCalendar=daily\n");
        sh("mkdir -p -m 0700 /var/lib/holdfast-backup && printf 'made %s\\nto root@backup.example.com:/srv/pve\\nfile"
                + " holdfast-" + name
                + ".tar.gz\\nsize 316506\\nkeep 14\\nrecipients \\n' \"$(date -u +%Y-%m-%dT%H:%M:%SZ)\""
                + " >/var/lib/holdfast-backup/last && mkdir -p /etc/systemd/system/timers.target.wants"
                + " && ln -sf ../holdfast-backup.timer /etc/systemd/system/timers.target.wants/holdfast-backup.timer");
    }

    // Fault injection.

    /** Enables password authentication for all users, in a drop-in that is read first. */
    public void allowPasswordLogin() {
        sshd("00-a-old-habits.conf", "PasswordAuthentication yes\n");
    }

    /** Allows root password logins from one network, with a Match block in a drop-in that is read last. */
    public void allowRootPasswordFrom(String cidr) {
        sshd(
                "99-legacy.conf",
                "Match User root Address " + cidr + "\n    PermitRootLogin yes\n    PasswordAuthentication yes\n");
    }

    /** Writes an sshd drop-in and reloads sshd. */
    public void sshd(String file, String content) {
        writeFile("/etc/ssh/sshd_config.d/" + file, content);
        sh("sshd -t && systemctl reload ssh && sleep 0.5");
    }

    /** Installs and serves a custom certificate that expired yesterday. */
    public void serveExpiredCertificate() {
        customCertificate(-400, -1);
        reloadProxy();
    }

    /** Installs and serves a custom certificate that expires in the given number of days. */
    public void serveCertificateEndingIn(int days) {
        customCertificate(-1, days);
        reloadProxy();
    }

    /** Renews the certificate on disk while port 8006 keeps serving the old one. */
    public void staleServedCertificate() {
        sh("pvecm updatecerts --force >/dev/null");
    }

    /** Writes an invalid {@code pveproxy-ssl.pem} and restarts pveproxy. */
    public void garbageCertificate() {
        sh("echo garbage > /etc/pve/local/pveproxy-ssl.pem; echo garbage > /etc/pve/local/pveproxy-ssl.key;"
                + " systemctl restart pveproxy");
    }

    /** Installs {@code pveproxy-ssl.pem} and its key, without a reload. */
    public void customCertificate(int fromDays, int toDays) {
        LabCertificate made = LabCertificate.selfSigned(name + ".example.test", address, fromDays, toDays);
        writeFile("/etc/pve/local/pveproxy-ssl.key", made.key());
        writeFile("/etc/pve/local/pveproxy-ssl.pem", made.certificate());
    }

    /** Installs a {@code pve-ssl.pem}, signed by the cluster CA, that expired the given number of days ago. */
    public void expireNodeCertificate(int daysAgo) {
        nodeCertificate(name, -daysAgo);
    }

    /** Installs a valid {@code pve-ssl.pem} that was issued for another host name. */
    public void misnameNodeCertificate() {
        nodeCertificate("former-name", 365);
    }

    private void nodeCertificate(String host, int daysLeft) {
        LabCertificate made = LabCertificate.signed(
                readFile("/etc/pve/pve-root-ca.pem"),
                readFile("/etc/pve/priv/pve-root-ca.key"),
                host,
                address,
                daysLeft - 730,
                daysLeft);
        writeFile("/etc/pve/local/pve-ssl.key", made.key());
        writeFile("/etc/pve/local/pve-ssl.pem", made.certificate());
        reloadProxy();
    }

    private void reloadProxy() {
        sh("systemctl reload pveproxy");
        await(
                "serving the new certificate",
                "f=/etc/pve/local/pveproxy-ssl.pem; [ -e $f ] || f=/etc/pve/local/pve-ssl.pem;"
                        + " served=$(timeout 5 openssl s_client -connect 127.0.0.1:8006 </dev/null 2>/dev/null"
                        + " | openssl x509 -noout -fingerprint);"
                        + " [ \"$served\" = \"$(openssl x509 -in $f -noout -fingerprint)\" ]");
    }

    /** Disables the datacenter firewall for the entire cluster. */
    public void disableFirewall() {
        sh("sed -i 's/^enable:.*/enable: 0/' /etc/pve/firewall/cluster.fw");
        await("without rules", "! iptables-legacy -S INPUT | grep -q PVEFW");
    }

    /** Stops the firewall service, which removes its rules. The configuration stays enabled. */
    public void stopFirewallService() {
        sh("systemctl stop pve-firewall");
    }

    /** Disables the host firewall on this node. */
    public void disableHostFirewall() {
        writeFile("/etc/pve/local/host.fw", "[OPTIONS]\nenable: 0\n");
        await("without a host chain", "! iptables-legacy -S PVEFW-HOST-IN 2>/dev/null | grep -q .");
    }

    /** Switches this node's firewall to nftables. */
    public void useNftables() {
        writeFile("/etc/pve/local/host.fw", "[OPTIONS]\nnftables: 1\n");
        await(
                "on nftables",
                "nft list table inet proxmox-firewall >/dev/null && ! iptables-legacy -S INPUT | grep -q PVEFW");
    }

    /** Adds local stand-ins for the Proxmox VE and security repositories, and fetches them. */
    public void useMirror() {
        sh(ScriptFile.beside(RealNode.class, "repositories.sh") + "mirror 2>&1");
    }

    /** Enables the enterprise repositories without a subscription. The public ones are served on loopback. */
    public void useEnterpriseRepositories() {
        sh(ScriptFile.beside(RealNode.class, "repositories.sh") + "installed 2>&1");
    }

    /** Also removes the package lists, sudo and the lab's users, and sets a time zone. A shared cluster cannot undo that. */
    public void resembleIsoInstallation() {
        sh(ScriptFile.beside(RealNode.class, "repositories.sh") + "from_iso 2>&1");
    }

    public void stopChrony() {
        sh("systemctl stop chrony");
    }

    /**
     * Replaces chrony and its configuration with systemd-timesyncd, as on a node upgraded from Proxmox VE 6. The
     * configured server does not respond. {@code apt-get install chrony} works from a local repository.
     */
    public void removeChrony() {
        sh("export DEBIAN_FRONTEND=noninteractive; { apt-get -qq update && apt-get -y -qq purge chrony; } 2>&1");
        writeFile("/etc/systemd/timesyncd.conf.d/lab.conf", "[Time]\nNTP=192.0.2.1\n");
        sh("export DEBIAN_FRONTEND=noninteractive;"
                + " apt-get -y -qq --no-install-recommends install systemd-timesyncd 2>&1");
        // The package starts the service before it may acquire its D-Bus name, and the service does not retry.
        sh("systemctl restart systemd-timesyncd");
        await("on the bus", "timeout 3 timedatectl show-timesync");
    }

    /** Installs packages that are stored on the node. */
    public void install(String packages) {
        sh("export DEBIAN_FRONTEND=noninteractive; { apt-get -qq update"
                + " && apt-get -y -qq --no-install-recommends -o Dpkg::Options::=--force-unsafe-io"
                + " install %s; } 2>&1".formatted(packages));
    }

    /** Installs Debian's fail2ban, and Python with it, and leaves it stopped and disabled. */
    public void installFail2ban() {
        install("fail2ban python3-systemd");
        sh("systemctl disable -q --now fail2ban; systemctl reset-failed fail2ban; rm -f /var/lib/fail2ban/*");
    }

    /** Installs Debian's Ceph and starts one monitor, without authentication, on the node's network. */
    public void startCephMonitor() {
        sh("export DEBIAN_FRONTEND=noninteractive; { apt-get -qq update && apt-get -y -qq --no-install-recommends"
                + " -o Dpkg::Options::=--force-unsafe-io install ceph-mon; } 2>&1");
        writeFile("/etc/pve/ceph.conf", """
                [global]
                fsid = 0b6f5c1e-6d0f-4c55-9a53-7f0a1f3d2c11
                mon_host = %1$s
                mon_initial_members = a
                public_network = %1$s/24
                auth_cluster_required = none
                auth_service_required = none
                auth_client_required = none
                mon_data_avail_crit = 0
                """.formatted(address()));
        sh(
                "ln -s /etc/pve/ceph.conf /etc/ceph/ceph.conf && ceph-mon --mkfs -i a 2>&1 && ceph-mon -i a >/dev/null 2>&1");
        await("serving Ceph", "ceph --connect-timeout 5 osd stat");
    }

    /** Returns the address of the network's time source. */
    public String timeSource() {
        return readFile("/etc/holdfast-lab/timesource").strip();
    }

    public void stopProxy() {
        sh("systemctl stop pveproxy");
    }

    /** Stops and masks pveproxy, so that it cannot be started. */
    public void stopAndMaskProxy() {
        sh("systemctl stop pveproxy && systemctl mask -q pveproxy");
    }

    /** Stops and disables pveproxy, so that it does not start at boot. */
    public void disableProxy() {
        sh("systemctl disable -q --now pveproxy");
    }

    /** Configures the node to order certificates for this domain from the simulated ACME service. */
    public void configureAcme(String domain) {
        writeFile("/etc/pve/nodes/" + name + "/config", "acme: domains=" + domain + ",account=default\n");
        sh("mkdir -p /etc/pve/priv/acme /var/log/pve/tasks && echo {} >/etc/pve/priv/acme/default");
    }

    /** Makes all ACME orders of this node fail. */
    public void breakAcme() {
        sh("touch /etc/holdfast-lab/acme-fails");
    }

    /** Stops pveproxy and starts another TLS server on port 8006. */
    public void squatOnProxyPort() {
        sh("systemctl stop pveproxy && systemd-run -q --unit=squatter openssl s_server -accept 8006 -www"
                + " -cert /etc/pve/local/pve-ssl.pem -key /etc/pve/local/pve-ssl.key");
        await("squatted", "ss -ltnpH sport = :8006 | grep -q openssl");
    }

    public void stopCorosync() {
        sh("systemctl stop corosync");
    }

    public void startCorosync() {
        sh("systemctl start corosync");
    }

    /** Starts and enables corosync-qdevice. */
    public void startDeviceDaemon() {
        sh("systemctl enable -q --now corosync-qdevice 2>&1");
        awaitDevice();
    }

    /** Stops corosync-qdevice. */
    public void stopDeviceDaemon() {
        sh("systemctl stop corosync-qdevice");
        awaitDeviceGone();
    }

    /** Makes {@code /etc/corosync/corosync.conf} differ from {@code /etc/pve/corosync.conf} at the same version. */
    public void changeLocalConfiguration() {
        sh("sed -i 's/^totem {$/totem {\\n  token: 3333/' /etc/corosync/corosync.conf");
    }

    /** Freezes the entire node, like a paused virtual machine. */
    public void pause() {
        LabEngine.client().pauseContainerCmd(containerId()).exec();
    }

    public void resume() {
        LabEngine.client().unpauseContainerCmd(containerId()).exec();
    }

    /** Freezes sshd: port 22 accepts connections but sends no banner. */
    public void hangSsh() {
        sh("kill -STOP $(systemctl show -P MainPID ssh)");
    }

    public void resumeSsh() {
        sh("kill -CONT $(systemctl show -P MainPID ssh)");
    }

    /** Drops all packets to port 22. */
    public void dropSsh() {
        sh("nft 'add table ip holdfast-lab-ssh;"
                + " add chain ip holdfast-lab-ssh in { type filter hook input priority -300; };"
                + " add rule ip holdfast-lab-ssh in tcp dport 22 drop'");
    }

    /** Freezes pmxcfs, so that access to {@code /etc/pve} hangs. */
    public void hangClusterFiles() {
        sh("kill -STOP $(pidof pmxcfs)");
    }

    public void resumeClusterFiles() {
        sh("kill -CONT $(pidof pmxcfs)");
    }

    /** Kills the node immediately and permanently, as in a power failure. */
    public void kill() {
        LabEngine.client().killContainerCmd(containerId()).exec();
    }

    /** Reboots the node abruptly. The disk is preserved; {@code /run} and {@code /tmp} are cleared. */
    public void reboot() {
        // No graceful shutdown, as in a power failure.
        LabEngine.client().restartContainerCmd(containerId()).withTimeout(0).exec();
        awaitReady();
    }

    void start() {
        container.start();
    }

    void close() {
        if (container.isRunning()) {
            // A paused container cannot be stopped gracefully.
            LabEngine.quietly(
                    () -> LabEngine.client().unpauseContainerCmd(containerId()).exec());
        }
        container.stop();
    }
}
