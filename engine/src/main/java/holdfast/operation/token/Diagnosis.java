package holdfast.operation.token;

import holdfast.base.text.Clean;
import holdfast.base.text.Manual;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.model.access.AccessFiles;
import holdfast.model.access.ClusterAccess;
import holdfast.model.access.PermissionDecision;
import holdfast.model.access.Permissions;
import holdfast.model.access.Principal;
import holdfast.model.access.Pveum;
import holdfast.model.access.UserConfig;
import holdfast.model.access.UserConfig.Grant;
import holdfast.model.access.UserConfig.Token;
import holdfast.model.access.UserConfig.User;
import holdfast.model.proxmox.ApiDaemon;
import holdfast.model.proxmox.ApiEndpoint;
import holdfast.model.proxmox.Certificates;
import holdfast.model.proxmox.ServiceState;
import holdfast.remote.probe.ClockOffset;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Diagnoses why a token does not work, in the order an experienced administrator would: API, services, the token's
 * record, authentication, authorization, path, privilege separation, clock and certificate. Has no side effects.
 */
public final class Diagnosis {

    /** With a larger offset, a valid ticket or certificate can appear invalid. */
    private static final double MAX_CLOCK_OFFSET_MILLIS = 60_000;

    static final String SEE_STRICT_CLIENTS = "; see " + Manual.page("guides/access-and-tokens.md");

    /** The result of one step. */
    public enum State {
        RIGHT,
        WRONG,
        UNKNOWN,
        /** The step does not apply, or was not requested. */
        SKIPPED;

        public String label() {
            return name().toLowerCase(java.util.Locale.ROOT);
        }
    }

    /**
     * One step and its result.
     *
     * @param name such as {@code authentication}
     * @param because a one-sentence summary
     * @param evidence the supporting details
     * @param next the suggested actions; empty if there is no problem
     */
    public record Step(String name, State state, String because, List<String> evidence, List<String> next) {
        public Step {
            evidence = List.copyOf(evidence);
            next = List.copyOf(next);
        }
    }

    /**
     * What to diagnose.
     *
     * @param privilege a privilege that the token should have on the path
     */
    public record Query(Principal token, Optional<String> privilege, Optional<String> path) {}

    /**
     * The data collected from one member.
     *
     * @param called the API's response to a request with the token's secret, if a secret was given
     */
    public record MemberData(Reading<Source> source, Optional<Reading<ApiCall.Status>> called) {}

    private final Query query;
    private final Reading<ClusterAccess> access;
    private final Map<String, MemberData> members;
    private final Set<String> own;
    private final int port;
    private final Instant now;

    private Diagnosis(
            Query query,
            Reading<ClusterAccess> access,
            Map<String, MemberData> members,
            Set<String> own,
            int port,
            Instant now) {
        this.query = query;
        this.access = access;
        this.members = new LinkedHashMap<>(members);
        this.own = Set.copyOf(own);
        this.port = port;
        this.now = now;
    }

    /** The probes that a diagnosis requires. */
    public static List<Probe<?>> probes(Query query, int port) {
        return List.of(
                ApiEndpoint.probe(port),
                ApiDaemon.PROBE,
                Certificates.PROBE,
                ServiceState.PROBE,
                AuthenticationLog.PROBE,
                Trace.probe(query.token()),
                new Probe.Clock());
    }

    /**
     * Runs all steps in order.
     *
     * @param own the nodes' own addresses; denied requests from them are holdfast's verification requests, not problems
     */
    public static List<Step> of(
            Query query,
            Reading<ClusterAccess> access,
            Map<String, MemberData> members,
            Set<String> own,
            int port,
            Instant now) {
        Diagnosis diagnosis = new Diagnosis(query, access, members, own, port, now);
        return Stream.of(
                        diagnosis.api(),
                        diagnosis.services(),
                        diagnosis.record(),
                        diagnosis.authentication(),
                        diagnosis.authorization(),
                        diagnosis.path(),
                        diagnosis.separation(),
                        diagnosis.clock(),
                        diagnosis.certificate())
                .toList();
    }

    private <T> Reading<T> read(MemberData member, Probe<T> probe) {
        return member.source().then(probe::read);
    }

    /** A step's observations on all members: problems, unknowns and everything else. */
    private static final class Findings {
        final List<String> failed = new ArrayList<>();
        final List<String> unknown = new ArrayList<>();
        final List<String> passed = new ArrayList<>();

