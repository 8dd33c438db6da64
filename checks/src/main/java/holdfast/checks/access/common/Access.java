package holdfast.checks.access.common;

import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.model.access.AccessFiles;
import holdfast.model.access.AccessList;
import holdfast.model.access.AccessLog;
import holdfast.model.access.ApiUse;
import holdfast.model.access.ClusterAccess;
import holdfast.model.access.PathIndex;
import holdfast.model.access.Permissions;
import holdfast.model.access.Principal;
import holdfast.model.access.Realm;
import holdfast.model.access.SecondFactors;
import holdfast.model.access.TemporaryRole;
import holdfast.model.access.TooManyLookupsException;
import holdfast.model.access.UserConfig;
import holdfast.model.access.UserConfig.Token;
import holdfast.model.access.UserConfig.User;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.AuthorityCertificate;
import holdfast.model.proxmox.Certificates;
import holdfast.model.proxmox.Membership;
import holdfast.remote.cached.ApiUsageHistory;
import holdfast.remote.cached.CaIdentity;
import holdfast.remote.probe.ExpectedLines;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster's access configuration, with helpers that the access checks share. {@code /etc/pve} is replicated, so one
 * quorate member is enough. If members disagree, the majority's files are evaluated and {@code access.consistency}
 * reports the difference.
 */
public final class Access {

    /** This text is compared with a saved plan, so its limit must not change. */
    private static final int SAVED_PLAN_NAME_LENGTH = 120;

    /** The maximum number of violations named in a message. */
    private static final int MAX_NAMES = 10;

    /**
     * The maximum number of violations in the evidence. Reports retain a few more lines, for what could not be read.
     */
    private static final int MAX_EVIDENCE_LINES = 36;

    /** The maximum number of commands in the advice. */
    private static final int MAX_COMMANDS = 12;

    /** The maximum length of a suggested command. */
    private static final int MAX_COMMAND_LENGTH = 10_000;

    /** This many combinations of an account and a path are always evaluated, however long that takes. */
    private static final long MAX_COMBINATIONS = 20_000_000;

    /** The limit on the permission lookups of one check in a larger user.cfg. They take a few seconds. */
    private static final long MAX_LOOKUPS = 2_000_000;

    private static final long DAY = 86_400;

    /** The end of the year 9999. Later times have no readable date. */
    private static final long MAX_EPOCH = 253_402_300_799L;

    /**
     * The data collected from one member.
     *
     * @param now the time of collection
     * @param log its API access log, if requested
     * @param memory the cluster's API usage according to earlier scans
     * @param certificates its certificates, if requested
     * @param authority its CA, if requested
     */
    public record Facts(
            AccessFiles files,
            Membership membership,
            Instant now,
            Reading<AccessLog> log,
            ApiUsageHistory memory,
            Reading<Certificates> certificates,
            Optional<CaIdentity> authority) {

        private ClusterAccess.OfMember asMember() {
            return new ClusterAccess.OfMember(files, membership, authority);
        }
    }

    /** Reads only the files, so that slow certificate or log probes cannot delay the result. */
    public static final Probe<Facts> FILES = Probe.both(
            ExpectedLines.of(AccessFiles.PROBE, "access.files", AccessFiles.LINES),
            Probe.both(Membership.PROBE, new Probe.Now(), NodeState::new),
            (files, state) -> new Facts(
                    files,
                    state.membership(),
                    state.now(),
                    Reading.unknown("the access log was not collected"),
                    ApiUsageHistory.NONE,
                    Reading.unknown("certificates were not collected"),
                    Optional.empty()));

    /** Like {@link #FILES}, for checks of two-factor authentication. */
    public static final Probe<Facts> FILES_AND_FACTORS = withFactors(FILES);

    static Probe<Facts> withFactors(Probe<Facts> files) {
        return ExpectedLines.of(files, "access.files", Map.of("factors", SecondFactors.LINES));
    }

    /** Reads the files and the certificates served on port 8006. */
    public static final Probe<Facts> FILES_AND_CERTIFICATES = Probe.both(
            FILES,
            Probe.attempt(Certificates.PROBE),
            (facts, certificates) -> new Facts(
                    facts.files(),
                    facts.membership(),
                    facts.now(),
                    facts.log(),
                    facts.memory(),
                    certificates,
                    facts.authority()));

