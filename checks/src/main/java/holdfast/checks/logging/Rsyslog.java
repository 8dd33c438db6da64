package holdfast.checks.logging;

import holdfast.audit.check.PresentFiles;
import holdfast.base.text.HostName;
import holdfast.base.text.Names;
import holdfast.base.text.Pem;
import holdfast.model.fact.linux.PackageFact;
import holdfast.model.policy.LogTransport;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.RemoveFile;
import holdfast.remote.remedy.Service;
import holdfast.remote.remedy.ServiceUnit;
import holdfast.remote.remedy.UndoScript;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The fix that forwards logs with rsyslog. */
public final class Rsyslog {

    /** Read first, so that no other rule discards a line or receives the journal twice. */
    public static final String DROP_IN = "/etc/rsyslog.d/00-holdfast-forward.conf";

    /** Read after the file that loads {@code imfile}, which can be loaded only once. */
    public static final String INPUTS = "/etc/rsyslog.d/zz-holdfast-inputs.conf";

    public static final String CA = "/etc/rsyslog.d/holdfast-ca.pem";

    /** The lines of the drop-in with the collector, the transport and the CAs. */
    static final String POLICY_LINES = "action\\(type=\"omfwd\" .*|streamDriver\\.CAFile=.*";

    private static final Pattern TARGET = Pattern.compile("target=\"([\\w.:-]{1,253})\"");
    private static final int QUEUE_MEGABYTES = 256;
    private static final Duration LIMIT = Duration.ofSeconds(45);

    /** The line is repeated because rsyslog starts to read the journal shortly after its own start. */
    private static final String SEND_MARKER = """
            marker=holdfast-marker-$(date +%s)-$$
            echo "$marker" >/run/holdfast-log-marker || exit
            for i in $(seq 20); do
                if [ $((i % 4)) = 1 ]; then logger -p auth.info -t holdfast-marker "$marker" || exit; fi
                sleep 1
                if grep -qs "$marker" /var/spool/rsyslog/holdfast-sent; then exit 0; fi
            done
            echo "the marked line was not sent: check the collector, logging.transport, and for TLS its certificate and logging.collector_ca"
            journalctl -q -u rsyslog --since -30s -o cat | grep -i 'error\\|cannot\\|not authorized' | head -n 3
            exit 1
            """;

    private static final String REMOVE_STATE = """
            for file in /var/spool/rsyslog/imfile-state*; do
                if grep -qs 'pveproxy..access.log\\|pve..tasks..index' "$file"; then rm -f "$file"; fi
            done
            rm -f /var/spool/rsyslog/holdfast-* /run/holdfast-log-marker
            """;

    /**
     * The model of the drop-in.
     *
     * @param host the collector, which its certificate must name
     * @param ownCa whether the policy names the CAs
     * @param megabytes the size limit of the disk queue
     * @param tls whether the connection is encrypted
     * @param protocol {@code tcp}, also with TLS, or {@code udp}
     * @param readsFiles whether it has the inputs for the API access log and the task index
     */
    public record DropIn(
            HostName host,
            int port,
            boolean ownCa,
            int megabytes,
            boolean tls,
            LogTransport protocol,
            boolean readsFiles) {}

    /**
     * The model of the file with these inputs, on a node whose own configuration uses {@code imfile}.
     *
     * @param loadsModule whether that configuration no longer loads it
     */
    public record Inputs(boolean loadsModule) {}

    /** The model of the CA file. */
    public record Authorities(List<Pem> certificates) {
        public Authorities {
            certificates = List.copyOf(certificates);
        }
    }

    /** A unit that is not installed has no unit file. */
    private record UnitRow(
            String load, String active, @FieldSyntax(".*") String unitFile) {}

    private Rsyslog() {}

    /** Whether the node's drop-in has the policy's collector and CAs. A CA of its own is stricter than none. */
    static boolean matches(Forwarding.State state, Policy policy) {
        String listed = certificates(policy).stream().map(Pem::text).collect(Collectors.joining("\n"));
        return state.isCurrent() && (listed.isEmpty() || state.ca().equals(listed));
    }

    private static List<Pem> certificates(Policy policy) {
        return policy.get(PolicyKeys.LOGGING_TRANSPORT) == LogTransport.TLS
                ? policy.get(PolicyKeys.LOGGING_COLLECTOR_CA).asPem()
                : List.of();
    }

