package holdfast.acceptance.repair.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import holdfast.acceptance.repair.RepairRow;
import holdfast.acceptance.repair.RepairTable;
import org.junit.jupiter.api.BeforeEach;

/** The faults of the checks {@code pveproxy.*}. */
final class WebInterfaceRepairs extends RepairTable {

    private static final String LISTENING = "pveproxy.listening";
    private static final String TLS = "pveproxy.tls";

    private static final String SETTINGS = "/etc/default/pveproxy";
    private static final String LINE_2 = "line 2 of " + SETTINGS;
    private static final String RESTART = "systemctl reset-failed pveproxy; systemctl restart pveproxy";
    private static final String RELOAD = "systemctl reload pveproxy";
    private static final String NO_CAUSE = "if that shows no cause";

    /** An address that is reserved for documentation. */
    private static final String FORMER_ADDRESS = "192.0.2.9";

    /** Lets Proxmox VE verify a new ticket as it would six minutes later. The ticket stays in this process. */
    private static final String SESSION_LASTS = """
            perl -e 'BEGIN { *CORE::GLOBAL::time = sub () { CORE::time() + ($::later // 0) } }
                use PVE::AccessControl; PVE::Cluster::cfs_update();
                my $ticket = PVE::AccessControl::assemble_ticket("root\\@pam");
                $::later = 360;
                PVE::AccessControl::verify_ticket($ticket)'""";

    @BeforeEach
    void startServicesAfterward() {
        assumeTrue(node.has("/usr/share/pve-manager/index.html.tpl"), "the nodes have no web interface");
        cleanUp.run(node, "systemctl reset-failed pvedaemon pveproxy; systemctl start pvedaemon pveproxy");
    }

    private boolean apiWorks() {
        return client.reachesApi(node);
    }

    /** pveproxy passes each login to pvedaemon, which rejects one without a valid user. */
    private boolean loginsAreProcessed() {
        return client.statusOfLogin(node, "acceptance-nobody@pve", "wrong-password") == 401;
    }

    /** Writes the settings from the second line on. The command may fail because of them. */
    private void configure(String settings, String load, String loadAfterward) {
        assumeFalse(node.has(SETTINGS), "pveproxy has settings of its own");
        cleanUp.run(node, "rm -f %s; %s".formatted(SETTINGS, loadAfterward));
        node.write(SETTINGS, "# Settings of pveproxy\n" + settings + "\n");
        node.exec(load);
    }

    private void configureAndRestart(String settings) {
        configure(settings, RESTART, RESTART);
    }

    private void configureAndReload(String settings) {
        configure(settings, RELOAD, "systemctl reload-or-restart pveproxy");
    }

    /** On a slow node, the starts are too far apart for systemd's default limit. */
    private void limitStarts(String unit) {
        String directory = "/run/systemd/system/%s.service.d".formatted(unit);
        cleanUp.restore(node, "systemctl daemon-reload", directory);
        node.sh("""
                mkdir -p %1$s
                printf '[Unit]\\nStartLimitIntervalSec=600\\nStartLimitBurst=2\\n' >%1$s/acceptance.conf
                systemctl daemon-reload""".formatted(directory));
    }

    private void awaitFailure(String unit) {
        node.await("systemd has given up", "systemctl is-failed " + unit);
    }

    private void assumeReinstallation(String name) {
        String hasSameVersion =
                "apt-get -s install --reinstall %1$s | grep -E '^Inst %1$s \\[(\\S+)\\] \\(\\1 '".formatted(name);
        assumeTrue(node.succeeds(hasSameVersion), "apt cannot reinstall this version of " + name);
    }

    @RepairRow(check = LISTENING, fault = "service-inactive")
    void pveproxyWasStopped() {
        node.sh("systemctl stop pveproxy");
        operator.repairs(this::apiWorks);
    }

    @RepairRow(check = LISTENING, fault = "crash-loop")
    void listenIpIsAFormerAddress() {
        limitStarts("pveproxy");
        configureAndRestart("LISTEN_IP=" + FORMER_ADDRESS);
        awaitFailure("pveproxy");

        assertThat(operator.edits(LINE_2, "sed -i 2d " + SETTINGS).repairs(this::apiWorks))
                .contains("systemd has given up", "Cannot assign requested address", FORMER_ADDRESS);
    }