        Step step(String name, String summary, String... next) {
            List<String> evidence = Stream.of(failed, unknown, passed)
                    .flatMap(List::stream)
                    .map(line -> Clean.line(line, TextSize.VALUE))
                    .toList();
            if (!failed.isEmpty()) {
                return new Step(name, State.WRONG, Clean.line(failed.get(0), TextSize.VALUE), evidence, List.of(next));
            }
            return unknown.isEmpty()
                    ? new Step(name, State.RIGHT, summary, evidence, List.of())
                    : new Step(
                            name, State.UNKNOWN, Clean.line(unknown.get(0), TextSize.VALUE), evidence, List.of(next));
        }
    }

    private Step api() {
        Findings findings = new Findings();
        members.forEach((node, data) -> {
            switch (read(data, ApiEndpoint.probe(port))) {
                case Reading.Unknown<ApiEndpoint>(var why) -> findings.unknown.add(node + ": " + why);
                case Reading.Known<ApiEndpoint>(var api) -> {
                    if (api.listeners().isEmpty()) {
                        findings.failed.add("%s: nothing is listening on port %d".formatted(node, port));
                    } else if (api.chain().isEmpty()) {
                        findings.failed.add("%s: port %d accepts connections, but the TLS handshake failed%s"
                                .formatted(node, port, api.error().isEmpty() ? "" : ": " + api.error()));
                    } else if (api.status().isEmpty()) {
                        findings.failed.add(
                                "%s: TLS works on port %d, but there was no HTTP response".formatted(node, port));
                    } else if (!api.status().get().startsWith("200")) {
                        findings.failed.add("%s: the request for the realm list returned %s instead of 200"
                                .formatted(node, api.status().get()));
                    } else {
                        findings.passed.add("%s: the unauthenticated request for the realm list returned %s"
                                .formatted(node, api.status().get()));
                    }
                }
            }
        });
        return findings.step(
                "API reachable",
                "the API responds on port %d to requests from the nodes themselves".formatted(port),
                "systemctl status pveproxy; journalctl -u pveproxy -n 50",
                "holdfast scan --checks pveproxy.listening");
    }

    private Step services() {
        Findings findings = new Findings();
        members.forEach((node, data) -> {
            switch (read(data, ServiceState.PROBE)) {
                case Reading.Unknown<Map<String, ServiceState>>(var why) -> findings.unknown.add(node + ": " + why);
                case Reading.Known<Map<String, ServiceState>>(var states) -> {
                    for (String unit : List.of("pveproxy.service", "pvedaemon.service", "pve-cluster.service")) {
                        ServiceState state = states.get(unit);
                        if (state == null) {
                            findings.unknown.add("%s: systemctl did not report %s".formatted(node, unit));
                        } else {
                            (state.isActive() ? findings.passed : findings.failed)
                                    .add("%s: %s is %s".formatted(node, unit, state.active()));
                        }
                    }
                }
            }
            switch (read(data, ApiDaemon.PROBE)) {
                case Reading.Unknown<ApiDaemon>(var why) ->
                    findings.unknown.add("%s: pvedaemon could not be tested: %s".formatted(node, why));
                case Reading.Known<ApiDaemon>(var daemon) ->
                    daemon.fault().ifPresent(fault -> findings.failed.add(node + ": " + fault));
            }
        });
        return findings.step(
                "services",
                "pveproxy, pvedaemon and pve-cluster are running",
                "systemctl status pveproxy pvedaemon pve-cluster",
                "holdfast scan --checks pveproxy.listening");
    }

    private Optional<ClusterAccess> known() {
        return access.toOptional();
    }

    private Step unread(String name) {
        String why = access instanceof Reading.Unknown<ClusterAccess>(var reason) ? reason : "";
        return new Step(name, State.UNKNOWN, Clean.line(why, TextSize.VALUE), List.of(), List.of());
    }

    private String quoted() {
        return Shell.quote(query.token().id());
    }

    private static String day(long epoch) {
        return Instant.ofEpochSecond(epoch).toString().substring(0, 10);
    }