    /** Returns the protection that the policy's drop-in would end. A CA belongs to its collector. */
    private static Optional<String> loss(Forwarding.State state, Policy policy) {
        Optional<String> ofTransport = state.stricterTransport()
                .map(transport -> transport == LogTransport.TLS
                        ? "the encryption of the forwarded logs"
                        : "the reliable delivery of the forwarded logs over TCP");
        boolean dropsCa = !state.ca().isEmpty()
                && certificates(policy).isEmpty()
                && (state.isCurrent() || state.rows().has("same-host"));
        return ofTransport.or(() -> Optional.of("the restriction of the collector's certificate to your own CA")
                .filter(_ -> dropsCa));
    }

    /** Returns the plain fix, which never rewrites a drop-in that is stricter than the policy. */
    static Remedy remedy(Forwarding.State state, Policy policy) {
        KeywordRows rows = state.rows();
        Optional<String> loss = loss(state, policy)
                .or(() -> Optional.of("the pinning of the collector's certificate")
                        .filter(_ -> rows.has("pinned")));
        if (loss.isEmpty()) {
            return steps(rows, policy, policy.get(PolicyKeys.LOGGING_TRANSPORT), /* writes= */ true);
        }
        boolean lacksInput = rows.has("running") && rows.has("unread");
        if (!matches(state, policy) || lacksInput) {
            return Remedy.refused(
                    "the fix would rewrite %s, and end %s".formatted(DROP_IN, loss.get()),
                    "if your policy is outdated, update your clone; otherwise check logging.transport and logging.collector_ca",
                    Advice.holdfast("or, to give up that protection", "fix --reconcile --checks logging.forwarding"));
        }
        Remedy restart = steps(rows, policy, state.transport(policy), /* writes= */ false);
        return restart instanceof Remedy.Steps steps ? steps.describing(new Change.KeepsStricter()) : restart;
    }

    /** Returns the steps that write the policy's drop-in, whatever the node has. */
    static Remedy reconciliation(Forwarding.State state, Policy policy) {
        Remedy remedy = steps(state.rows(), policy, policy.get(PolicyKeys.LOGGING_TRANSPORT), /* writes= */ true);
        Optional<String> loss = loss(state, policy);
        // The check can fail until then, if the collector has changed first. The marked line verifies the steps.
        return remedy instanceof Remedy.Steps steps && loss.isPresent()
                ? steps.given(Change.Precondition.ends(loss.get(), ""))
                        .describing(new Change.Incomplete(Optional.empty()))
                : remedy;
    }

    private static Remedy steps(KeywordRows rows, Policy policy, LogTransport transport, boolean writes) {
        Optional<LogCollector> collector =
                LogCollector.of(policy).filter(one -> Names.isHost(one.host()) && one.port() < 65_536);
        if (collector.isEmpty()) {
            return Remedy.refused(
                    "the policy names no valid log collector",
                    PolicyEntry.set(PolicyKeys.LOGGING_COLLECTOR, "HOST:PORT")
                            .step("name a syslog server in the policy"));
        }
        if (rows.values("module").contains("imjournal")) {
            return Remedy.refused(
                    "rsyslog's configuration already loads imjournal, which can be loaded only once",
                    Advice.holdfast(
                            "add the forwarding to that configuration; this shows an example",
                            "templates logging/forward.conf"));
        }
        if (rows.has("own-input")) {
            return Remedy.refused(
                    "rsyslog's configuration already reads %s, and passes a file to only one input"
                            .formatted(String.join(" and ", rows.values("own-input"))),
                    "remove that input, which holdfast's drop-in replaces, or add the forwarding to it");
        }
        if (rows.has("late-module")) {
            return Remedy.refused(
                    "/etc/rsyslog.conf loads imfile only after the drop-ins, which need it",
                    "move that line above the line that includes /etc/rsyslog.d");
        }
        UnitRow row = rows.leading("rsyslog", UnitRow.class).getFirst();
        ServiceUnit unit =
                new ServiceUnit("rsyslog.service", row.load(), row.active(), row.unitFile(), rows.has("linked"));
        List<Change> changes = writes ? files(collector.get(), rows, policy) : new ArrayList<>();
        if (!rows.has("driver")) {
            changes.addAll(PackageFact.installation(transport == LogTransport.TLS ? "rsyslog-openssl" : "rsyslog"));
        }
        // Commands are undone in reverse order, so the state is removed after rsyslog has last written it.
        changes.add(new Change.Run(
                "rsyslogd -N1",
                "validate rsyslog's configuration",
                rows.has("drop-in") ? "" : new UndoScript("remove the queue of the forwarding", REMOVE_STATE).text(),
                List.of(),
                LIMIT));
        changes.add(restart(unit));
        changes.add(new Change.Run(
                        SEND_MARKER, "verify that a marked line is sent over " + transport.name(), "", List.of(), LIMIT)
                .manual("rm -f /run/holdfast-log-marker"));
        Remedy.Steps steps = Remedy.steps(changes.toArray(Change[]::new));
        steps = transport == LogTransport.UDP
                ? steps.noting("delivery over UDP cannot be verified, and lines are lost while the collector is down")
                : steps.noting(
                        "while the collector is down, up to %d MB of lines wait in /var/spool/rsyslog; further lines are not forwarded",
                        QUEUE_MEGABYTES);
        if (transport != LogTransport.TLS) {
            steps = steps.noting("the logs are sent over plain %s, which is not encrypted", transport.name());
        }
        return unit.isActive()
                ? steps
                : steps.noting(
                        "rsyslog also writes local files such as /var/log/syslog, which an undo does not delete");
    }

