package holdfast.checks.host;

import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The accounts that a fix has set up.
 *
 * @param created those with the comment that a fix gives a new account
 * @param withRule those that have a sudo rule from a fix
 */
public record ManagedAccounts(Set<String> created, Set<String> withRule) {

    static final ManagedAccounts NONE = new ManagedAccounts(Set.of(), Set.of());

    public static final Probe<ManagedAccounts> PROBE = Probe.command(
            "host.managed-accounts",
            Perl.command(PerlScript.beside(ManagedAccounts.class, "managed-accounts.pl")),
            Duration.ofSeconds(5),
            output -> new ManagedAccounts(names(output.stdout(), "created"), names(output.stdout(), "rules")));

    boolean contains(String name) {
        return created.contains(name) || withRule.contains(name);
    }

    private static Set<String> names(String output, String section) {
        return Sections.parse(output).required(section).lines().collect(Collectors.toSet());
    }
}
