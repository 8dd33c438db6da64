package holdfast.checks.cluster;

import static holdfast.audit.check.Verdict.fail;

import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.model.proxmox.CorosyncConf;
import holdfast.model.proxmox.Quorum;
import holdfast.model.quorum.ClusterState;
import holdfast.model.quorum.ClusterState.RespondingMember;
import holdfast.model.quorum.DeviceAdvice;
import holdfast.model.quorum.VoteAdvice;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The fault of {@link ClusterVotes} in which members count fewer votes than are configured.
 *
 * @param incomplete those members
 * @param example the one whose count the message shows
 * @param withoutDevice the members that do not count the QDevice's votes
 */
record MissingVotes(
        ClusterState cluster,
        List<RespondingMember> incomplete,
        RespondingMember example,
        List<RespondingMember> withoutDevice) {

    private static final String REMOVE_MEMBER =
            "if the member is permanently gone, remove it from another member while the cluster is quorate: pvecm delnode NAME";

    static Optional<MissingVotes> find(ClusterState cluster) {
        List<RespondingMember> incomplete = cluster.incomplete();
        if (incomplete.isEmpty()) {
            return Optional.empty();
        }
        RespondingMember example = cluster.referenceMember()
                .filter(member -> MemberProbes.nodes(incomplete).contains(member.node()))
                .orElse(incomplete.getFirst());
        List<RespondingMember> withoutDevice = cluster.responding().stream()
                .filter(RespondingMember::lacksDevice)
                .toList();
        return Optional.of(new MissingVotes(cluster, incomplete, example, withoutDevice));
    }

    Verdict failure() {
        List<String> deviceStates = withoutDevice.stream()
                .map(member -> member.node() + "/" + deviceState(member).orElse(""))
                .toList();
        return MemberProbes.withViews(fail("%s: %s", describeCount(), causes()), cluster)
                .comparedOn("configured-votes", example.wantedVotes())
                .comparedOn("missing-member", example.absent())
                .comparedOn("no-qdevice-vote", deviceStates)
                .expected("%d votes".formatted(example.wantedVotes()))
                .actual(Plural.count(example.count().total(), "vote"))
                .remedy(remedy());
    }

    private String describeCount() {
        String votes = "%d of %d votes".formatted(example.count().total(), example.wantedVotes());
        if (incomplete.size() == cluster.responding().size()) {
            return "only %s are present".formatted(votes);
        }
        String verb = Plural.of(incomplete.size(), "counts", "count");
        return "%s %s only %s as present".formatted(MemberProbes.names(incomplete), verb, votes);
    }

    private String causes() {
        List<String> causes = new ArrayList<>();
        List<String> absent = example.absent();
        if (!absent.isEmpty()) {
            causes.add("%s %s missing".formatted(String.join(", ", absent), Plural.of(absent.size(), "is", "are")));
        }
        if (!withoutDevice.isEmpty()) {
            causes.add(describeDevice());
        }
        return causes.isEmpty()
                ? "all members are online, but have fewer votes than configured"
                : String.join("; ", causes);
    }

    private String describeDevice() {
        String votes = example.conf()
                .flatMap(CorosyncConf::device)
                .filter(device -> device.votes() > 1)
                .map(device -> device.votes() + " votes are")
                .orElse("vote is");
        String members =
                withoutDevice.stream().map(MissingVotes::withDeviceState).collect(Collectors.joining(", "));
        return "the QDevice's %s not counted on %s".formatted(votes, members);
    }

    private Remedy remedy() {
        int missing = example.wantedVotes() - example.count().total();
        return MemberProbes.refused(
                "%d of the votes must be restored: %s".formatted(missing, causes()),
                advice().toArray(CharSequence[]::new));
    }

    private List<CharSequence> advice() {
        List<CharSequence> advice = new ArrayList<>(VoteAdvice.ofRespondingAbsent(cluster));
        String silent = String.join(", ", VoteAdvice.silentAbsent(cluster));
        if (!silent.isEmpty()) {
            advice.add(
                    "start or repair the missing member, then check its status on %s: systemctl status corosync pve-cluster; corosync-cfgtool -s"
                            .formatted(silent));
            advice.add(Advice.holdfast(
                    "if it is running as a standalone node, see the steps for a member that has left",
                    "scan --checks cluster.inventory"));
            advice.addAll(cluster.isQuorate() ? List.of(REMOVE_MEMBER) : List.of());
        }
        if (!cluster.isQuorate()) {
            advice.addAll(VoteAdvice.removalWithoutQuorum(cluster));
        }
        if (!withoutDevice.isEmpty()) {
            advice.addAll(new DeviceAdvice(cluster).repair(withoutDevice));
        }
        if (advice.isEmpty()) {
            advice.add("on %s, compare the votes of each member with corosync.conf: corosync-quorumtool -s"
                    .formatted(example.node()));
            example.configured()
                    .ifPresent(votes -> advice.add("if only the expected votes differ, on %s: pvecm expected %d"
                            .formatted(example.node(), votes)));
        }
        return advice;
    }

    private static String withDeviceState(RespondingMember member) {
        return member.node()
                + deviceState(member)
                        .map(state -> " (%s)".formatted(explain(state)))
                        .orElse("");
    }

    private static String explain(String deviceState) {
        return switch (deviceState) {
            case "NR" -> "client not registered";
            case "NA" -> "client not alive";
            default -> "client has no vote";
        };
    }

    /** Returns the state that votequorum reports for the member's QDevice client, such as {@code NR}. */
    private static Optional<String> deviceState(RespondingMember member) {
        return member.count().members().stream()
                .filter(Quorum.Voter::local)
                .flatMap(row -> row.device().stream())
                .map(flags -> flags.split(",", 2)[0])
                .findFirst();
    }
}
