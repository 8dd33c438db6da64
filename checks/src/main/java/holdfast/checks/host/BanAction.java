package holdfast.checks.host;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.remote.probe.FieldSyntax;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * One action of a fail2ban jail, as {@code ban-actions.pl} prints it: a row with these five fields.
 *
 * @param problem empty, or why it cannot block: {@code missing PROGRAM}, {@code chain NAME}, {@code inactive FIREWALL}, or
 *     {@code failed} if a ban has failed since the jail started
 * @param ports the ports and port ranges that it blocks
 */
record BanAction(
        @FieldSyntax("\\S+") String jail,
        @FieldSyntax("\\S+") String name,
        Kind kind,

        @FieldSyntax("|failed|(?:missing|chain|inactive) \\S+")
        String problem,

        @FieldSyntax("[\\w: -]*") List<String> ports) {

    /** How an action bans. */
    enum Kind {
        /** With rules in the kernel's packet filter. */
        FILTER,
        /** With a route, or with TCP wrappers. */
        OTHER,
        /** Not at all on this node: it sends mail, or reports the address. */
        REPORT,
        UNKNOWN
    }

    private static final Pattern RANGE = Pattern.compile("(\\d{1,5})(?:[:-](\\d{1,5}))?");

    BanAction {
        name = Clean.line(name, TextSize.NAME);
        problem = Clean.line(problem, TextSize.NAME);
    }

    /** Whether nothing is known that keeps it from blocking. */
    boolean mayBlock() {
        return kind != Kind.REPORT && problem.isEmpty();
    }

    boolean covers(int port) {
        return ports.stream().anyMatch(range -> covers(range, port));
    }

    static boolean covers(String ports, int port) {
        Matcher range = RANGE.matcher(ports);
        return range.matches()
                && Integer.parseInt(range.group(1)) <= port
                && port <= Integer.parseInt(range.group(range.group(2) == null ? 1 : 2));
    }

    boolean hasFailed() {
        return problem.equals("failed");
    }

    Optional<String> missingProgram() {
        return problem.startsWith("missing ") ? Optional.of(subject()) : Optional.empty();
    }

    private String subject() {
        return problem.substring(problem.indexOf(' ') + 1);
    }

    /** Says why it does not block. */
    String describe() {
        String reason = switch (problem.split(" ", 2)[0]) {
            case "missing" -> "needs the program %s, which is missing".formatted(subject());
            case "chain" -> "uses the chain %s, which connections to the node's ports do not pass".formatted(subject());
            case "inactive" -> "needs %s, which is not active".formatted(subject());
            case "failed" -> "has failed to ban an address since the jail started";
            default -> "blocks nothing on this node";
        };
        return "the action %s %s".formatted(name, reason);
    }

    /** Says why none of a jail's actions blocks. Mail beside a broken action is not worth mentioning. */
    static String describe(List<BanAction> actions) {
        List<BanAction> broken =
                actions.stream().filter(action -> action.kind != Kind.REPORT).toList();
        List<BanAction> shown = broken.isEmpty() ? actions : broken;
        return shown.isEmpty()
                ? "it has no action"
                : shown.stream().map(BanAction::describe).distinct().collect(Collectors.joining(", and "));
    }
}