    private static final Probe<Facts> FILES_AND_CA = Probe.both(
            FILES,
            Probe.attempt(AuthorityCertificate.IDENTITY),
            (facts, authority) -> new Facts(
                    facts.files(),
                    facts.membership(),
                    facts.now(),
                    facts.log(),
                    facts.memory(),
                    facts.certificates(),
                    authority.orElse(Optional.empty())));

    /** Reads the files and each member's API access log. */
    public static final Probe<Facts> FILES_AND_LOG = withLog(FILES);

    private static final Probe<Facts> FILES_CA_AND_LOG = withLog(FILES_AND_CA);

    private static Probe<Facts> withLog(Probe<Facts> files) {
        return Probe.both(
                files,
                Probe.both(Probe.attempt(AccessLog.PROBE), new Probe.Remembered(), ApiUsage::new),
                (facts, used) -> new Facts(
                        facts.files(),
                        facts.membership(),
                        facts.now(),
                        used.log(),
                        used.memory(),
                        facts.certificates(),
                        facts.authority()));
    }

    private record NodeState(Membership membership, Instant now) {}

    private record ApiUsage(Reading<AccessLog> log, ApiUsageHistory memory) {}

    private final ClusterAccess cluster;
    private final Map<String, Facts> facts;
    private final long maxLookups;
    private final Permissions permissions;
    private @Nullable PathIndex paths;

    private Access(ClusterAccess cluster, Map<String, Facts> facts, long maxLookups) {
        this.maxLookups = maxLookups;
        this.cluster = cluster;
        this.facts = facts;
        this.permissions = new Permissions(cluster.files().config(), maxLookups);
    }

    /** Reads the files and, if an access list names a CA, what identifies that of the cluster. */
    public static Probe<Facts> withList(Policy policy) {
        return policy.namesAuthority() ? FILES_AND_CA : FILES;
    }

    /** Like {@link #withList}, but also reads the API access log. */
    public static Probe<Facts> withListAndLog(Policy policy) {
        return policy.namesAuthority() ? FILES_CA_AND_LOG : FILES_AND_LOG;
    }

    /** Like {@link #evaluate(List, Function)}, and adds these parts of the configuration to a pass. */
    public static Verdict evaluate(
            List<Member<Facts>> members, List<Observed> shown, Function<Access, Verdict> evaluation) {
        return evaluate(members, access -> {
            Verdict verdict = evaluation.apply(access);
            for (Observed part : shown) {
                verdict = verdict instanceof Verdict.Pass pass ? part.addTo(pass, access) : verdict;
            }
            return verdict;
        });
    }

    /** Evaluates the majority's files. Missing or possibly stale data never passes. */
    public static Verdict evaluate(List<Member<Facts>> members, Function<Access, Verdict> evaluation) {
        Map<String, Reading<ClusterAccess.OfMember>> parts = new LinkedHashMap<>();
        Map<String, Facts> known = new LinkedHashMap<>();
        for (Member<Facts> member : members) {
            parts.put(member.node(), member.reading().map(Facts::asMember));
            member.reading().ifKnown(one -> known.put(member.node(), one));
        }
        return switch (ClusterAccess.of(parts)) {
            case Reading.Unknown<ClusterAccess>(var why) -> Verdict.unknown("%s", why);
            case Reading.Known<ClusterAccess>(var cluster) ->
                new Access(cluster, known, Long.MAX_VALUE).withCaveats(evaluation);
        };
    }

    /** Returns the view of a single member. */
    public static Reading<Access> of(Facts one) {
        String node = one.membership().nodeName();
        return ClusterAccess.of(Map.of(node, Reading.known(one.asMember())))
                .map(cluster -> new Access(cluster, Map.of(node, one), Long.MAX_VALUE));
    }

    private Verdict withCaveats(Function<Access, Verdict> evaluation) {
        List<String> remarks = remarks();
        String also = remarks.isEmpty() ? "" : "; " + String.join("; ", remarks);
        return switch (evaluation.apply(this)) {
            case Verdict.Unknown unknown -> unknown;
            case Verdict.Fail fail -> withExactNames(fail).alsoEvidence(remarks);
            case Verdict.Pass pass ->
                staleReason().<Verdict>map(Verdict.Unknown::new).orElseGet(() -> pass.and(also));
            case Verdict.NotApplicable(var reason, var because, var exemption) ->
                staleReason()
                        .<Verdict>map(Verdict.Unknown::new)
                        .orElseGet(() -> new Verdict.NotApplicable(reason, because + also, exemption));
        };
    }

