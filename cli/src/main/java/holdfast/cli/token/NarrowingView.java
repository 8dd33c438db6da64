package holdfast.cli.token;

import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.base.yaml.YamlWriter;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.Terminal;
import holdfast.model.access.AccessImpact;
import holdfast.model.access.Principal;
import holdfast.model.access.UserConfig.Grant;
import holdfast.model.access.UserConfig.Token;
import holdfast.operation.token.CallNeeds;
import holdfast.operation.token.CallsMade;
import holdfast.operation.token.DestructivePrivileges;
import holdfast.operation.token.Narrowing;
import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Console output of {@code token narrow}. */
final class NarrowingView {

    private final Terminal screen;

    NarrowingView(Terminal screen) {
        this.screen = screen;
    }

    /** Prints what the proposal rests on. */
    void calls(Principal token, Instant since, CallsMade calls, Collection<String> notes, List<CallNeeds> needs) {
        long total = calls.counts().values().stream().mapToLong(Long::longValue).sum();
        wrapped(
                "",
                "%s: %s (%d distinct) since %s, on %s: %s"
                        .formatted(
                                token.id(),
                                Plural.count(total, "call"),
                                needs.size(),
                                since.truncatedTo(ChronoUnit.SECONDS),
                                Plural.count(calls.days().size(), "day"),
                                Plural.list(
                                        calls.days().stream()
                                                .map(LocalDate::toString)
                                                .toList(),
                                        31)));
        notes.forEach(note -> wrapped("  ", note));
        if (calls.rejected() > 0) {
            wrapped("  ", "not counted: " + Plural.count(calls.rejected(), "rejected call"));
        }
        for (boolean determined : List.of(true, false)) {
            List<CallNeeds> some = needs.stream()
                    .filter(call -> call.isDetermined() == determined)
                    .toList();
            if (!some.isEmpty()) {
                heading(determined ? "Determined calls" : "Undetermined calls");
            }
            for (CallNeeds call : some) {
                print("%7d  %s".formatted(calls.counts().get(call.call()), call.call()));
                wrapped(" ".repeat(11), describe(call));
            }
        }
    }

    private static String describe(CallNeeds call) {
        List<String> parts = new ArrayList<>();
        call.privileges()
                .forEach((path, privileges) ->
                        parts.add("needs %s on %s".formatted(String.join(", ", privileges), path)));
        if (!call.kept().isEmpty()) {
            parts.add("keeps the current privileges on " + String.join(", ", call.kept()));
        }
        Map<String, List<String>> limited = new LinkedHashMap<>();
        call.limited()
                .forEach(some -> limited.computeIfAbsent(some.path(), _ -> new ArrayList<>())
                        .add(some.anyOf().isEmpty() ? "the audit privileges" : String.join(" or else ", some.anyOf())));
        limited.forEach(
                (path, privileges) -> parts.add("keeps %s on %s".formatted(String.join(", ", privileges), path)));
        return parts.isEmpty()
                ? "needs no privilege"
                : String.join("; ", parts) + (call.isDetermined() ? "" : ": " + String.join("; ", call.reasons()));
    }

    void proposal(Token token, Narrowing narrowing, AccessImpact impact) {
        if (impact.isEmpty()) {
            heading("Nothing can be removed: these calls need or keep all of the token's privileges.");
            remaining(narrowing);
            alternative(narrowing);
            return;
        }
        heading("Proposal (nothing was changed)");
        if (!token.separated()) {
            print("  - all permissions of " + token.user());
            print("  + privilege separation");
        }
        narrowing
                .newRoles()
                .forEach((name, privileges) ->
                        wrapped("  + ", "role %s: %s".formatted(name, String.join(", ", privileges))));
        narrowing.removed().forEach(grant -> print("  - " + grant.description()));
        narrowing.added().forEach(grant -> print("  + " + grant.description()));
        remaining(narrowing);
        heading("For the access list, in place of the token's ACL entries"
                + (token.separated() ? "" : " (also enable its privilege separation there)"));
        if (!narrowing.newRoles().isEmpty()) {
            print("  roles:");
        }
        narrowing
                .newRoles()
                .forEach((name, privileges) -> print("    - { name: %s, privileges: %s }"
                        .formatted(YamlWriter.line(name), YamlWriter.line(List.copyOf(privileges)))));
        print(narrowing.entries().isEmpty() ? "  acl: []" : "  acl:");
        for (Grant grant : narrowing.entries()) {
            print("    - { path: %s, subject: %s, role: %s%s }"
                    .formatted(
                            YamlWriter.line(grant.path()),
                            YamlWriter.line(token.id()),
                            YamlWriter.line(grant.role()),
                            grant.propagate() ? "" : ", propagate: false"));
        }
        heading("To apply it, run on a member");
        narrowing.commands().forEach(command -> print("  " + Shell.visible(command)));
        alternative(narrowing);
    }

    /** Prints the commands for a token without the destructive privileges that its calls only may need. */
    private void alternative(Narrowing narrowing) {
        Narrowing harmless = narrowing.withoutDestructive();
        if (harmless.destructive().equals(narrowing.destructive())) {
            return;
        }
        heading("To remove the destructive privileges too, at the risk of denied calls, run this instead");
        harmless.commands().forEach(command -> print("  " + Shell.visible(command)));
        wrapped(
                "",
                "Test the client afterward. Without them, a storage's content omits backups and disks, and a change that needs one of them is denied.");
        if (!narrowing.destructiveReads().isEmpty()) {
            wrapped("  ! ", "these calls will be denied: " + Plural.list(narrowing.destructiveReads(), 10));
        }
        destructive(harmless);
    }

    private void destructive(Narrowing narrowing) {
        for (DestructivePrivileges.Kept kept : narrowing.destructive()) {
            wrapped(
                    "  ! ",
                    "the token keeps %s on %s, which permits %s"
                            .formatted(kept.privilege(), Plural.list(kept.paths(), 5), kept.permits()));
        }
    }

    private void remaining(Narrowing narrowing) {
        destructive(narrowing);
        if (narrowing.losesSnippets()) {
            wrapped("  ! ", "if the client uses snippets, also give it Datastore.Allocate on their storage");
        }
        List<String> privileges = narrowing.administrative();
        if (!privileges.isEmpty()) {
            wrapped(
                    "  ! ",
                    "the token is still an administrator, because it keeps %s on /"
                            .formatted(String.join(", ", privileges)));
        }
    }

    private void heading(String text) {
        screen.out().blankLine();
        screen.out().line(screen.paint(text, "1"));
    }

    private void print(String text) {
        screen.out().line(SafeText.uncut(text));
    }

    private void wrapped(String head, String text) {
        screen.out().wrapped(head, text);
    }
}
