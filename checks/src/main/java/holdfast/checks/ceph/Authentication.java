package holdfast.checks.ceph;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.CephStatus;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Checks that Ceph's running daemons require authentication with secure keys, and encryption if the policy does. */
@CheckInfo(
        id = "ceph.authentication",
        since = 3,
        title = "Ceph requires secure authentication",
        problem = "Ceph allows unauthenticated, weakly authenticated or unencrypted connections",
        severity = Severity.MEDIUM,
        tags = {"storage"},
        references = {
            "Ceph documentation, Health checks; CephX Config Reference; Messenger v2",
            "Proxmox VE Administration Guide, Deploy Hyper-Converged Ceph Cluster"
        },
        headlines = {
            @Headline(
                    subject = "setting auth_(\\w+_required|supported)",
                    text = "Ceph allows unauthenticated connections"),
            @Headline(subject = "health|setting auth_\\w+", text = "Ceph allows weak authentication"),
            @Headline(subject = "setting ms_\\w+", text = "Ceph allows unencrypted connections")
        })
public final class Authentication implements Check.OfCluster<Authentication.Facts> {

    /** The value of a setting in one daemon, such as {@code osd.3}. */
    record Setting(String daemon, String key, String value) {}

    record Facts(Optional<CephHealth.Facts> ceph, List<Setting> settings) {}

    private static final String RECLAIM = "auth_allow_insecure_global_id_reclaim";

    /** Deprecated. If it is set, it overrides the three settings that replace it. */
    private static final String SUPPORTED = "auth_supported";

    private static final List<String> KEYS = List.of(
            "auth_cluster_required",
            "auth_service_required",
            "auth_client_required",
            SUPPORTED,
            RECLAIM,
            "ms_cluster_mode",
            "ms_service_mode",
            "ms_client_mode",
            "ms_mon_cluster_mode",
            "ms_mon_service_mode",
            "ms_mon_client_mode");

    /** Later releases may remove the two deprecated settings, which a daemon then does not know. */
    private static final Pattern ROW =
            Pattern.compile("((?:mon|mgr|osd|mds)\\.\\S+) ((?:auth_\\w+_required(?: (?:cephx|none|gss|[ ,;])++)?)" + "|"
                    + SUPPORTED + "(?: (?:\\?|(?:cephx|none|gss|[ ,;])++))?|" + RECLAIM
                    + " (?:true|false|\\?)|ms_\\w+_mode (?:crc|secure|[ ,;])++)");

    private static final Probe<Facts> PROBE = Probe.both(
            CephHealth.PROBE,
            Probe.command(
                            "ceph.settings",
                            Perl.command(
                                    PerlScript.beside(Authentication.class, "settings.pl"),
                                    KEYS.toArray(String[]::new)),
                            Duration.ofSeconds(8),
                            output -> parse(output.stdout()))
                    .withSources("The settings of the running Ceph daemons: their admin sockets in `/run/ceph`"),
            Facts::new);

    static List<Setting> parse(String text) {
        List<Setting> settings = new ArrayList<>();
        for (String line :
                Sections.parse(text).finished().required("settings").lines().toList()) {
            Matcher row = ROW.matcher(line.strip());
            String[] words = row.matches() ? (row.group(2) + " ").split(" ", 2) : new String[] {""};
            if (!KEYS.contains(words[0])) {
                throw new IllegalArgumentException("'%s' is not recognized".formatted(Clean.line(line, TextSize.NAME)));
            }
            settings.add(new Setting(row.group(1), words[0], words[1].strip()));
        }
        if (settings.size()
                != KEYS.size()
                        * settings.stream().map(Setting::daemon).distinct().count()) {
            throw new IllegalArgumentException("a daemon reported only some of its settings");
        }
        return settings;
    }

    /** Returns what to do about one of Ceph's health checks. */
    static String advice(String code) {
        return CephStatus.KEY_MIGRATION.contains(code)
                ? "when all nodes and clients are upgraded, migrate the keys: /usr/share/pve-manager/migrations/pve-cephx-rotate-service-keys"
                : "see the details on a member: ceph health detail";
    }

    @Override
    public Probe<Facts> probe(Policy policy) {
        return PROBE;
    }

    @Override
    public boolean appliesToStandalone() {
        return true;
    }