    /** Rewrites the suggested commands to spell user names as Proxmox VE does. */
    private Verdict.Fail withExactNames(Verdict.Fail fail) {
        Map<String, String> names = config().nativeNames();
        List<Advice> steps = new ArrayList<>(fail.advice());
        steps.replaceAll(step -> step.reworded(text -> PveumAdvice.withExactNames(text, names)));
        return fail.remedy().map(remedy -> fail.remedy(remedy.advising(steps))).orElseGet(() -> fail.advice(steps));
    }

    /** Returns why the data may be stale. A member without quorum has the files from when it lost quorum. */
    private Optional<String> staleReason() {
        List<String> why = new ArrayList<>();
        for (String node : cluster.consistentMembers()) {
            switch (of(node).membership().members()) {
                case Reading.Unknown<Membership.Members>(var reason) ->
                    why.add("the quorum state of %s is unknown (%s)".formatted(node, reason));
                case Reading.Known<Membership.Members>(var members)
                when members.quorate()
                        || (members.clusterName().isEmpty()
                                && !of(node).membership().clustered()) -> {
                    return Optional.empty();
                }
                case Reading.Known<Membership.Members>(var members) -> why.add("%s has no quorum".formatted(node));
            }
        }
        return Optional.of("no problem was found, but the data may be stale: %s".formatted(String.join("; ", why)));
    }

    private Facts of(String node) {
        return java.util.Objects.requireNonNull(facts.get(node), node);
    }

    /** Notes on members that could not be queried or have different files. */
    private List<String> remarks() {
        List<String> remarks = new ArrayList<>();
        cluster.unreadable()
                .forEach((node, why) -> remarks.add(
                        "%s could not be queried (%s), but all quorate members share /etc/pve".formatted(node, why)));
        cluster.others()
                .forEach((node, different) -> remarks.add(
                        "%s has a different %s: see access.consistency".formatted(node, String.join(", ", different))));
        return remarks;
    }

    /** Evaluates a check that examines every account on its paths. The result is unknown past the limit on lookups. */
    public static Verdict evaluateEverywhere(
            List<Member<Facts>> members, List<Observed> shown, Function<Access, Verdict> evaluation) {
        return evaluate(members, shown, access -> access.withinLimit(evaluation));
    }

    private Verdict withinLimit(Function<Access, Verdict> evaluation) {
        long accounts = (long) config().users().size() + config().tokens().size();
        if (accounts * paths().all().size() <= MAX_COMBINATIONS) {
            return evaluation.apply(this);
        }
        try {
            return evaluation.apply(new Access(cluster, facts, MAX_LOOKUPS));
        } catch (TooManyLookupsException e) {
            return Verdict.unknown(
                    "user.cfg is too large for this check, because too many of its %d users and tokens have ACL entries that apply to many of its %d paths; move such entries to a group or to a narrower path, such as a pool, or waive the check",
                    accounts, paths().all().size());
        }
    }

    // ------------------------------------------------------------------ collected data

    public ClusterAccess cluster() {
        return cluster;
    }

    public AccessFiles files() {
        return cluster.files();
    }

    public UserConfig config() {
        return cluster.files().config();
    }

    public Permissions permissions() {
        return permissions;
    }

    /** Returns the same cluster with a different user.cfg. */
    public Access with(UserConfig config) {
        return new Access(cluster.with(config), facts, maxLookups);
    }

    /** The collection time of the evaluated member, in seconds since 1970. */
    public long now() {
        return of(cluster.consistentMembers().get(0)).now().getEpochSecond();
    }

    /** The data of each member, by inventory name. */
    public Map<String, Facts> facts() {
        return facts;
    }

    /** The access list for this cluster; unknown if the policy has lists but the matching one cannot be determined. */
    public Reading<Optional<AccessList>> list(Policy policy) {
        return policy.accessList(cluster);
    }

