package holdfast.audit.result;

import holdfast.audit.check.FaultEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Relates failures that have the same cause. Causes are derived from the values that identify a failure, never from its
 * message. A failure has no causes if any part of it is not explained by them.
 */
public final class Causes {

    private static final String ROOT_TOKENS = "access.root-tokens";
    public static final String FIREWALL = "firewall.enabled";
    public static final String FILE_SYSTEM = "cluster.filesystem";
    public static final String BREAK_GLASS = "sshd.break-glass";
    private static final String QUORUM = "cluster.quorum";

    /** For each check, the check that reports its possible cause. */
    private static final Map<String, String> CAUSED_BY = Map.ofEntries(
            Map.entry("access.administrators", ROOT_TOKENS),
            Map.entry("access.expiring-tokens", ROOT_TOKENS),
            Map.entry("access.token-expiry", ROOT_TOKENS),
            Map.entry("access.token-ownership", ROOT_TOKENS),
            Map.entry("access.token-privilege-separation", ROOT_TOKENS),
            Map.entry("access.token-rotation", ROOT_TOKENS),
            Map.entry("firewall.exposure", FIREWALL),
            Map.entry("network.guest-separation", FIREWALL),
            Map.entry("pveproxy.listening", FILE_SYSTEM),
            Map.entry("host.boots", BREAK_GLASS),
            Map.entry("ha.fencing", "ha.state"),
            Map.entry("cluster.margin", QUORUM),
            Map.entry("cluster.votes", QUORUM));

    /** The checks that query corosync on every member, and are unknown while it is stopped on one. */
    private static final Set<String> NEED_COROSYNC = Set.of(
            "cluster.config",
            "cluster.encryption",
            "cluster.latency",
            "cluster.links",
            "cluster.partition",
            "network.mtu");

    /** The checks that fail while a member reaches no other. */
    private static final Set<String> OF_ISOLATION =
            Set.of("cluster.links", "cluster.margin", "cluster.partition", QUORUM, "cluster.votes");

    /** The keys that repeat a policy value instead of naming a fault. */
    private static final Set<String> POLICY_KEYS = Set.of("allowed", "max-days", "warn-days");

    private static final Set<String> FIREWALL_OFF =
            Set.of("datacenter-disabled", "node-disabled", "service-inactive", "rules-not-loaded", "table-missing");

    private static final List<String> PMXCFS_DOWN = List.of("pmxcfs-down");

    private static final List<String> SSHD_REJECTS = List.of("sshd-config-invalid");

    private static final List<String> UNFILTERED = List.of("unfiltered-ports");

    /** The number of votes that are missing without a trace in the scan, as those of unreachable members are. */
    private static final String ABSENT_VOTES = "absent-votes:";

    /** Causes are stored with each finding, so their number is limited. */
    private static final int MAX_CAUSES = 50;

    private Causes() {}

    /** Returns the causes of a failure with these entries. */
    public static List<String> of(String check, List<FaultEntry> identity) {
        List<String> texts = identity.stream().map(FaultEntry::toString).toList();
        List<String> causes = switch (check) {
            case FIREWALL ->
                identity.stream().map(FaultEntry::key).anyMatch(FIREWALL_OFF::contains) ? UNFILTERED : List.of();
            case "firewall.exposure" -> identity.stream().allMatch(Causes::isDirectPort) ? UNFILTERED : List.of();
            case "network.guest-separation" ->
                values(identity, "reachable").stream()
                                .allMatch(path -> path.startsWith("UNFILTERED ") || path.startsWith("LINK_LOCAL "))
                        ? UNFILTERED
                        : List.of();
            case FILE_SYSTEM -> texts.contains("unmounted") || texts.contains("hung") ? PMXCFS_DOWN : List.of();
            case "pveproxy.listening" -> texts.equals(PMXCFS_DOWN) ? PMXCFS_DOWN : List.of();
            case BREAK_GLASS, "host.boots" ->
                identity.stream().map(FaultEntry::key).toList().equals(SSHD_REJECTS) ? SSHD_REJECTS : List.of();
            case QUORUM -> members(values(identity, "corosync-stopped"));
            case "cluster.votes" ->
                values(identity, "no-qdevice-vote").isEmpty() ? members(values(identity, "missing-member")) : List.of();
            case "cluster.margin" -> margin(identity);
            case "ha.state" ->
                identity.stream()
                        .filter(Causes::isHaState)
                        .map(FaultEntry::toString)
                        .toList();
            case "ha.fencing" -> identity.stream().allMatch(Causes::isHaState) ? texts : List.of();
            default -> check.equals(ROOT_TOKENS) || isCausedBy(check, ROOT_TOKENS) ? rootTokens(identity) : List.of();
        };
        return causes.size() > MAX_CAUSES
                ? List.of()
                : causes.stream().distinct().toList();
    }

