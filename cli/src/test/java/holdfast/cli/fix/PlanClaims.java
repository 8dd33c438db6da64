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
            Pattern.compile("(?m)^  ends +access to (.+?) on \\S+?(?: at (.+?))?( may end)?: (.+)$");
    private static final Pattern COMMAND = Pattern.compile("• run this on \\S+, and [^:]+:\\s+(.+)");
    private static final Pattern RULE = Pattern.compile("• add this at the top of \\[RULES] in (\\S+):\\s+(.+)");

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
                && Pattern.compile("(?m)^  ends .*own firewall.*: guest 102$")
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
                && ACCESS.matcher(plan)
                        .results()
                        .anyMatch(line -> Pattern.compile("(^|, )" + service + "\\b")
                                        .matcher(line.group(1))
                                        .find()
                                && (line.group(2) == null || lists(line.group(2), path.to()))
                                && (line.group(3) == null || !surely)
                                && Stream.of(line.group(4).split("; ")).anyMatch(who -> includes(who, path.source())));
    }

    private static boolean includes(String who, String source) {
        Matcher every = Pattern.compile("every (remote |IPv[46] )?host(?: except (.*))?")
                .matcher(who);
        if (!every.matches()) {
            return lists(who, source);
        }
        return !(source.contains(":") ? "IPv4 " : "IPv6 ").equals(every.group(1))
                && (every.group(2) == null || !lists(every.group(2), source));
    }

    private static boolean lists(String networks, String address) {
        return Stream.of(networks.split(", "))
                .anyMatch(network -> Cidr.parse(network)
                        .orElseThrow()
                        .covers(Cidr.parse(address).orElseThrow()));
    }

    /** Returns the rules that the fix adds. */
    List<String> newRules() {
        return Pattern.compile("new rules: (.*)")
                .matcher(plan)
                .results()
                .flatMap(note -> Stream.of(note.group(1).split(", ")))
                .toList();
    }

    /** Returns the shell commands that follow the advice of a refusal to the letter. */
    List<String> advice() {
        return Stream.concat(
                        COMMAND.matcher(plan).results().map(step -> step.group(1)),
                        RULE.matcher(plan)
                                .results()
                                .map(step ->
                                        "old=$(sed 1d %1$s 2>/dev/null); printf '[RULES]\\n%%s\\n%%s\\n' '%2$s' \"$old\" >%1$s"
                                                .formatted(step.group(1), step.group(2))))
                .toList();
    }
}