    private Step record() {
        if (known().isEmpty()) {
            return unread("token");
        }
        AccessFiles files = known().get().files();
        UserConfig config = files.config();
        Principal token = query.token();
        Findings findings = new Findings();
        List<String> next = new ArrayList<>();
        Optional<User> user = config.user(token.owner());
        Optional<Token> record = config.token(token.id());
        long seconds = now.getEpochSecond();
        if (user.isEmpty()) {
            findings.failed.add("user %s does not exist".formatted(token.owner()));
            next.add("pveum user list");
        } else if (!user.get().enabled()) {
            findings.failed.add("user %s is disabled, so all of its tokens are rejected".formatted(token.owner()));
            next.add("pveum user modify %s --enable 1".formatted(Shell.quote(token.owner())));
        } else if (user.get().isExpired(seconds)) {
            findings.failed.add("user %s expired on %s, so all of its tokens are rejected"
                    .formatted(token.owner(), day(user.get().expires())));
            next.add("pveum user modify %s --expire 0".formatted(Shell.quote(token.owner())));
        }
        if (user.isPresent() && record.isEmpty()) {
            List<String> others =
                    config.tokensOf(token.owner()).stream().map(Token::name).toList();
            findings.failed.add("%s has no token named %s; existing tokens: %s"
                    .formatted(
                            token.owner(), token.tokenName(), others.isEmpty() ? "none" : String.join(", ", others)));
            next.add("holdfast token create " + quoted());
        }
        record.filter(one -> one.isExpired(seconds)).ifPresent(one -> {
            findings.failed.add("the token expired on %s%s"
                    .formatted(
                            day(one.expires()),
                            one.expires() < 1_200_000_000L
                                    ? ": it was never valid, because a duration was entered instead of a timestamp"
                                    : ""));
            next.add("holdfast token rotate " + quoted());
        });
        record.ifPresent(one -> {
            findings.passed.add("user.cfg line %d: privilege separation %s, expires %s"
                    .formatted(
                            one.line(),
                            one.separated() ? "on" : "off",
                            one.expires() == 0 ? "never" : day(one.expires())));
            switch (files.secrets()) {
                case Reading.Unknown<java.util.SortedSet<String>>(var why) ->
                    findings.unknown.add("cannot determine whether the token has a secret: " + why);
                case Reading.Known<java.util.SortedSet<String>>(var ids) -> {
                    if (!ids.contains(token.id())) {
                        findings.failed.add("token.cfg has no secret for the token, so it cannot authenticate");
                        next.add("holdfast token rotate " + quoted());
                    }
                }
            }
        });
        if (!known().get().others().isEmpty()) {
            findings.failed.add("the access files on %s differ from those on %s"
                    .formatted(
                            String.join(", ", known().get().others().keySet()),
                            String.join(", ", known().get().consistentMembers())));
            next.add("holdfast quorum");
        }
        return findings.step(
                "token", "the token exists and has not expired, and its user is enabled", next.toArray(String[]::new));
    }

    /** Whether the token's record has no known problem. */
    private boolean isRecordValid() {
        return record().state() != State.WRONG;
    }

    private Step authentication() {
        if (record().state() == State.WRONG
                && members.values().stream().allMatch(data -> data.called().isEmpty())) {
            return new Step(
                    "authentication",
                    State.SKIPPED,
                    "fix the token first: it cannot authenticate in its current state",
                    List.of(),
                    List.of());
        }
        Findings findings = new Findings();
        List<Trace.Call> authenticated = new ArrayList<>();
        List<String> unread = new ArrayList<>();
        boolean called = false;
        boolean refused = false;
        int wrongSecrets = 0;
        for (Map.Entry<String, MemberData> member : members.entrySet()) {
            String node = member.getKey();
            MemberData data = member.getValue();
            if (data.called().isPresent()) {
                called = true;
                switch (data.called().get()) {
                    case Reading.Unknown<ApiCall.Status>(var why) -> findings.unknown.add(node + ": " + why);
                    case Reading.Known<ApiCall.Status>(var status) -> {
                        refused |= status.code() == 401;
                        (status.code() == 200 || status.code() == 403 ? findings.passed : findings.failed)
                                .add("%s: a request with the given secret returned %s".formatted(node, status));
                    }
                }
            }
            switch (read(data, Trace.probe(query.token()))) {
                case Reading.Known<Trace>(var trace) -> authenticated.addAll(trace.calls());
                case Reading.Unknown<Trace>(var why) -> unread.add("%s: %s".formatted(node, why));
            }
            if (read(data, AuthenticationLog.PROBE) instanceof Reading.Known<AuthenticationLog>(var log)) {
                wrongSecrets += log.wrongSecrets();
                if (log.expired().contains(query.token().tokenName())) {
                    // The log omits the user, so do not blame a valid token for another one with the same name.
                    (isRecordValid() ? findings.passed : findings.failed)
                            .add("%s: the journal shows that an expired token named '%s' was rejected (user not logged)"
                                    .formatted(node, query.token().tokenName()));
                }
            }
        }
        // After a real request, unreadable logs do not affect the result.
        (called ? findings.passed : findings.unknown).addAll(unread);
        authenticated.sort(java.util.Comparator.comparing(Trace.Call::at));
        if (!authenticated.isEmpty()) {
            Trace.Call last = authenticated.get(authenticated.size() - 1);
            findings.passed.add(
                    "the access log shows %s with the token, most recently at %s from %s, so the secret was valid at that time"
                            .formatted(Plural.count(authenticated.size(), "request"), last.at(), last.address()));
        } else if (!called) {
            findings.unknown.add(
                    "the token does not appear in the access log: either it was not used or all of its requests were rejected (rejected requests are logged without a name)");
        }
        if (wrongSecrets > 0) {
            String line = "%s with a wrong secret in the last day; the log does not identify the token"
                    .formatted(Plural.count(wrongSecrets, "rejected request"));
            (authenticated.isEmpty() && !called ? findings.unknown : findings.passed).add(line);
        }
        return findings.step(
                "authentication",
                called
                        ? "the token authenticates with the given secret"
                        : "the access log shows that the token authenticated successfully",
                !called
                        ? "test the secret: holdfast token diagnose %s --secret-from FILE".formatted(quoted())
                        : !refused
                                ? "holdfast scan --checks 'pveproxy.*'"
                                : isRecordValid()
                                        ? "the secret does not match; get a new one: holdfast token rotate " + quoted()
                                        : "fix the previous step first: the token is rejected regardless of its secret");
    }