    @RepairRow(check = LISTENING, fault = "crash-loop")
    void pveproxyStaysFailedAfterItsCauseIsRemoved() {
        limitStarts("pveproxy");
        configureAndRestart("LISTEN_IP=" + FORMER_ADDRESS);
        awaitFailure("pveproxy");
        node.sh("sed -i 2d " + SETTINGS);

        assertThat(operator.repairs(this::apiWorks)).contains("holdfast fix");
    }

    @RepairRow(check = LISTENING, fault = "crash-loop")
    void accessListHasASpace() {
        configureAndRestart("ALLOW_FROM=\"127.0.0.1, %s\"".formatted(node.controllerAddress()));
        node.await("systemd restarts pveproxy", "[ $(systemctl show -P NRestarts pveproxy) -ge 2 ]");
        operator.edits(LINE_2, "sed -i '2s/ //' " + SETTINGS).repairs(this::apiWorks);
    }

    @RepairRow(check = LISTENING, fault = "crash-loop")
    void addOnHasDamagedAModuleOfPvedaemon() {
        String module = "/usr/share/perl5/PVE/Service/pvedaemon.pm";
        assumeReinstallation("pve-manager");
        limitStarts("pvedaemon");
        cleanUp.restore(node, "", module);
        node.sh("echo 'sub add_on {' >>" + module);
        node.exec("systemctl reset-failed pvedaemon; systemctl restart pvedaemon");
        awaitFailure("pvedaemon");
        operator.repairs(this::loginsAreProcessed);
    }

    @RepairRow(check = LISTENING, fault = "other-program")
    void anotherServiceHasTakenThePort() {
        cluster.assumeProgram("socat");
        limitStarts("pveproxy");
        String unit = "/run/systemd/system/acceptance-web.service";
        cleanUp.run(node, "systemctl stop acceptance-web || :; rm -f %s; systemctl daemon-reload".formatted(unit));
        node.write(unit, "[Service]\nExecStart=socat TCP-LISTEN:8006,reuseaddr,fork /dev/null\n");
        node.sh("systemctl daemon-reload; systemctl stop pveproxy; systemctl start acceptance-web");
        node.exec(RESTART);
        awaitFailure("pveproxy");
        operator.fills("SERVICE", "acceptance-web").repairs(this::apiWorks);
    }

    @RepairRow(check = LISTENING, fault = "no-handshake")
    void pveproxyHangs() {
        cleanUp.run(node, "systemctl kill --signal CONT pveproxy || :");
        node.sh("systemctl kill --signal STOP pveproxy");
        operator.confirms(NO_CAUSE).repairs(this::apiWorks);
    }

    @RepairRow(check = LISTENING, fault = "no-handshake")
    void cipherListHasOnlyASuiteOfTls13() {
        configureAndRestart("CIPHERS=TLS_AES_256_GCM_SHA384");
        operator.edits(LINE_2, "sed -i 2d " + SETTINGS).repairs(this::apiWorks);
    }

    @RepairRow(check = LISTENING, fault = "no-handshake")
    void logDirectoryWasDeleted() {
        String logs = "/var/log/pveproxy";
        cleanUp.run(node, "[ ! -e %1$s.saved ] || { rm -rf %1$s; mv %1$s.saved %1$s; %2$s; }".formatted(logs, RESTART));
        node.sh("mv %1$s %1$s.saved; %2$s".formatted(logs, RESTART));
        operator.repairs(this::apiWorks);
    }

    @RepairRow(check = LISTENING, fault = "no-daemon-response")
    void pvedaemonHangs() {
        cleanUp.run(node, "systemctl kill --signal CONT pvedaemon || :");
        node.sh("systemctl kill --signal STOP pvedaemon");
        operator.repairs(this::loginsAreProcessed);
    }

