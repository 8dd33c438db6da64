package holdfast.cli.access;

import holdfast.base.text.Plural;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.Terminal;
import holdfast.model.access.AccessImpact;
import holdfast.model.access.Principal;
import holdfast.model.access.Privileges;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Shows who gains and who loses what. */
public final class ImpactView {

    private static final int MAX_NAMES = 20;

    private final Terminal terminal;

    public ImpactView(Terminal terminal) {
        this.terminal = terminal;
    }

    /** Prints the affected accounts, indented by two spaces, and their changes. */
    public void print(AccessImpact impact) {
        if (impact.isEmpty()) {
            wrapped("  ", "no user or token gains or loses a privilege");
        }
        SafeText gains = SafeText.format("    %s  ", terminal.paint("gains", "32"));
        SafeText loses = SafeText.format("    %s  ", terminal.paint("loses", "31"));
        for (AccessImpact.Affected some : impact.affected()) {
            AccessImpact.Effect effect = some.effect();
            wrapped(
                    "  ",
                    Plural.list(
                            some.subjects().stream().map(Principal::toString).toList(), MAX_NAMES));
            if (effect.activeBefore() != effect.activeAfter()) {
                wrapped(effect.activeAfter() ? gains : loses, "API access");
            }
            print(gains, effect.gains());
            print(loses, effect.losses());
        }
    }

    /** The members of a large pool would otherwise have a line each. */
    private void print(CharSequence head, List<AccessImpact.Scope> scopes) {
        scopes.stream()
                .collect(Collectors.groupingBy(
                        scope -> List.of(scope.below(), scope.except(), scope.privileges()),
                        LinkedHashMap::new,
                        Collectors.toList()))
                .values()
                .forEach(same -> wrapped(head, describe(same)));
    }

    private static String describe(List<AccessImpact.Scope> same) {
        AccessImpact.Scope scope = same.getFirst();
        return "on %s%s%s: %s"
                .formatted(
                        Plural.list(same.stream().map(AccessImpact.Scope::path).toList(), MAX_NAMES),
                        scope.below() ? "" : " only",
                        scope.except().isEmpty() ? "" : " (except %s)".formatted(Plural.list(scope.except(), 5)),
                        privileges(scope.privileges()));
    }

    /** Names a built-in role instead of its privileges, if there are many. */
    private static String privileges(Set<String> privileges) {
        List<String> roles = Stream.of(Privileges.PVE_9, Privileges.PVE_8)
                .flatMap(release -> release.builtInRoles().entrySet().stream())
                .filter(role -> privileges.size() > 4 && role.getValue().equals(privileges))
                .map(Map.Entry::getKey)
                .toList();
        return roles.isEmpty() ? String.join(", ", privileges) : "the privileges of " + roles.getFirst();
    }

    private void wrapped(CharSequence head, String text) {
        terminal.out().wrapped(head, text);
    }
}