    @Override
    public Verdict evaluate(List<Member<Facts>> members, Policy policy) {
        Collection<Facts> known = Member.known(members).values();
        List<Member<CephHealth.Report>> reports = new ArrayList<>();
        Member.known(members)
                .forEach((node, facts) ->
                        facts.ceph().ifPresent(ceph -> reports.add(new Member<>(node, ceph.report()))));
        if (reports.isEmpty()) {
            return known.isEmpty()
                    ? Member.unread(members).orElseThrow()
                    : Verdict.nothingToExamine("the cluster has no Ceph monitor");
        }
        boolean encrypted = policy.get(PolicyKeys.STORAGE_CEPH_ENCRYPTION);
        List<Setting> settings =
                known.stream().flatMap(facts -> facts.settings().stream()).toList();
        List<Setting> wrong = settings.stream()
                .filter(setting -> !isSecure(setting, encrypted))
                .toList();
        Faults faults = new Faults();
        wrong.stream()
                .collect(Collectors.groupingBy(
                        setting -> List.of(setting.key(), setting.value()),
                        LinkedHashMap::new,
                        Collectors.mapping(Setting::daemon, Collectors.toList())))
                .forEach((setting, daemons) -> faults.add(
                        FaultId.of("setting", setting.get(0), setting.get(1)),
                        "%s is '%s' in %s".formatted(setting.get(0), setting.get(1), Plural.list(daemons, 3)),
                        correction(setting.get(0))));
        // Muting a warning does not make a key secure.
        Map<String, String> codes = new TreeMap<>();
        Member.known(reports).values().stream()
                .flatMap(report -> report.checks().stream())
                .filter(check -> check.code().matches("AUTH_INSECURE_.*|AUTH_EMERGENCY_CIPHERS_SET")
                        && !check.code().endsWith("_RECLAIM_ALLOWED"))
                .forEach(check -> codes.put(check.code(), check.message()));
        codes.forEach((code, message) -> faults.add(FaultId.of("health", code), code + ": " + message, advice(code)));
        boolean isOpen = wrong.stream()
                .anyMatch(setting -> setting.key().matches("auth_(cluster_required|service_required|supported)"));
        return faults.failure("cephx with secure keys" + (encrypted ? ", and the mode secure" : ""))
                .map(verdict -> isOpen && verdict instanceof Verdict.Fail fail ? fail.severity(Severity.HIGH) : verdict)
                .or(() -> Member.unread(members))
                .or(() -> Member.known(reports).isEmpty() ? Member.unread(reports) : Optional.empty())
                .orElseGet(() ->
                        passed(settings.stream().map(Setting::daemon).distinct().toList(), encrypted));
    }

    private static boolean isSecure(Setting setting, boolean encrypted) {
        boolean isMonitor = setting.daemon().startsWith("mon.");
        return switch (setting.key()) {
            case RECLAIM -> !isMonitor || !setting.value().equals("true");
            case SUPPORTED -> setting.value().matches("|\\?|cephx");
            case "ms_mon_cluster_mode", "ms_mon_service_mode" ->
                !encrypted || !isMonitor || setting.value().equals("secure");
            default ->
                setting.key().startsWith("auth_")
                        ? setting.value().equals("cephx")
                        : !encrypted || setting.value().equals("secure");
        };
    }

    private static String correction(String key) {
        return key.equals(RECLAIM)
                ? "when all clients are upgraded, disable the reclaim (if /etc/pve/ceph.conf sets this option, first remove it there and restart the monitors one at a time): ceph config set mon %s false"
                        .formatted(RECLAIM)
                : key.startsWith("auth_")
                        ? "set the three auth_*_required options in /etc/pve/ceph.conf to cephx, remove auth_supported if it is set, and restart all daemons and clients in a maintenance window"
                        : "set the six ms_*_mode options in /etc/pve/ceph.conf to secure, and restart the daemons one at a time";
    }

    private static Verdict passed(List<String> daemons, boolean encrypted) {
        return daemons.stream().noneMatch(daemon -> daemon.startsWith("mon."))
                ? Verdict.unknown("no scanned member runs a Ceph monitor with an admin socket in /run/ceph")
                : Verdict.pass(
                                "cephx%s required by %s",
                                encrypted ? " and the mode secure are" : " is",
                                Plural.count(daemons.size(), "running daemon"))
                        .evidence("daemons", daemons, "ceph daemon DAEMON config show")
                        .evidence("no AUTH_INSECURE code", "ceph health detail");
    }
}