    @RepairRow(check = LISTENING, fault = "http-status")
    void pveproxyStillRunsARemovedAddOn() {
        String module = "/usr/share/perl5/PVE/HTTPServer.pm";
        cleanUp.run(node, "systemctl reload-or-restart pveproxy");
        cleanUp.restore(node, "", module);
        node.sh("""
                echo 'sub rest_handler { return { status => 500, message => "add-on failed" } } 1;' >>%1$s
                %2$s
                sed -i '$d' %1$s""".formatted(module, RESTART));
        operator.confirms(NO_CAUSE).repairs(this::apiWorks);
    }

    @RepairRow(check = LISTENING, fault = "pmxcfs-down")
    void clusterFileSystemWasStopped() {
        cluster.assumeNoWatchdog();
        // Root's usual keys are stored in /etc/pve.
        String keys = "/root/.ssh/authorized_keys2";
        assumeTrue(node.succeeds("sshd -T | grep -F .ssh/authorized_keys2"), "sshd reads no second file of keys");
        cleanUp.restore(node, "", keys);
        node.sh("cat >>" + keys, "\n" + cluster.publicKey() + "\n");
        cleanUp.run(node, "systemctl start pve-cluster");
        node.sh("systemctl stop pve-cluster");
        operator.repairs(this::apiWorks);
    }

    @RepairRow(check = LISTENING, fault = "login-page")
    void themeHasBrokenTheLoginPage() {
        String template = "/usr/share/pve-manager/index.html.tpl";
        assumeReinstallation("pve-manager");
        cleanUp.restore(node, "", template);
        node.sh("echo '[% IF theme %]' >>" + template);
        operator.repairs(() -> client.statusOfPage(node) == 200);
    }

    @RepairRow(check = LISTENING, fault = "ticket-key-in-future")
    void ticketKeyIsDatedInTheFuture() {
        String keys = "/etc/pve/authkey.pub /etc/pve/authkey.pub.old";
        assumeTrue(node.succeeds("chronyc waitsync 30 0.5 0 1"), "chrony is not synchronized");
        assertThat(node.succeeds(SESSION_LASTS)).isTrue();
        cleanUp.run(node, "touch -c " + keys);
        // Without a former key of a similar date, Proxmox VE replaces the key by itself.
        node.sh("[ -e /etc/pve/authkey.pub.old ] || openssl genrsa | openssl rsa -pubout >/etc/pve/authkey.pub.old");
        node.sh("touch -d tomorrow " + keys);
        operator.repairs(() -> node.succeeds(SESSION_LASTS));
    }

    @RepairRow(check = LISTENING, fault = "access-list-denies-all")
    void policyDenyOverridesTheAllowedAddresses() {
        configureAndReload("ALLOW_FROM=127.0.0.1,%s\nDENY_FROM=all\nPOLICY=deny".formatted(node.controllerAddress()));
        cleanUp.run(node, "rm -f %s; systemctl try-reload-or-restart spiceproxy".formatted(SETTINGS));
        operator.edits("4 of " + SETTINGS, "sed -i 4s/deny/allow/ " + SETTINGS).repairs(this::apiWorks);
    }

    @RepairRow(check = LISTENING, fault = "loopback-only")
    void listenIpRemainsFromARemovedReverseProxy() {
        configureAndRestart("LISTEN_IP=127.0.0.1");
        operator.edits(LINE_2, "sed -i 2d " + SETTINGS).repairs(this::apiWorks);
    }

    @RepairRow(check = TLS, fault = "outdated-protocol")
    void securityLevelWasLoweredForAnOldClient() {
        configureAndReload("CIPHERS=ALL:@SECLEVEL=0");
        operator.repairs(() -> rejects("-tls1_1 -cipher ALL:@SECLEVEL=0"));
    }

    @RepairRow(check = TLS, fault = "no-forward-secrecy")
    void cipherListOfAGuideHasStaticKeys() {
        configureAndReload("CIPHERS='HIGH:!aNULL:!MD5'");
        operator.repairs(() -> rejects("-tls1_2 -cipher kRSA"));
    }

    private boolean rejects(String offer) {
        return apiWorks()
                && !node.succeeds("OPENSSL_CONF=/dev/null openssl s_client -brief -connect localhost:8006 %s </dev/null"
                        .formatted(offer));
    }
}