    /** The merged access logs of all members; unknown if any is missing. */
    public Reading<AccessLog> log() {
        List<AccessLog> logs = new ArrayList<>();
        List<String> missing = new ArrayList<>();
        Set<String> queried = new LinkedHashSet<>();
        Set<String> wanted = new LinkedHashSet<>();
        facts.forEach((node, one) -> {
            queried.add(one.membership().nodeName());
            wanted.addAll(one.membership().memberNames());
            switch (one.log()) {
                case Reading.Known<AccessLog>(var log) -> logs.add(log);
                case Reading.Unknown<AccessLog>(var why) -> missing.add("%s (%s)".formatted(node, why));
            }
        });
        cluster.unreadable().forEach((node, why) -> missing.add("%s (%s)".formatted(node, why)));
        wanted.removeAll(queried);
        if (cluster.unreadable().isEmpty()) {
            wanted.forEach(node -> missing.add(node + " (not selected or unreachable)"));
        }
        if (!missing.isEmpty()) {
            return Reading.unknown("the access log of %s could not be read", String.join(", ", missing));
        }
        AccessLog all = AccessLog.merge(logs);
        return all.truncated()
                ? Reading.unknown(
                        "the access log has too many users and addresses to evaluate; look for unexpected clients in /var/log/pveproxy/access.log, or waive the check")
                : Reading.known(all);
    }

    /**
     * The result when the available logs show no problem but some are missing. It is not applicable if the other
     * members were not selected or are reported as unknown themselves.
     */
    public Verdict unknown(String why) {
        boolean chosen = cluster.unreadable().isEmpty()
                && facts.values().stream().allMatch(one -> one.log().matches(log -> !log.truncated()));
        return chosen ? Verdict.notApplicable("%s", why) : Verdict.unknown("%s", why);
    }

    /** The merged logs that could be read; members may be missing. */
    public AccessLog readLogs() {
        return AccessLog.merge(
                facts.values().stream().flatMap(one -> one.log().stream()).toList());
    }

    /** API usage according to all members' logs and earlier scans. */
    public Reading<ApiUsageHistory> uses() {
        return log().map(log -> uses(log, /* complete= */ true));
    }

    /** Like {@link #uses}, but from the logs that could be read; members may be missing. */
    public ApiUsageHistory readUses() {
        return uses(readLogs(), log().isKnown());
    }

    private ApiUsageHistory uses(AccessLog log, boolean complete) {
        Set<String> accounts = new HashSet<>(config().users().keySet());
        accounts.addAll(config().tokens().keySet());
        return new ApiUse(log, complete, accounts, today())
                .after(of(cluster.consistentMembers().get(0)).memory());
    }

    /** The day of collection, in UTC. */
    public LocalDate today() {
        return LocalDate.ofEpochDay(Math.floorDiv(now(), DAY));
    }

    /** Whether the address is a loopback address or a member's. Members forward requests to each other. */
    public boolean isMemberAddress(String address) {
        return Cidr.parse(address).filter(Cidr::isLoopback).isPresent()
                || facts.values().stream()
                        .anyMatch(one -> one.membership().peerAddresses().values().stream()
                                .anyMatch(addresses -> addresses.contains(address)));
    }

    /** The names of the cluster's nodes; empty if no member knows them. */
    public Set<String> nodes() {
        Set<String> nodes = new TreeSet<>();
        facts.values().forEach(one -> {
            nodes.add(one.membership().nodeName());
            nodes.addAll(one.membership().memberNames());
        });
        nodes.remove("");
        return nodes;
    }

    /** All paths of ACL entries, pools, guests and storages. */
    public PathIndex paths() {
        if (paths == null) {
            SortedSet<String> all = new TreeSet<>(permissions.listedPaths());
            config().pools().values().forEach(pool -> all.add(pool.path()));
            files().guests().ifKnown(guests -> guests.forEach(guest -> all.add("/vms/" + guest.id())));
            files().storages().ifKnown(storages -> storages.forEach(storage -> all.add("/storage/" + storage)));
            paths = new PathIndex(all);
        }
        return paths;
    }

    /** Those of the {@link #paths} on which the subject can have a role. */
    public List<String> pathsOf(Principal subject) {
        return permissions.reached(subject, paths());
    }

    // ------------------------------------------------------------------ users and tokens

    /** The tokens that have not expired. */
    public List<Token> liveTokens() {
        return config().tokens().values().stream()
                .filter(token -> !token.isExpired(now()))
                .toList();
    }

    /** Whether the subject's permissions on {@code /} let it obtain all privileges. */
    public boolean isAdministrative(Principal subject) {
        return permissions.isAdministrator(subject);
    }

    public boolean hasWebauthn() {
        return !files().webauthn().orElse(Map.of()).isEmpty();
    }

