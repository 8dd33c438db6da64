package holdfast.token;

import holdfast.access.AccessFiles;
import holdfast.access.Answer;
import holdfast.access.ClusterAccess;
import holdfast.access.Permissions;
import holdfast.access.Principal;
import holdfast.access.Pveum;
import holdfast.access.UserConfig;
import holdfast.access.UserConfig.Grant;
import holdfast.access.UserConfig.Token;
import holdfast.access.UserConfig.User;
import holdfast.probe.ClockOffset;
import holdfast.probe.Probe;
import holdfast.probe.Reading;
import holdfast.probe.Source;
import holdfast.proxmox.ApiEndpoint;
import holdfast.proxmox.Certificates;
import holdfast.text.Clean;
import holdfast.text.Plural;
import holdfast.text.Shell;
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
    private static final double CLOCK_MILLIS = 60_000;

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
    public record Question(Principal token, Optional<String> privilege, Optional<String> path) {}

    /**
     * The data collected from one member.
     *
     * @param called the API's response to a request with the token's secret, if a secret was given
     */
    public record Told(Reading<Source> source, Optional<Reading<ApiCall.Status>> called) {}

    private final Question question;
    private final Reading<ClusterAccess> access;
    private final Map<String, Told> members;
    private final Set<String> own;
    private final int port;
    private final Instant now;

    private Diagnosis(
            Question question,
            Reading<ClusterAccess> access,
            Map<String, Told> members,
            Set<String> own,
            int port,
            Instant now) {
        this.question = question;
        this.access = access;
        this.members = new LinkedHashMap<>(members);
        this.own = Set.copyOf(own);
        this.port = port;
        this.now = now;
    }

    /** The probes that a diagnosis requires. */
    public static List<Probe<?>> probes(Question question, int port) {
        return List.of(
                ApiEndpoint.probe(port),
                Services.PROBE,
                AuthenticationLog.PROBE,
                Trace.probe(question.token()),
                new Probe.Clock());
    }

    /**
     * Runs all steps in order.
     *
     * @param own the nodes' own addresses; denied requests from them are holdfast's verification requests, not problems
     */
    public static List<Step> of(
            Question question,
            Reading<ClusterAccess> access,
            Map<String, Told> members,
            Set<String> own,
            int port,
            Instant now) {
        Diagnosis diagnosis = new Diagnosis(question, access, members, own, port, now);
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

    private <T> Reading<T> read(Told member, Probe<T> probe) {
        return member.source().then(probe::read);
    }

    /** A step's observations on all members: problems, unknowns and everything else. */
    private static final class Findings {
        final List<String> wrong = new ArrayList<>();
        final List<String> unknown = new ArrayList<>();
        final List<String> right = new ArrayList<>();

        Step step(String name, String fine, String... next) {
            List<String> evidence = Stream.of(wrong, unknown, right)
                    .flatMap(List::stream)
                    .map(line -> Clean.line(line, 300))
                    .toList();
            if (!wrong.isEmpty()) {
                return new Step(name, State.WRONG, Clean.line(wrong.get(0), 300), evidence, List.of(next));
            }
            return unknown.isEmpty()
                    ? new Step(name, State.RIGHT, fine, evidence, List.of())
                    : new Step(name, State.UNKNOWN, Clean.line(unknown.get(0), 300), evidence, List.of(next));
        }
    }

    private Step api() {
        Findings findings = new Findings();
        members.forEach((node, told) -> {
            switch (read(told, ApiEndpoint.probe(port))) {
                case Reading.Unknown<ApiEndpoint>(var why) -> findings.unknown.add(node + ": " + why);
                case Reading.Known<ApiEndpoint>(var api) -> {
                    if (api.listeners().isEmpty()) {
                        findings.wrong.add("%s: nothing is listening on port %d".formatted(node, port));
                    } else if (api.chain().isEmpty()) {
                        findings.wrong.add("%s: port %d accepts connections, but the TLS handshake failed%s"
                                .formatted(node, port, api.complaint().isEmpty() ? "" : ": " + api.complaint()));
                    } else if (api.status().isEmpty()) {
                        findings.wrong.add(
                                "%s: TLS works on port %d, but there was no HTTP response".formatted(node, port));
                    } else if (!api.status().get().startsWith("200")) {
                        findings.wrong.add("%s: the request for the realm list returned %s instead of 200"
                                .formatted(node, api.status().get()));
                    } else {
                        findings.right.add("%s: the unauthenticated request for the realm list returned %s"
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
        members.forEach((node, told) -> {
            switch (read(told, Services.PROBE)) {
                case Reading.Unknown<Services>(var why) -> findings.unknown.add(node + ": " + why);
                case Reading.Known<Services>(var services) ->
                    services.states()
                            .forEach((unit, state) -> (state.equals("active") ? findings.right : findings.wrong)
                                    .add("%s: %s is %s".formatted(node, unit, state)));
            }
        });
        return findings.step(
                "services",
                "pveproxy, pvedaemon and pve-cluster are running",
                "systemctl status pveproxy pvedaemon pve-cluster");
    }

    private Optional<ClusterAccess> known() {
        return access instanceof Reading.Known<ClusterAccess>(var known) ? Optional.of(known) : Optional.empty();
    }

    private Step unread(String name) {
        String why = access instanceof Reading.Unknown<ClusterAccess>(var reason) ? reason : "";
        return new Step(name, State.UNKNOWN, Clean.line(why, 300), List.of(), List.of());
    }

    private String quoted() {
        return Shell.quote(question.token().id());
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
        Principal token = question.token();
        Findings findings = new Findings();
        List<String> next = new ArrayList<>();
        Optional<User> user = config.user(token.owner());
        Optional<Token> record = config.token(token.id());
        long seconds = now.getEpochSecond();
        if (user.isEmpty()) {
            findings.wrong.add("user %s does not exist".formatted(token.owner()));
            next.add("pveum user list");
        } else if (!user.get().enabled()) {
            findings.wrong.add("user %s is disabled, so all of its tokens are rejected".formatted(token.owner()));
            next.add("pveum user modify %s --enable 1".formatted(Shell.quote(token.owner())));
        } else if (user.get().isExpired(seconds)) {
            findings.wrong.add("user %s expired on %s, so all of its tokens are rejected"
                    .formatted(token.owner(), day(user.get().expires())));
            next.add("pveum user modify %s --expire 0".formatted(Shell.quote(token.owner())));
        }
        if (user.isPresent() && record.isEmpty()) {
            List<String> others =
                    config.tokensOf(token.owner()).stream().map(Token::name).toList();
            findings.wrong.add("%s has no token named %s; existing tokens: %s"
                    .formatted(
                            token.owner(), token.tokenName(), others.isEmpty() ? "none" : String.join(", ", others)));
            next.add("holdfast token create " + quoted());
        }
        record.filter(one -> one.isExpired(seconds)).ifPresent(one -> {
            findings.wrong.add("the token expired on %s%s"
                    .formatted(
                            day(one.expires()),
                            one.expires() < 1_200_000_000L
                                    ? ": it was never valid, because a duration was entered instead of a timestamp"
                                    : ""));
            next.add("holdfast token rotate " + quoted());
        });
        record.ifPresent(one -> {
            findings.right.add("user.cfg line %d: privilege separation %s, expires %s"
                    .formatted(
                            one.line(),
                            one.separated() ? "on" : "off",
                            one.expires() == 0 ? "never" : day(one.expires())));
            switch (files.secrets()) {
                case Reading.Unknown<java.util.SortedSet<String>>(var why) ->
                    findings.unknown.add("cannot determine whether the token has a secret: " + why);
                case Reading.Known<java.util.SortedSet<String>>(var ids) -> {
                    if (!ids.contains(token.id())) {
                        findings.wrong.add("token.cfg has no secret for the token, so it cannot authenticate");
                        next.add("holdfast token rotate " + quoted());
                    }
                }
            }
        });
        if (!known().get().others().isEmpty()) {
            findings.wrong.add("the access files on %s differ from those on %s"
                    .formatted(
                            String.join(", ", known().get().others().keySet()),
                            String.join(", ", known().get().consistentMembers())));
            next.add("holdfast quorum");
        }
        return findings.step(
                "token", "the token exists and has not expired, and its user is enabled", next.toArray(String[]::new));
    }

    /** Whether the token's record has no known problem. */
    private boolean recordIsRight() {
        return record().state() != State.WRONG;
    }

    private Step authentication() {
        if (record().state() == State.WRONG
                && members.values().stream().allMatch(told -> told.called().isEmpty())) {
            return new Step(
                    "authentication",
                    State.SKIPPED,
                    "fix the token first: it cannot authenticate until then",
                    List.of(),
                    List.of());
        }
        Findings findings = new Findings();
        List<Trace.Call> letIn = new ArrayList<>();
        List<String> unread = new ArrayList<>();
        boolean called = false;
        boolean refused = false;
        int wrongSecrets = 0;
        for (Map.Entry<String, Told> member : members.entrySet()) {
            String node = member.getKey();
            Told told = member.getValue();
            if (told.called().isPresent()) {
                called = true;
                switch (told.called().get()) {
                    case Reading.Unknown<ApiCall.Status>(var why) -> findings.unknown.add(node + ": " + why);
                    case Reading.Known<ApiCall.Status>(var status) -> {
                        refused |= status.code() == 401;
                        (status.code() == 200 || status.code() == 403 ? findings.right : findings.wrong)
                                .add("%s: a request with the given secret returned %s".formatted(node, status));
                    }
                }
            }
            switch (read(told, Trace.probe(question.token()))) {
                case Reading.Known<Trace>(var trace) -> letIn.addAll(trace.calls());
                case Reading.Unknown<Trace>(var why) -> unread.add("%s: %s".formatted(node, why));
            }
            if (read(told, AuthenticationLog.PROBE) instanceof Reading.Known<AuthenticationLog>(var log)) {
                wrongSecrets += log.wrongSecrets();
                if (log.expired().contains(question.token().tokenName())) {
                    // The log omits the user, so do not blame a valid token for another one with the same name.
                    (recordIsRight() ? findings.right : findings.wrong)
                            .add("%s: the journal shows that an expired token named '%s' was rejected (user not logged)"
                                    .formatted(node, question.token().tokenName()));
                }
            }
        }
        // After a real request, unreadable logs do not affect the result.
        (called ? findings.right : findings.unknown).addAll(unread);
        letIn.sort(java.util.Comparator.comparing(Trace.Call::at));
        if (!letIn.isEmpty()) {
            Trace.Call last = letIn.get(letIn.size() - 1);
            findings.right.add(
                    "the access log has %s with the token, the last at %s from %s, so the secret was valid then"
                            .formatted(Plural.count(letIn.size(), "request"), last.at(), last.address()));
        } else if (!called) {
            findings.unknown.add(
                    "the token is not in the access log: it was either not used or always rejected (rejected requests are logged without a name)");
        }
        if (wrongSecrets > 0) {
            String line = "%s with a wrong secret in the last day; the log does not identify the token"
                    .formatted(Plural.count(wrongSecrets, "rejected request"));
            (letIn.isEmpty() && !called ? findings.unknown : findings.right).add(line);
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
                                : recordIsRight()
                                        ? "the secret does not match; get a new one: holdfast token rotate " + quoted()
                                        : "fix the previous step first: the token is rejected regardless of its secret");
    }

    private Step authorization() {
        Findings findings = new Findings();
        Map<String, Integer> refused = new TreeMap<>();
        int count = 0;
        for (Told told : members.values()) {
            if (read(told, Trace.probe(question.token())) instanceof Reading.Known<Trace>(var trace)) {
                for (Trace.Call call : trace.calls()) {
                    if (call.status() == 403 && !Rotation.isOwn(call.address(), own)) {
                        count++;
                        refused.merge(call.request().replaceAll("\\?.*", ""), 1, Integer::sum);
                    }
                }
            }
        }
        refused.entrySet().stream()
                .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
                .limit(5)
                .forEach(entry -> findings.right.add(
                        "%s denied with 403: %s".formatted(Plural.count(entry.getValue(), "request"), entry.getKey())));
        if (question.privilege().isPresent() && question.path().isPresent()) {
            if (known().isEmpty()) {
                return unread("authorization");
            }
            Answer answer = Answer.of(
                    new Permissions(known().get().files().config()),
                    question.token(),
                    question.privilege().get(),
                    question.path().get(),
                    now.getEpochSecond());
            (answer.allowed() ? findings.right : findings.wrong).add(0, answer.because());
            answer.reasons().forEach(findings.right::add);
            return findings.step(
                    "authorization",
                    answer.because(),
                    "holdfast access matrix --subject %s".formatted(quoted()),
                    "pveum user token permissions %s %s"
                            .formatted(
                                    Shell.quote(question.token().owner()),
                                    Shell.quote(question.token().tokenName())));
        }
        if (count > 0) {
            findings.wrong.add("the secret is valid, but the token lacks a permission: %s denied with 403"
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
                "the access log has no 403 for the token; use --privilege and --path to test a permission",
                List.of(),
                List.of());
    }

    private Step path() {
        Optional<String> path = question.path();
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
            findings.wrong.add("guest %s does not exist in this cluster".formatted(text.substring(5)));
        } else if (text.startsWith("/storage/")
                && files.storages() instanceof Reading.Known<java.util.SortedSet<String>>(var storages)
                && !storages.contains(text.substring(9))) {
            findings.wrong.add("storage %s does not exist in this cluster".formatted(text.substring(9)));
        } else if (text.startsWith("/pool/") && !files.config().pools().containsKey(text.substring(6))) {
            findings.wrong.add("pool %s does not exist in this cluster".formatted(text.substring(6)));
        } else if (text.startsWith("/access/realms")) {
            findings.wrong.add("the path for realms is /access/realm, not /access/realms");
        }
        return findings.step("path", "%s exists".formatted(text), "pvesh get /cluster/resources");
    }

    private Step separation() {
        Optional<Token> token = known().flatMap(
                        access -> access.files().config().token(question.token().id()));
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
                .filter(grant -> grant.subject().equals(question.token()))
                .toList();
        if (own.isEmpty()) {
            findings.wrong.add("the token has privilege separation but no ACL entries, so it has no permissions");
            next.add("pveum acl modify PATH --tokens %s --roles ROLE".formatted(quoted()));
        }
        for (Grant grant : own) {
            Set<String> lost = new TreeSet<>(
                    config.role(grant.role()).map(UserConfig.Role::privileges).orElseGet(TreeSet::new));
            lost.removeAll(
                    permissions.at(question.token(), grant.path()).privileges().keySet());
            if (lost.isEmpty()) {
                findings.right.add("%s (user.cfg line %d) is fully effective".formatted(grant.words(), grant.line()));
            } else {
                findings.wrong.add("%s (user.cfg line %d) does not grant %s, which user %s lacks on that path"
                        .formatted(
                                grant.words(),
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
        members.forEach((node, told) -> {
            switch (read(told, new Probe.Clock())) {
                case Reading.Unknown<ClockOffset>(var why) -> findings.unknown.add(node + ": " + why);
                case Reading.Known<ClockOffset>(var offset) ->
                    (Math.abs(offset.millis()) > CLOCK_MILLIS ? findings.wrong : findings.right)
                            .add("%s: the clock differs from this machine's by %.1f s"
                                    .formatted(node, offset.millis() / 1000));
            }
        });
        return findings.step("clock", "the nodes' clocks match this machine's", "holdfast scan --checks 'time.*'");
    }

    private Step certificate() {
        Findings findings = new Findings();
        members.forEach((node, told) -> {
            if (read(told, ApiEndpoint.probe(port)) instanceof Reading.Known<ApiEndpoint>(var api)
                    && !api.chain().isEmpty()) {
                Certificates.Certificate leaf = api.chain().get(0);
                long days = leaf.daysLeft(now);
                (days < 0 ? findings.wrong : findings.right)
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
        return findings.step(
                "certificate", "the served certificates are valid", "holdfast scan --checks 'certificate.*'");
    }
}