    /** Whether a failure of {@code check} can be a consequence of a failure of {@code cause}. */
    public static boolean isCausedBy(String check, String cause) {
        return cause.equals(CAUSED_BY.get(check));
    }

    /**
     * Returns the failure that explains all of this finding, if there is one.
     *
     * @param others the findings of the same node or cluster
     */
    public static Optional<Finding> causeOf(Finding finding, List<Finding> others) {
        if (finding.status() == Finding.Status.UNKNOWN
                && finding.gap().concerns().contains(DataGap.CLUSTER_FILES)) {
            return others.stream()
                    .filter(other ->
                            other.check().equals(FILE_SYSTEM) && !other.causes().isEmpty())
                    .findFirst();
        }
        if (finding.status() == Finding.Status.UNKNOWN && needsSshdSettings(finding.check())) {
            return others.stream()
                    .filter(other ->
                            other.check().equals(BREAK_GLASS) && !other.causes().isEmpty())
                    .findFirst();
        }
        if (finding.status() == Finding.Status.UNKNOWN) {
            return NEED_COROSYNC.contains(finding.check())
                    ? others.stream()
                            .filter(other -> other.check().equals(QUORUM)
                                    && !other.causes().isEmpty())
                            .filter(other -> isOnlyFrom(other.causes(), finding.evidence()))
                            .findFirst()
                    : Optional.empty();
        }
        Optional<Finding> wrongKey = OF_ISOLATION.contains(finding.check()) ? wrongKey(others) : Optional.empty();
        if (wrongKey.isPresent()) {
            return wrongKey;
        }
        return finding.causes().isEmpty()
                ? Optional.empty()
                : others.stream()
                        .filter(other -> isCausedBy(finding.check(), other.check())
                                && other.causes().containsAll(finding.causes()))
                        .findFirst();
    }

    /**
     * Returns the failure that reports another corosync key for exactly the members that are cut off. No repair of the
     * network could then help.
     */
    public static Optional<Finding> wrongKey(List<Finding> ofCluster) {
        Set<String> isolated = openValues(ofCluster, "cluster.links", "isolated");
        Set<String> absent = openValues(ofCluster, "cluster.votes", "missing-member");
        Set<String> withOtherKey = openValues(ofCluster, "cluster.config", "no-rejoin").stream()
                .filter(fault -> fault.endsWith(" KEY"))
                .map(fault -> fault.split(" ", 2)[0])
                .collect(Collectors.toSet());
        boolean explainsAll = !isolated.isEmpty() && isolated.equals(withOtherKey) && isolated.containsAll(absent);
        return ofCluster.stream()
                .filter(finding -> explainsAll && finding.check().equals("cluster.config"))
                .findFirst();
    }

    private static Set<String> openValues(List<Finding> findings, String check, String key) {
        List<FaultEntry> faults = findings.stream()
                .filter(finding -> finding.check().equals(check) && finding.status() == Finding.Status.FAIL)
                .flatMap(finding -> finding.basis().open().stream())
                .map(FaultEntry::ofSubject)
                .toList();
        return Set.copyOf(values(faults, key));
    }

    /**
     * Returns the unreachable node that explains a cluster's finding, if there is one.
     *
     * @param hosts the cluster's hosts; a finding that names one that was read has another cause too
     */
    public static Optional<String> absentMember(Finding finding, List<String> hosts, Collection<String> unreachable) {
        if (unreachable.isEmpty()) {
            return Optional.empty();
        }
        List<String> read = hosts.stream()
                .filter(host -> !unreachable.contains(host))
                .map(Causes::shortName)
                .toList();
        List<String> absent = unreachable.stream()
                .filter(host -> !read.contains(shortName(host)))
                .toList();
        if (finding.status() == Finding.Status.UNKNOWN || finding.status() == Finding.Status.SKIP) {
            List<String> named = finding.gap().concerns();
            return absent.stream()
                    .filter(host ->
                            named.contains(shortName(host)) && read.stream().noneMatch(named::contains))
                    .findFirst();
        }
        if (finding.causes().equals(List.of(ABSENT_VOTES + absent.size()))) {
            return absent.stream().findFirst();
        }
        List<String> causes = members(absent.stream().map(Causes::shortName).toList());
        return finding.causes().isEmpty() || !causes.containsAll(finding.causes())
                ? Optional.empty()
                : Optional.of(absent.get(causes.indexOf(finding.causes().getFirst())));
    }

