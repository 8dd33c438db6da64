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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Determines from where each user can log in, with sshd's present settings and with those after a fix.
 *
 * <p>The networks in sshd's files and in the fix divide all addresses into ranges that have the same settings. For
 * example, root can now log in with a key from any address, and the fix allows that only from 10.0.0.0/24. There are
 * then two ranges: that network, and all other addresses. The rule for root's key has both ranges before the fix, and
 * only the first afterward. A range for which sshd was not queried is marked as doubtful.
 */
final class LoginRules {

    /** This text is compared with a saved plan, so its limit must not change. */
    private static final int SAVED_PLAN_HOST_LENGTH = 80;

    private static final String ROOT = "permitrootlogin";

    /** Represents every user that no Match block names. */
    private static final String NOBODY = "nobody";

    private final Sshd sshd;
    private final Layer changed;
    private final UnaryOperator<Sshd.Caller> fixed;
    private final Map<Cidr, SourceAddresses> ranges;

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
        List<Cidr> networks = new ArrayList<>(listed);
        Stream.concat(sshd.written().matches().stream(), sshd.written().lines().stream())
                .flatMap(line -> Stream.of(line.value().split("[\\s,!@=]+")))
                .forEach(word -> network(word).ifPresent(networks::add));
        sshd.callers().forEach(caller -> caller.source().ifPresent(networks::add));
        this.ranges = SourceAddresses.partition(networks);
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
        List<AccessRule> rules = rules(users);
        if (hasBlockForSeveralUsers()) {
            rules = withDoubtForOtherUsers(rules);
        }
        AccessEffect effect =
                new AccessEffect(rules, SourceAddresses.of(members), sshd.keys().forPlan(), /* isItemized= */ false);
        // A block for a host name has no addresses.
        for (Sshd.Caller caller : sshd.callers()) {
            if (caller.source().isEmpty() && losesLogin(caller)) {
                effect = effect.with(lossForHostName(caller));
            }
        }
        return steps.describing(effect);
    }

    private List<AccessRule> rules(List<String> users) {
        List<AccessRule> rules = new ArrayList<>();
        rules.add(rule(Layer.ROOT_LOGIN, "root", AccessPath.KEY, LoginRules::admitsRootKey));
        rules.add(rule(Layer.ROOT_LOGIN, "root", AccessPath.PASSWORD, LoginRules::admitsRootPassword));
        Set<String> allUsers = new LinkedHashSet<>(List.of("root"));
        allUsers.addAll(users);
        sshd.callers().forEach(caller -> allUsers.add(caller.user()));
        for (String user : allUsers) {
            rules.add(rule(Layer.PASSWORDS, user, AccessPath.PASSWORD, this::admitsPassword));
        }
        return rules;
    }

    /** Whether a Match block names a group, or users by a pattern. */
    private boolean hasBlockForSeveralUsers() {
        return sshd.written().matches().stream()
                .anyMatch(line -> line.value().matches("(?i).*\\b(group\\b|user\\W+\\S*[*?]).*"));
    }

    /** Only some members of a group are queried, so any other user may have the login that they lose. */
    private static List<AccessRule> withDoubtForOtherUsers(List<AccessRule> rules) {
        SourceAddresses lost = rules.stream()
                .filter(rule -> !rule.path().user().equals("root"))
                .map(AccessRule::lost)
                .reduce(SourceAddresses.NONE, SourceAddresses::or);
        return rules.stream()
                .map(rule -> rule.path().user().equals(AccessPath.OTHERS) ? withDoubt(rule, lost) : rule)
                .toList();
    }

    private static AccessRule withDoubt(AccessRule rule, SourceAddresses lost) {
        SourceAddresses doubtful = rule.doubtful().or(lost.minus(rule.before()));
        return new AccessRule(rule.layer(), rule.path(), rule.before(), rule.after(), doubtful);
    }

    private AccessEffect lossForHostName(Sshd.Caller caller) {
        String kind = changed == Layer.ROOT_LOGIN ? "root" : "password";
        String host = Clean.line(caller.address().replaceFirst(".*@", ""), SAVED_PLAN_HOST_LENGTH);
        return AccessEffect.granting("SSH %s logins from hosts such as %s".formatted(kind, host))
                .reversed();
    }

    private static boolean admitsRootKey(Sshd.Caller caller) {
        return caller.isRootAllowed()
                && caller.acceptsKeys()
                && !caller.hasOnlyMethodNone()
                && !caller.setting(ROOT).equals("no");
    }

    private static boolean admitsRootPassword(Sshd.Caller caller) {
        return caller.isRootAllowed() && caller.setting(ROOT).equals("yes");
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
        for (Map.Entry<Cidr, SourceAddresses> range : ranges.entrySet()) {
            List<Sshd.Caller> callers = sshd.from(user, range.getKey(), Sshd.Kind.OUTSIDE);
            boolean admitsBefore = callers.stream().anyMatch(admits);
            boolean admitsAfter = callers.stream().map(fixed).anyMatch(admits);
            if (callers.isEmpty()) {
                // Unknown settings must hide neither a loss nor a grant.
                admitsAfter = layer != changed || admits.test(fixed.apply(assumedCaller(user, range.getKey())));
                admitsBefore = layer != changed || !admitsAfter;
                doubtful = doubtful.or(range.getValue());
            }
            before = admitsBefore ? before.or(range.getValue()) : before;
            after = admitsAfter ? after.or(range.getValue()) : after;
        }
        AccessPath login = AccessPath.login(user.equals(NOBODY) ? AccessPath.OTHERS : user, method);
        return new AccessRule(layer, login, before, after, doubtful);
    }

    /** Returns a connection for which sshd was not queried, with the settings of one for which it was. */
    private Sshd.Caller assumedCaller(String user, Cidr address) {
        Sshd.Caller queried = sshd.callers().getLast();
        return new Sshd.Caller(user, address.text(), "", Sshd.Kind.OUTSIDE, queried.settings(), queried.rootGroups());
    }
}