    /** The second factors; unknown if a user's only factor depends on a setting that could not be read. */
    public Reading<SecondFactors> factors() {
        return files().factors()
                .then(all -> all.users().values().stream().anyMatch(user -> user.active(true) && !user.active(false))
                        ? files().webauthn().map(setting -> all)
                        : Reading.known(all));
    }

    /** Whether the policy lists the subject as an administrator, directly or through a group. */
    public boolean isListed(Principal subject, Policy policy) {
        List<String> administrators = policy.get(PolicyKeys.ACCESS_ADMINISTRATORS);
        return subject.equals(Principal.user(UserConfig.ROOT))
                || administrators.contains(subject.toString())
                || (subject.kind() == Principal.Kind.USER
                        && config().groupsOf(subject.id()).stream()
                                .anyMatch(group -> administrators.contains("@" + group.name())));
    }

    /**
     * Whether the user can log in with a password, according to the files. If unknown, a password is assumed to exist.
     */
    public boolean canLogIn(User user) {
        Optional<Realm> realm = files().realm(user.realm());
        if (!user.isActive(now())
                || realm.isEmpty()
                || realm.get().type().equals("openid")
                || lacksLinuxAccount(user)
                || lacksLinuxPassword(user)) {
            return false;
        }
        return !realm.get().type().equals("pve")
                || !(files().passwords() instanceof Reading.Known<SortedSet<String>>(var known))
                || known.contains(user.id());
    }

    /** Whether the user can log in, with a password or through OpenID, as opposed to one that only owns tokens. */
    public boolean isPerson(User user) {
        return canLogIn(user)
                || (user.isActive(now())
                        && files().realm(user.realm())
                                .filter(realm -> realm.type().equals("openid"))
                                .isPresent());
    }

    /** An extra condition for advice to disable a user, because that also disables the user's tokens. */
    public String tokenCondition(User user) {
        List<String> tokens = liveTokens().stream()
                .filter(token -> token.user().equals(user.id()))
                .map(Token::name)
                .toList();
        return tokens.isEmpty() ? "" : " and its tokens (%s) are no longer needed".formatted(names(tokens));
    }

    /** Whether this is a pam user without a Linux account on any member, and therefore without a password. */
    private boolean lacksLinuxAccount(User user) {
        return facts.values().stream()
                .allMatch(one -> one.files()
                        .withoutLinuxAccount()
                        .matches(withoutAccount -> withoutAccount.contains(user.id())));
    }

    /** Each member has its own passwords, so one that was not read may accept the user. */
    private boolean lacksLinuxPassword(User user) {
        return cluster.unreadable().isEmpty()
                && facts.values().stream()
                        .allMatch(one -> one.membership().members().isKnown())
                && facts.values().stream()
                        .allMatch(one -> Stream.of(
                                        one.files().withoutLinuxAccount(),
                                        one.files().withoutLinuxPassword())
                                .anyMatch(users -> users.matches(ids -> ids.contains(user.id()))))
                && facts.values().stream()
                        .map(one -> one.membership().nodeName())
                        .collect(Collectors.toSet())
                        .containsAll(facts.values().stream()
                                .flatMap(one -> one.membership().memberNames().stream())
                                .toList());
    }

    /**
     * Whether a usable administrator account exists: an active {@code root@pam}, or another administrator who can log
     * in. A temporary grant does not count.
     */
    public boolean hasAdministrator() {
        Access permanent = with(TemporaryRole.without(config()));
        return config().user(UserConfig.ROOT)
                        .filter(root -> root.isActive(now()))
                        .isPresent()
                || config().users().values().stream()
                        .anyMatch(user -> permanent.isAdministrative(Principal.user(user.id())) && canLogIn(user));
    }

    /** Whether evaluating these subjects on their paths could exceed the lookup limit. A token needs two lookups. */
    public boolean exceedsLookupLimit(Collection<Principal> subjects) {
        long remaining = Math.min(MAX_COMBINATIONS, permissions.remainingLookups() / 2);
        for (Principal subject : subjects) {
            remaining -= pathsOf(subject).size();
            if (remaining < 0) {
                return true;
            }
        }
        return false;
    }

    // ------------------------------------------------------------------ messages