    private Step authorization() {
        Findings findings = new Findings();
        Map<String, Integer> refused = new TreeMap<>();
        int count = 0;
        for (MemberData data : members.values()) {
            if (read(data, Trace.probe(query.token())) instanceof Reading.Known<Trace>(var trace)) {
                for (Trace.Call call : trace.calls()) {
                    if (call.status() == 403 && !Rotation.isNodeAddress(call.address(), own)) {
                        count++;
                        refused.merge(call.request().replaceAll("\\?.*", ""), 1, Integer::sum);
                    }
                }
            }
        }
        refused.entrySet().stream()
                .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
                .limit(5)
                .forEach(entry -> findings.passed.add(
                        "%s denied with 403: %s".formatted(Plural.count(entry.getValue(), "request"), entry.getKey())));
        if (query.privilege().isPresent() && query.path().isPresent()) {
            if (known().isEmpty()) {
                return unread("authorization");
            }
            PermissionDecision decision = PermissionDecision.of(
                    new Permissions(known().get().files().config()),
                    query.token(),
                    query.privilege().get(),
                    query.path().get(),
                    now.getEpochSecond());
            (decision.allowed() ? findings.passed : findings.failed).add(0, decision.because());
            decision.reasons().forEach(findings.passed::add);
            return findings.step(
                    "authorization",
                    decision.because(),
                    "holdfast access matrix --subject %s".formatted(quoted()),
                    "pveum user token permissions %s %s"
                            .formatted(
                                    Shell.quote(query.token().owner()),
                                    Shell.quote(query.token().tokenName())));
        }
        if (count > 0) {
            findings.failed.add("the secret is valid, but the token lacks a permission: %s denied with 403"
                    .formatted(Plural.count(count, "request")));
            return findings.step(
                    "authorization",
                    "",
                    "holdfast access can %s PRIVILEGE PATH".formatted(quoted()),
                    "holdfast access matrix --subject %s".formatted(quoted()));
        }
        return new Step(
                "authorization",
                State.SKIPPED,
                "the access log shows no 403 responses for the token; use --privilege and --path to test a permission",
                List.of(),
                List.of());
    }

    private Step path() {
        Optional<String> path = query.path();
        if (path.isEmpty()) {
            return new Step("path", State.SKIPPED, "no --path was given", List.of(), List.of());
        }
        if (known().isEmpty()) {
            return unread("path");
        }
        AccessFiles files = known().get().files();
        String text = path.get();
        Findings findings = new Findings();
        if (text.matches("/vms/\\d{1,9}") && !files.mayHaveGuest(Integer.parseInt(text.substring(5)))) {
            findings.failed.add("guest %s does not exist in this cluster".formatted(text.substring(5)));
        } else if (text.startsWith("/storage/")
                && files.storages().matches(storages -> !storages.contains(text.substring(9)))) {
            findings.failed.add("storage %s does not exist in this cluster".formatted(text.substring(9)));
        } else if (text.startsWith("/pool/") && !files.config().pools().containsKey(text.substring(6))) {
            findings.failed.add("pool %s does not exist in this cluster".formatted(text.substring(6)));
        } else if (text.startsWith("/access/realms")) {
            findings.failed.add("the path for realms is /access/realm, not /access/realms");
        }
        return findings.step("path", "%s exists".formatted(text), "pvesh get /cluster/resources");
    }

