package holdfast.acceptance.repair;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.acceptance.Holdfast;
import holdfast.cli.Invocation;
import java.util.List;
import java.util.stream.Collectors;

/** Follows the lines {@code next:} of {@code holdfast quorum}, with what a row has supplied to its operator. */
public record QuorumFollower(Holdfast holdfast, AdviceFollower operator) {

    private static final String NEXT = " ".repeat(13) + "next: ";

    /** Requires a NO-GO, and a GO after its steps. Returns the NO-GO on one line. */
    public String reachesGo() {
        Invocation refusal = holdfast.runOffline("quorum");
        assertThat(refusal.code()).as(refusal.out() + refusal.err()).isEqualTo(1);

        operator.follow(PrintedStep.parse(asBullets(refusal.out()), List.of()));

        Invocation again = holdfast.runOffline("quorum", "--all-present", "--wait=90s");
        assertThat(again.code()).as(again.out() + again.err()).isZero();
        return refusal.out().replaceAll("\\s+", " ");
    }

    /** Lays the steps out as a scan does, and empties all other lines. */
    private static String asBullets(String console) {
        return console.lines().map(QuorumFollower::asBullet).collect(Collectors.joining("\n"));
    }

    private static String asBullet(String line) {
        if (line.startsWith(NEXT)) {
            return "    * " + line.substring(NEXT.length());
        }
        return line.startsWith(" ".repeat(NEXT.length())) ? "      " + line.substring(NEXT.length()) : "";
    }
}