    /**
     * An object that a finding is about.
     *
     * @param fault what identifies it across runs
     * @param name its name in the message
     * @param evidence its data, with the line in user.cfg
     * @param advice commands that fix it
     * @param severity set if it differs from the check's severity
     */
    public record Violation(
            ViolationId fault, String name, String evidence, List<CharSequence> advice, Optional<Severity> severity) {
        public Violation {
            advice = List.copyOf(advice);
        }

        public Violation as(Severity other) {
            return new Violation(fault, name, evidence, advice, Optional.of(other));
        }
    }

    public static Violation violation(ViolationId fault, String name, String evidence, CharSequence... advice) {
        return new Violation(fault, name, evidence, List.of(advice), Optional.empty());
    }

    /** Builds a failure that names its violations. If all of them have a severity, the highest applies. */
    public static Verdict.Fail failFor(String message, List<Violation> violations) {
        String names = names(violations.stream().map(Violation::name).toList());
        Set<Advice> commands = new LinkedHashSet<>();
        violations.forEach(
                violation -> violation.advice().stream().map(Access::bounded).forEach(commands::add));
        List<CharSequence> advice =
                new ArrayList<>(commands.stream().limit(MAX_COMMANDS).toList());
        if (commands.size() > MAX_COMMANDS) {
            advice.add("and " + Plural.count(commands.size() - MAX_COMMANDS, "more similar step"));
        }
        Verdict.Fail fail = Verdict.fail("%s: %s", message, names)
                .actual(names)
                .evidence(truncated(violations.stream().map(Violation::evidence).toList()))
                .advice(advice);
        fail = comparedOn(fail, violations);
        return violations.stream().allMatch(violation -> violation.severity().isPresent())
                ? fail.severity(violations.stream()
                        .flatMap(violation -> violation.severity().stream())
                        .max(Severity::compareTo)
                        .orElseThrow())
                : fail;
    }

    /** Adds the violations to what identifies the failure across runs. */
    static Verdict.Fail comparedOn(Verdict.Fail fail, List<Violation> violations) {
        Map<String, List<String>> byKey = violations.stream()
                .map(Violation::fault)
                .collect(Collectors.groupingBy(
                        ViolationId::key, Collectors.mapping(ViolationId::value, Collectors.toList())));
        Verdict.Fail compared = fail;
        for (Map.Entry<String, List<String>> faults : byKey.entrySet()) {
            compared = compared.comparedOn(faults.getKey(), faults.getValue());
        }
        return compared;
    }

    /**
     * Names in the file can be a megabyte long. An overlong command is cut so short that it cannot be mistaken for a
     * complete one.
     */
    private static Advice bounded(CharSequence text) {
        Advice step = Advice.of(text);
        if (step.length() <= MAX_COMMAND_LENGTH) {
            return step;
        }
        String start = "%s… (%d characters)".formatted(Clean.line(step.toString(), TextSize.NAME), step.length());
        return new Advice(step.role(), start, new Advice.None(), step.loads());
    }

    private static List<String> truncated(List<String> lines) {
        if (lines.size() <= MAX_EVIDENCE_LINES) {
            return lines;
        }
        List<String> abbreviate = new ArrayList<>(lines.subList(0, MAX_EVIDENCE_LINES));
        abbreviate.add("and %d more".formatted(lines.size() - MAX_EVIDENCE_LINES));
        return abbreviate;
    }

    /** Lists the first names and counts the rest. */
    public static String names(List<String> all) {
        return abbreviate(all.stream().map(Access::name));
    }

    /** Like {@link #names}, with the line of user.cfg for each name. */
    public static String withLines(Map<String, Integer> all) {
        return abbreviate(all.entrySet().stream()
                .map(one -> "%s (line %s)".formatted(name(one.getKey()), one.getValue())));
    }

    private static String name(String text) {
        return Clean.line(text, SAVED_PLAN_NAME_LENGTH);
    }

    private static String abbreviate(Stream<String> names) {
        return Plural.list(names.toList(), MAX_NAMES);
    }

    public static String line(int number, String text) {
        return number == 0 ? text : "user.cfg line %s: %s".formatted(number, text);
    }

    /** Formats a time as a UTC date. */
    public static String day(long epoch) {
        return epoch > MAX_EPOCH
                ? "a date after the year 9999"
                : Instant.ofEpochSecond(epoch).toString().substring(0, 10);
    }

    /** The number of full days between two times, rounded down. */
    public static long days(long from, long to) {
        return Math.floorDiv(to - from, DAY);
    }
}
