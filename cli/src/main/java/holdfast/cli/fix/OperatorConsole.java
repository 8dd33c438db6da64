package holdfast.cli.fix;

import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.Text;
import holdfast.cli.console.UsageError;
import holdfast.cli.operation.Confirmation;
import holdfast.cli.operation.FleetContext;
import holdfast.model.accounts.AccessPath;
import holdfast.operation.fix.apply.OperatorVerifier;
import holdfast.operation.fix.apply.OperatorVerifier.Request;
import holdfast.operation.fix.guard.OutsideLogins;
import holdfast.operation.operator.AcceptedLogin;
import holdfast.operation.operator.LocalRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Asks the operator for a new login from their own computer, if holdfast runs on a node.
 *
 * @param window how long the node waits for that login
 */
record OperatorConsole(FleetContext fleet, OutsideLogins outside, Confirmation confirmation, Duration window)
        implements OperatorVerifier.Listener {

    /** Returns the lines for the summary of the plan. */
    List<PlanLine> summary() {
        if (!outside.needTest()) {
            return List.of();
        }
        LocalRun run = outside.run().orElseThrow();
        String start = "holdfast runs on %s, so its own login does not show that you can log in. "
                .formatted(Clean.line(run.machine(), TextSize.NAME));
        if (outside.logins().isEmpty()) {
            return List.of(new PlanLine(
                    "warning",
                    start + "No SSH login of an administrator from outside the cluster is known to remain."));
        }
        String logins = "Afterward, log in %s. ".formatted(describe(outside.logins()));
        String test = confirmation.isGiven() || outside.isConsoleOnly()
                ? "No login from outside the cluster is tested, so try yours before you close this session."
                : "After a change of SSH or the firewall, holdfast asks you for that login, and rolls back unless it arrives within %s. That time is added to the rollback timer."
                        .formatted(time(window));
        return List.of(new PlanLine("login", start + logins + test));
    }

    /** Call this after the plan was accepted, because it can prompt. */
    OperatorVerifier verifier() {
        if (!confirmation.needsPrompt()) {
            return new OperatorVerifier(outside, Optional.empty());
        }
        return new OperatorVerifier(outside, Optional.of(new OperatorVerifier.Dialog(window, account(), this)));
    }

    /** A login to another account could come from a tool. */
    private Optional<String> account() {
        List<String> accounts = outside.accountsToChooseFrom();
        if (accounts.isEmpty()) {
            return Optional.empty();
        }
        String names = String.join(", ", accounts);
        return Optional.of(new Prompts(fleet.screen(), /* enabled= */ true)
                .value("Your own account for the test login (%s)".formatted(names), "", answer -> {
                    if (!accounts.contains(answer)) {
                        throw new UsageError("type one of these names: " + names);
                    }
                    return answer;
                }));
    }

    @Override
    public void requested(Request request) {
        List<String> lines = new ArrayList<>(List.of(""));
        if (request.isForFirewall()) {
            lines.add("The firewall has changed.");
        }
        lines.addAll(wrapped("Keep this session open. On your own computer, log in to %s again within %s:"
                .formatted(request.node(), time(request.window()))));
        lines.addAll(List.of("", "  " + command(request), ""));
        lines.addAll(wrapped(
                "If you reach the node by another name or port, use those. holdfast continues when it sees a login %s%s. Otherwise it rolls the change back; Ctrl-C does that at once."
                        .formatted(
                                describe(request.logins()),
                                request.source()
                                        .map(source -> " from " + source.shortest())
                                        .orElse(""))));
        fleet.notices().progress().interrupt(lines);
    }

    @Override
    public void ignored(AcceptedLogin login, boolean hasCredential) {
        String why = hasCredential
                ? "because of its address; connect directly from your own computer, without a tunnel or a member as the jump host"
                : "because it is not the requested login";
        fleet.notices()
                .progress()
                .interrupt(wrapped("note: the login %s does not count, %s".formatted(login.describe(), why)));
    }

    /** A multiplexed connection would reuse the old login, and verify nothing. */
    static String command(Request request) {
        AccessPath login = preferred(request.logins()).getFirst();
        List<String> words = new ArrayList<>(List.of("ssh", "-o", "ControlPath=none"));
        if (request.logins().stream().allMatch(path -> path.method().equals(AccessPath.PASSWORD))) {
            words.addAll(List.of("-o", "PubkeyAuthentication=no"));
        }
        if (request.port() != 22) {
            words.addAll(List.of("-p", Integer.toString(request.port())));
        }
        words.add(Shell.word(Clean.line(login.user()) + "@" + request.address().shortest()));
        return String.join(" ", words);
    }

    /** Personal accounts come first. */
    private static List<AccessPath> preferred(List<AccessPath> logins) {
        return logins.stream()
                .sorted(Comparator.comparing(login -> login.user().equals("root")))
                .toList();
    }

    private static String describe(List<AccessPath> logins) {
        List<String> phrases = preferred(logins).stream()
                .map(login -> "as " + Clean.line(login.user(), TextSize.NAME) + AcceptedLogin.credential(login))
                .toList();
        return String.join(" or ", phrases.subList(0, Math.min(3, phrases.size()))) + Plural.more(phrases.size(), 3);
    }

    private static String time(Duration window) {
        return window.toSecondsPart() == 0
                ? Plural.count(window.toMinutes(), "minute")
                : Plural.count(window.toSeconds(), "second");
    }

    private List<String> wrapped(String text) {
        return Text.wrap(text, fleet.screen().columns());
    }
}