    /** Whether a cluster's failure has no open fault but the absence of these members, which have so many votes. */
    public static boolean isOnlyAbsence(Finding failure, List<String> absent, int votes) {
        List<String> open = failure.basis().open();
        return switch (failure.check()) {
            case "cluster.votes" ->
                absent.stream().map("missing-member "::concat).toList().containsAll(open);
            case "cluster.margin" ->
                failure.causes().equals(List.of(ABSENT_VOTES + votes))
                        && open.stream().allMatch(fault -> fault.matches("(margin-too-small|critical-voter) .*"));
            default -> false;
        };
    }

    /** Returns a host name without its domain. */
    public static String shortName(String host) {
        return host.replaceFirst("^([^.]*[A-Za-z][^.]*)\\..*", "$1");
    }

    /** Whether all unrecognized input, which is labeled with its node, comes from the absent members. */
    private static boolean isOnlyFrom(List<String> causes, List<String> evidence) {
        return causes.containsAll(
                members(evidence.stream().map(line -> line.split(": ", 2)[0]).toList()));
    }

    private static boolean needsSshdSettings(String check) {
        return check.startsWith("sshd.") || check.equals("host.admin-account");
    }

    private static boolean isHaState(FaultEntry entry) {
        return entry.key().equals("disarmed") || entry.key().equals("resource-state");
    }

    private static List<String> rootTokens(List<FaultEntry> identity) {
        List<String> tokens = new ArrayList<>();
        for (FaultEntry entry : identity) {
            if (POLICY_KEYS.contains(entry.key())) {
                continue;
            }
            List<FaultEntry> attributes = Stream.of(entry.value().orElse("").split("\t", -1))
                    .map(FaultEntry::parse)
                    .toList();
            List<String> subjects = values(attributes, "subject");
            if (subjects.size() != 1 || !subjects.getFirst().startsWith("root@pam!")) {
                return List.of();
            }
            tokens.add("token:" + subjects.getFirst());
        }
        return tokens;
    }

    /** Whether an open port is reached without a NAT rule. The fourth part of its id is the redirected port. */
    private static boolean isDirectPort(FaultEntry entry) {
        List<String> parts = entry.words();
        return parts.size() > 3 && parts.get(3).isEmpty();
    }

    /** Members without a view explain a low margin if only their votes are missing, and those would be enough. */
    private static List<String> margin(List<FaultEntry> identity) {
        List<String> absent = values(identity, "no-view");
        List<String> wanted = values(identity, "min-margin");
        Set<Integer> missing = new HashSet<>();
        for (String view : values(identity, "view")) {
            // The node, whether it is quorate, and the present, expected and needed votes.
            String[] parts = view.split(" ", -1);
            if (wanted.size() != 1
                    || parts.length < 5
                    || !Stream.of(parts[2], parts[3], parts[4], wanted.getFirst())
                            .allMatch(part -> part.matches("\\d{1,9}"))
                    || Integer.parseInt(parts[3]) - Integer.parseInt(parts[4]) < Integer.parseInt(wanted.getFirst())) {
                return List.of();
            }
            missing.add(Integer.parseInt(parts[3]) - Integer.parseInt(parts[2]));
        }
        if (absent.isEmpty()) {
            return missing.size() == 1
                    ? List.of(ABSENT_VOTES + missing.iterator().next())
                    : List.of();
        }
        return wanted.size() == 1 && Set.of(absent.size()).containsAll(missing) ? members(absent) : List.of();
    }

    private static List<String> members(List<String> names) {
        return names.stream().map(name -> "absent-member:" + name).toList();
    }

    private static List<String> values(List<FaultEntry> entries, String key) {
        return entries.stream()
                .filter(entry -> entry.key().equals(key))
                .flatMap(entry -> entry.value().stream())
                .toList();
    }
}
