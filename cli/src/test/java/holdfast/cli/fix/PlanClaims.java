package holdfast.cli.fix;

import holdfast.base.text.Cidr;
import holdfast.cli.fix.TrafficMatrix.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the plan of the firewall fix as an operator does: what it says will end, and what it advises.
 *
 * @param plan the output of {@code fix}, without wrapped lines
 */
record PlanClaims(String plan) {

    private static final Pattern ACCESS =
            Pattern.compile("(.+?)(?: on \\S+?)?(?: at (.+?))?: ((?:closed|only from|no longer from|may end).*)");
    private static final Pattern COMMAND = Pattern.compile("• run this on \\S+, and [^:]+:\\s+(.+)");
    private static final Pattern RULE =
            Pattern.compile("pvesh create \\S+ --type in --action ACCEPT --enable 1(?: --macro (\\w+))?(.*)");

    /** Returns the paths whose outcome contradicts the plan. */
    List<String> faults(List<Path> before, List<Path> after) {
        List<String> faults = new ArrayList<>();
        for (Path path : before) {
            if (!after.contains(path) && !names(path, false) && !isBehindGuestFirewall(path)) {
                faults.add("ended without being named: " + path);
            } else if (after.contains(path) && names(path, true)) {
                faults.add("continues although the plan ends it: " + path);
            }
        }
        return faults;
    }

    /** Guest 102 allows only incoming TCP. */
    private boolean isBehindGuestFirewall(Path path) {
        return path.to().endsWith("102")
                && !path.protocol().equals("tcp")
                && Pattern.compile("(?m)^  ends .*own firewall.*: guest 102\\b")
                        .matcher(plan)
                        .find();
    }

    private boolean names(Path path, boolean surely) {
        String service = switch (path.protocol()) {
            case "ping" -> "ping";
            case "ip" -> "IP protocol " + path.port();
            default -> path.protocol() + " " + path.port();
        };
        return path.endsAtNode()
                && plan.lines()
                        .filter(line -> line.startsWith("  ends "))
                        .flatMap(line -> Stream.of(line.replaceFirst("  ends +(standard services on \\S+ )?", "")
                                .split("; ")))
                        .map(ACCESS::matcher)
                        .filter(Matcher::matches)
                        .anyMatch(line -> Pattern.compile("(^|, )" + service + "\\b")
                                        .matcher(line.group(1))
                                        .find()
                                && (line.group(2) == null || lists(line.group(2), path.to()))
                                && (!line.group(3).startsWith("may") || !surely)
                                && includes(line.group(3), path.source()));
    }

    private static boolean includes(String who, String source) {
        Matcher kept = Pattern.compile(
                        "(?:only from|may end, except for) (.+?)(?:, but not from (.+?))?(?:, and not over IPv6)?")
                .matcher(who);
        if (kept.matches()) {
            return !lists(kept.group(1), source) || (kept.group(2) != null && lists(kept.group(2), source));
        }
        return who.matches("closed|may end") || lists(who.replaceFirst("no longer from |may end for ", ""), source);
    }

    private static boolean lists(String networks, String address) {
        return Stream.of(networks.replace("IPv4 hosts", "0.0.0.0/0")
                        .replace("IPv6 hosts", "::/0")
                        .split(", "))
                .anyMatch(network -> Cidr.parse(network)
                        .orElseThrow()
                        .covers(Cidr.parse(address).orElseThrow()));
    }

    /** Returns the rules that the fix adds. */
    List<String> newRules() {
        return Pattern.compile("new rule: (.*)")
                .matcher(plan)
                .results()
                .map(note -> note.group(1))
                .toList();
    }

    /** Returns the shell commands that follow the advice of a refusal. The lab's pvesh cannot add a rule. */
    List<String> advice() {
        return Stream.concat(
                        COMMAND.matcher(plan).results().map(step -> step.group(1)),
                        RULE.matcher(plan)
                                .results()
                                .map(step ->
                                        "old=$(sed 1d %1$s 2>/dev/null); printf '[RULES]\\n%%s\\n%%s\\n' '%2$s' \"$old\" >%1$s"
                                                .formatted(
                                                        "/etc/pve/local/host.fw",
                                                        (step.group(1) == null
                                                                        ? "IN ACCEPT"
                                                                        : "IN " + step.group(1) + "(ACCEPT)")
                                                                + step.group(2)
                                                                        .replace("--iface", "-i")
                                                                        .replace("--proto", "-p")
                                                                        .replace("--", "-"))))
                // With -v, the finding has the same advice as the plan.
                .distinct()
                .toList();
    }
}
