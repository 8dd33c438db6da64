package holdfast.checks.sshd;

import holdfast.base.text.Cidr;
import holdfast.base.text.Shell;
import holdfast.model.policy.LoginExceptions;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares the password logins that sshd accepts with those that the policy lists.
 *
 * @param groups the groups of each listed user that has an account on the node
 */
record PasswordSources(Sshd sshd, LoginExceptions exceptions, Map<String, List<String>> groups) {

    static Probe<PasswordSources> probe(Policy policy) {
        LoginExceptions exceptions = policy.loginExceptions();
        List<String> users = exceptions.passwordUsers();
        Probe<Map<String, List<String>>> groups = users.isEmpty() ? Probe.constant(Map.of()) : groupsProbe(users);
        return Probe.both(Sshd.probe(policy), groups, (sshd, found) -> new PasswordSources(sshd, exceptions, found));
    }

    private static Probe<Map<String, List<String>>> groupsProbe(List<String> users) {
        String script = users.stream()
                .map(user -> "section %s id -Gn -- %s\n".formatted(Shell.quote("user " + user), Shell.quote(user)))
                .collect(Collectors.joining("", Sections.SHELL, Sections.LAST));
        return Probe.command(
                "sshd.password-users",
                script,
                Duration.ofSeconds(10),
                output -> groups(Sections.parse(output.stdout()).finished(), users));
    }

    private static Map<String, List<String>> groups(Sections sections, List<String> users) {
        Map<String, List<String>> groups = new HashMap<>();
        for (String user : users) {
            String name = "user " + user;
            boolean isMissing = sections.section(name)
                    .filter(section -> section.text().contains("no such user"))
                    .isPresent();
            if (!isMissing) {
                groups.put(user, List.of(sections.required(name).strip().split(" ")));
            }
        }
        return groups;
    }

    /** Root can use a password only with PermitRootLogin yes, which sshd.root-login covers. */
    static boolean acceptsPassword(Sshd.Caller caller) {
        return caller.allowsPassword()
                && (!caller.user().equals("root")
                        || caller.setting("permitrootlogin").equals("yes"));
    }

    boolean hasAccount(String user) {
        return groups.containsKey(user);
    }

    boolean isListed(Sshd.Caller caller) {
        return caller.isFrom(exceptions.passwordFrom(caller.user()));
    }

    boolean isTooOpen(Sshd.Caller caller) {
        return acceptsPassword(caller) && !isListed(caller) && !sshd.written().excludesByGroup(caller);
    }

    private Stream<Sshd.Caller> atListedBoundaries() {
        return exceptions.passwordUsers().stream()
                .flatMap(user -> sshd.atBoundaries(user, exceptions.passwordFrom(user), Sshd.Kind.LISTED));
    }

    List<Sshd.Caller> tooOpen() {
        List<Sshd.Caller> queried =
                sshd.callers().stream().filter(this::isTooOpen).toList();
        return queried.isEmpty() ? atListedBoundaries().filter(this::isTooOpen).toList() : queried;
    }

    /** Returns the listed logins that sshd blocks. */
    List<Sshd.Caller> blocked() {
        return Sshd.blockedEverywhere(
                Stream.concat(atListedBoundaries(), sshd.callers().stream())
                        .filter(this::isListed)
                        .toList(),
                caller -> !caller.allowsPassword() || !restrictions(caller).isEmpty());
    }

    /** One policy can list a user that only some nodes have. */
    List<Restriction> restrictions(Sshd.Caller caller) {
        List<String> own = groups.get(caller.user());
        return own == null ? List.of() : Restriction.ofPasswordLogin(caller, own);
    }

    /** Returns the policy's entries, reduced to these connections. */
    List<LoginExceptions.Password> entriesOf(List<Sshd.Caller> callers) {
        return exceptions.passwordUsers().stream()
                .map(user -> entryOf(user, callers))
                .filter(entry -> !entry.from().isEmpty())
                .toList();
    }

    private LoginExceptions.Password entryOf(String user, List<Sshd.Caller> callers) {
        List<Sshd.Caller> ofUser =
                callers.stream().filter(caller -> caller.user().equals(user)).toList();
        return new LoginExceptions.Password(user, Sshd.sourcesOf(ofUser, exceptions.passwordFrom(user)));
    }

    List<Cidr> sources() {
        return exceptions.passwords().stream()
                .flatMap(entry -> entry.from().stream())
                .distinct()
                .toList();
    }
}
