package holdfast.checks.sshd;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.model.accounts.AccessEffect;
import holdfast.model.accounts.AccessPath;
import holdfast.model.accounts.AccessRule;
import holdfast.model.accounts.AccessRule.Layer;
import holdfast.model.accounts.SourceAddresses;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Determines from where each user can log in, with sshd's present settings and with those after a fix. */
final class LoginRules {
    private static final String ROOT = "permitrootlogin";

    /** Represents every user that no Match block names. */
    private static final String NOBODY = "nobody";

    private final Sshd sshd;
    private final Layer changed;
    private final UnaryOperator<Sshd.Caller> fixed;
    private final Map<Cidr, SourceAddresses> parts;

    /**
     * Prepares the comparison.
     *
     * @param listed the networks that the fix writes
     * @param fixed returns a connection with its settings after the fix
     */
    LoginRules(Sshd sshd, Layer changed, List<Cidr> listed, UnaryOperator<Sshd.Caller> fixed) {
        this.sshd = sshd;
        this.changed = changed;
        this.fixed = fixed;
        Stream<Cidr> written = Stream.concat(sshd.written().matches().stream(), sshd.written().lines().stream())
                .flatMap(line -> Stream.of(line.value().split("[\\s,!@=]+")))
                .flatMap(word -> network(word).stream());
        this.parts = SourceAddresses.partition(
                Stream.of(listed.stream(), written, sshd.callers().stream().flatMap(caller -> caller.source().stream()))
                        .flatMap(part -> part)
                        .toList());
    }

    /** Also reads a pattern such as {@code 10.5.*}. */
    private static Optional<Cidr> network(String word) {
        if (!word.matches("(\\d{1,3}\\.){1,3}\\*(\\.\\*){0,2}")) {
            return Cidr.parse(word);
        }
        String start = word.replace(".*", "");
        int octets = start.split("\\.", -1).length;
        return Cidr.parse(start + ".0".repeat(4 - octets) + "/" + 8 * octets);
    }

    /** Adds the comparison for root and these users to a fix. */
    Remedy.Steps addTo(Remedy.Steps steps, List<String> users, List<Cidr> members) {
        List<AccessRule> rules = new ArrayList<>();
        rules.add(rule(
                Layer.ROOT_LOGIN,
                "root",
                AccessPath.KEY,
                caller -> caller.isRootAllowed()
                        && caller.acceptsKeys()
                        && !caller.hasOnlyMethodNone()
                        && !caller.setting(ROOT).equals("no")));
        rules.add(rule(
                Layer.ROOT_LOGIN,
                "root",
                AccessPath.PASSWORD,
                caller -> caller.isRootAllowed() && caller.setting(ROOT).equals("yes")));
        Stream.of(Stream.of("root"), users.stream(), sshd.callers().stream().map(Sshd.Caller::user))
                .flatMap(part -> part)
                .distinct()
                .forEach(user -> rules.add(rule(Layer.PASSWORDS, user, AccessPath.PASSWORD, this::admitsPassword)));
        // Only some members of a group are queried, so any other user may have the login that they lose.
        if (sshd.written().matches().stream()
                .anyMatch(line -> line.value().matches("(?i).*\\b(group\\b|user\\W+\\S*[*?]).*"))) {
            SourceAddresses lost = rules.stream()
                    .filter(rule -> !rule.path().user().equals("root"))
                    .map(AccessRule::lost)
                    .reduce(SourceAddresses.NONE, SourceAddresses::or);
            rules.replaceAll(rule -> rule.path().user().equals(AccessPath.OTHERS)
                    ? new AccessRule(
                            rule.layer(),
                            rule.path(),
                            rule.before(),
                            rule.after(),
                            rule.doubtful().or(lost.minus(rule.before())))
                    : rule);
        }
        AccessEffect change =
                new AccessEffect(rules, SourceAddresses.of(members), sshd.keys().forPlan(), false);
        // A block for a host name has no addresses.
        for (Sshd.Caller caller : sshd.callers()) {
            if (caller.source().isEmpty() && losesLogin(caller)) {
                change = change.with(AccessEffect.granting("SSH %slogins from hosts such as %s"
                                .formatted(
                                        changed == Layer.ROOT_LOGIN ? "root " : "password ",
                                        Clean.line(caller.address().replaceFirst(".*@", ""), 80)))
                        .reversed());
            }
        }
        return steps.describing(change);
    }

    private boolean losesLogin(Sshd.Caller caller) {
        Sshd.Caller after = fixed.apply(caller);
        return caller.user().equals("root")
                ? after.rootLogin().compareTo(caller.rootLogin()) < 0
                : admitsPassword(caller) && !admitsPassword(after);
    }

    private boolean admitsPassword(Sshd.Caller caller) {
        return caller.allowsPassword() && !sshd.written().excludesByGroup(caller);
    }

    private AccessRule rule(Layer layer, String user, String method, Predicate<Sshd.Caller> admits) {
        SourceAddresses before = SourceAddresses.NONE;
        SourceAddresses after = SourceAddresses.NONE;
        SourceAddresses doubtful = SourceAddresses.NONE;
        for (Map.Entry<Cidr, SourceAddresses> part : parts.entrySet()) {
            List<Sshd.Caller> callers = sshd.from(user, part.getKey(), Sshd.Kind.OUTSIDE);
            boolean now = callers.stream().anyMatch(admits);
            boolean then = callers.stream().map(fixed).anyMatch(admits);
            if (callers.isEmpty()) {
                // Unknown settings must hide neither a loss nor a grant.
                Sshd.Caller like = sshd.callers().getLast();
                then = layer != changed
                        || admits.test(fixed.apply(new Sshd.Caller(
                                user,
                                part.getKey().text(),
                                "",
                                Sshd.Kind.OUTSIDE,
                                like.settings(),
                                like.rootGroups())));
                now = layer != changed || !then;
                doubtful = doubtful.or(part.getValue());
            }
            before = now ? before.or(part.getValue()) : before;
            after = then ? after.or(part.getValue()) : after;
        }
        return new AccessRule(
                layer,
                AccessPath.login(user.equals(NOBODY) ? AccessPath.OTHERS : user, method),
                before,
                after,
                doubtful);
    }
}