    /** Stops the forwarding. rsyslog keeps running, because it also writes local files. */
    static Remedy.Steps removal(PresentFiles present) {
        Matcher target = TARGET.matcher(present.text(DROP_IN).orElse(""));
        String collector = target.find() ? target.group(1) : "the former collector";
        RemoveFile removal = new RemoveFile("stop forwarding the logs to " + collector);
        List<Change> changes = new ArrayList<>();
        Stream.of(DROP_IN, INPUTS, CA).filter(present::has).forEach(path -> changes.add(removal.at(path)));
        changes.add(new Change.Validate(
                "! command -v rsyslogd >/dev/null || rsyslogd -N1", "rsyslog's configuration", "rsyslogd -N1"));
        changes.add(new Change.Reload(
                        "! systemctl is-active -q rsyslog.service || systemctl restart rsyslog.service",
                        "restart rsyslog",
                        Service.RSYSLOG.restart())
                .keepingVote());
        changes.add(Change.Precondition.ends("log forwarding to " + collector, ""));
        return Remedy.steps(changes.toArray(Change[]::new));
    }

    private static List<Change> files(LogCollector collector, KeywordRows rows, Policy policy) {
        LogTransport transport = policy.get(PolicyKeys.LOGGING_TRANSPORT);
        List<Pem> certificates = certificates(policy);
        boolean hasModule = rows.values("module").contains("imfile");
        boolean separateInputs = hasModule || rows.has("inputs");
        List<Change> changes = new ArrayList<>();
        if (!certificates.isEmpty()) {
            changes.add(new Change.WriteFile(CA, "logging/collector-ca.pem", new Authorities(certificates)));
        }
        changes.add(new Change.WriteFile(
                DROP_IN,
                "logging/forward.conf",
                new DropIn(
                        new HostName(collector.host()),
                        collector.port(),
                        !certificates.isEmpty(),
                        QUEUE_MEGABYTES,
                        transport == LogTransport.TLS,
                        transport == LogTransport.UDP ? transport : LogTransport.TCP,
                        !separateInputs)));
        if (separateInputs) {
            changes.add(new Change.WriteFile(INPUTS, "logging/inputs.conf", new Inputs(!hasModule)));
        }
        return changes;
    }

    /** The undo also stops the socket that would start rsyslog again. */
    private static Change restart(ServiceUnit unit) {
        Change.Run run = unit.restart(LIMIT);
        return unit.isActive()
                ? run
                : new Change.Run(
                                run.command(),
                                run.purpose(),
                                "systemctl stop syslog.socket; " + run.undo(),
                                List.of(),
                                LIMIT,
                                run.manual())
                        .declaring(run.effects())
                        .loading(run.loads());
    }
}
