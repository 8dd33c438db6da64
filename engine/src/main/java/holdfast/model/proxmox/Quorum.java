package holdfast.model.proxmox;

import holdfast.remote.probe.ExpectedLines;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * corosync's vote count as one member sees it ({@code corosync-quorumtool -s}).
 *
 * @param quorate whether this member's partition has quorum
 * @param ringId changes with each membership change; shared within a partition
 * @param expected the expected votes: as configured, or lowered by {@code pvecm expected}
 * @param highestExpected never decreases automatically
 * @param total the votes in this partition, including the QDevice's
 * @param needed the votes required for quorum
 * @param flags such as {@code Quorate}, {@code 2Node}, {@code Qdevice}
 * @param members the partition's members
 */
public record Quorum(
        boolean quorate,
        String ringId,
        int expected,
        int highestExpected,
        int total,
        int needed,
        List<String> flags,
        List<Voter> members) {

    /** A line of the membership table; id 0 is the QDevice. */
    public record Voter(int id, int votes, Optional<String> device, String name, boolean local) {}

    /** Exit status 1 means that corosync is not running or its IPC failed. It is never treated as "not quorate". */
    private static final Probe<Quorum> STATUS = Probe.any(
                    "cluster.quorum",
                    "if ! " + Membership.IS_PROXMOX
                            + "; then echo 'this is not a Proxmox VE node, so its corosync is ignored' >&2; exit 127; fi\nif ! command -v corosync-quorumtool >/dev/null; then echo 'corosync-quorumtool is not installed' >&2; exit 127; fi\ncorosync-quorumtool -s",
                    Duration.ofSeconds(6),
                    Quorum::read)
            .withSources("Quorum: `corosync-quorumtool -s`");

    private static final Pattern FIELD = Pattern.compile("^([A-Z][A-Za-z ]+):\\s*(.*)$");
    private static final Pattern VOTER = Pattern.compile(
            "^\\s*(0x[0-9a-fA-F]{1,8}|\\d{1,9})\\s+(\\d{1,6})(?:\\s+(NR|(?:A|NA),(?:V|NV),(?:MW|NMW)))?\\s+(\\S.*)$");

    private static final String LINES = String.join(
            "|",
            "(?:Quorum|Votequorum|Membership) information|-+",
            "(?:Date|Node ID|Ring ID):.*|Quorum provider: +corosync_votequorum|Quorate: +(?:Yes|No)",
            "(?:Nodes|Expected votes|Highest expected|Total votes|Quorum): +\\d+(?: Activity blocked)?",
            "Flags:(?: +(?:2Node|Quorate|WaitForAll|LastManStanding|AutoTieBreaker|AllowDownscale|Qdevice))*",
            "Nodeid +Votes +(?:Qdevice +)?Name",
            VOTER.pattern());

    public static final Probe<Quorum> PROBE = ExpectedLines.of(STATUS, "cluster.quorum", LINES);

    public Quorum {
        flags = List.copyOf(flags);
        members = List.copyOf(members);
    }

    /** Returns how many more votes can be lost; negative without quorum. */
    public int margin() {
        return total - needed;
    }

    /** Returns the QDevice's votes that this member counts. */
    public int deviceVotes() {
        return members.stream()
                .filter(row -> row.id() == 0)
                .mapToInt(Voter::votes)
                .sum();
    }

    /** Whether one of two members has quorum on its own ({@code two_node}). */
    public boolean twoNode() {
        return flags.contains("2Node");
    }

    /** Whether the other voters alone have too few votes, and no tie breaker could help them. */
    public boolean needsLocalVote() {
        return members.size() > 1
                && !flags.contains("AutoTieBreaker")
                && members.stream().anyMatch(voter -> voter.local() && total - voter.votes() < needed);
    }

    /** Whether a QDevice is registered. The flag remains after {@code pvecm qdevice remove} until corosync restarts. */
    public boolean device() {
        return flags.contains("Qdevice");
    }

    /**
     * Whether the count is missing because corosync is not running. The tool connects to cmap first, which fails only
     * then.
     */
    public static boolean stopped(Reading<Quorum> count) {
        return count instanceof Reading.Unknown<Quorum>(var why) && why.contains("Cannot initialize CMAP service");
    }

    static Reading<Quorum> read(Output output) {
        // 0: quorate, 2: not quorate, anything else: an error (corosync, tools/corosync-quorumtool.c).
        if (output.exit() != 0 && output.exit() != 2) {
            return Reading.unknown("corosync is not responding: %s", output.errorMessage());
        }
        Quorum quorum = parse(output.stdout());
        if (quorum.quorate() != (output.exit() == 0)) {
            return Reading.unknown(
                    "corosync-quorumtool reported Quorate: %s but exited with status %d",
                    quorum.quorate() ? "Yes" : "No", output.exit());
        }
        return Reading.known(quorum);
    }

    /**
     * Parses the status.
     *
     * @throws IllegalArgumentException if a field is missing, as in truncated output
     */
    static Quorum parse(String text) {
        Fields fields = new Fields(new java.util.HashMap<>());
        List<Voter> voters = new ArrayList<>();
        boolean table = false;
        for (String line : text.split("\n", -1)) {
            if (line.strip().startsWith("Nodeid")) {
                table = true;
            } else if (table) {
                Matcher voter = VOTER.matcher(line);
                if (voter.matches()) {
                    voters.add(voter(voter));
                }
            } else {
                Matcher field = FIELD.matcher(line);
                if (field.matches()) {
                    fields.values().put(field.group(1), field.group(2).strip());
                }
            }
        }
        // The table ends the output, so check that it is complete.
        long rows = voters.stream().filter(voter -> voter.id() != 0).count();
        String flags = fields.text("Flags");
        // If only this member's QDevice client is down, the row remains with no votes, but the flag is cleared.
        boolean device = !flags.contains("Qdevice") || voters.stream().anyMatch(voter -> voter.id() == 0);
        if (rows == 0 || rows != fields.number("Nodes") || !device || !text.endsWith("\n")) {
            throw new IllegalArgumentException("the corosync membership table is incomplete");
        }
        if (rows > CorosyncConf.MEMBER_LIMIT
                || voters.stream().map(Voter::id).distinct().count() != voters.size()) {
            throw new IllegalArgumentException("the corosync membership table has too many or duplicate members");
        }
        return new Quorum(
                fields.text("Quorate").equals("Yes"),
                fields.text("Ring ID"),
                fields.number("Expected votes"),
                fields.number("Highest expected"),
                fields.number("Total votes"),
                fields.number("Quorum"),
                flags.isEmpty() ? List.of() : List.of(flags.split("\\s+")),
                voters);
    }

    private static Voter voter(Matcher row) {
        String name = row.group(4).strip();
        boolean local = name.endsWith("(local)");
        return new Voter(
                Integer.decode(row.group(1)),
                Integer.parseInt(row.group(2)),
                Optional.ofNullable(row.group(3)),
                // Do not match the preceding blanks: that would take quadratic time on a malicious line.
                name.replaceFirst("\\((local|votes \\d{1,9})\\)$", "").stripTrailing(),
                local);
    }

    private record Fields(java.util.Map<String, String> values) {
        String text(String name) {
            String value = values.get(name);
            if (value == null) {
                throw new IllegalArgumentException("'" + name + "' is missing");
            }
            return value;
        }

        int number(String name) {
            Matcher digits = Pattern.compile("^(\\d{1,9})\\b").matcher(text(name));
            if (!digits.find()) {
                throw new IllegalArgumentException("'" + name + "' is not a number");
            }
            return Integer.parseInt(digits.group(1));
        }
    }
}