    private Step separation() {
        Optional<Token> token = known().flatMap(
                        access -> access.files().config().token(query.token().id()));
        if (known().isEmpty()) {
            return unread("privilege separation");
        }
        if (token.isEmpty()) {
            return new Step("privilege separation", State.SKIPPED, "the token does not exist", List.of(), List.of());
        }
        UserConfig config = known().get().files().config();
        Permissions permissions = new Permissions(config);
        Findings findings = new Findings();
        List<String> next = new ArrayList<>();
        if (!token.get().separated()) {
            return new Step(
                    "privilege separation",
                    State.RIGHT,
                    "privilege separation is disabled, so the token has all permissions of %s"
                            .formatted(token.get().user()),
                    List.of(),
                    List.of());
        }
        List<Grant> own = config.grants().stream()
                .filter(grant -> grant.subject().equals(query.token()))
                .toList();
        if (own.isEmpty()) {
            findings.failed.add("the token has privilege separation but no ACL entries, so it has no permissions");
            next.add("pveum acl modify PATH --tokens %s --roles ROLE".formatted(quoted()));
        }
        for (Grant grant : own) {
            Set<String> lost = new TreeSet<>(
                    config.role(grant.role()).map(UserConfig.Role::privileges).orElseGet(TreeSet::new));
            lost.removeAll(
                    permissions.at(query.token(), grant.path()).privileges().keySet());
            if (lost.isEmpty()) {
                findings.passed.add(
                        "%s (user.cfg line %d) takes full effect".formatted(grant.description(), grant.line()));
            } else {
                findings.failed.add("%s (user.cfg line %d) does not grant %s, which user %s lacks on that path"
                        .formatted(
                                grant.description(),
                                grant.line(),
                                String.join(", ", lost),
                                token.get().user()));
                next.add(
                        Pveum.grant(grant.path(), Principal.user(token.get().user()), grant.role(), grant.propagate()));
            }
        }
        return findings.step(
                "privilege separation",
                "the token's user has all privileges that are granted to the token",
                next.toArray(String[]::new));
    }

    private Step clock() {
        Findings findings = new Findings();
        members.forEach((node, data) -> {
            switch (read(data, new Probe.Clock())) {
                case Reading.Unknown<ClockOffset>(var why) -> findings.unknown.add(node + ": " + why);
                case Reading.Known<ClockOffset>(var offset) ->
                    (Math.abs(offset.millis()) > MAX_CLOCK_OFFSET_MILLIS ? findings.failed : findings.passed)
                            .add("%s: the clock differs from this machine's by %.1f s"
                                    .formatted(node, offset.millis() / 1000));
            }
        });
        return findings.step("clock", "the nodes' clocks match this machine's", "holdfast scan --checks 'time.*'");
    }

    private Step certificate() {
        Set<String> notes = new TreeSet<>();
        Findings findings = new Findings();
        members.forEach((node, data) -> {
            if (read(data, ApiEndpoint.probe(port)) instanceof Reading.Known<ApiEndpoint>(var api)
                    && !api.chain().isEmpty()) {
                Certificates.Certificate leaf = api.chain().get(0);
                if (read(data, Certificates.PROBE) instanceof Reading.Known<Certificates>(var files)
                        && files.authority()
                                .matches(authority -> authority.subject().equals(leaf.issuer()))) {
                    files.authorityNote().ifPresent(notes::add);
                }
                long days = leaf.daysLeft(now);
                (days < 0 ? findings.failed : findings.passed)
                        .add("%s: the certificate on port %d %s"
                                .formatted(
                                        node,
                                        port,
                                        days < 0
                                                ? "has expired, so clients reject it"
                                                : "is valid for %s".formatted(Plural.count(days, "day"))));
            } else {
                findings.unknown.add("%s: no certificate was served".formatted(node));
            }
        });
        notes.forEach(note -> findings.passed.add(note + SEE_STRICT_CLIENTS));
        return findings.step(
                "certificate", "the served certificates are valid", "holdfast scan --checks 'certificate.*'");
    }
}
