package holdfast.audit.query;

import holdfast.model.access.AccessFiles;
import holdfast.model.proxmox.Membership;
import holdfast.model.quorum.MemberState;
import holdfast.model.quorum.QuorumAssessment;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A member on which {@code /etc/pve} can be changed now. One without quorum may also have outdated files. */
public record WritableMember(AccessFiles files, Membership membership) {

    /** What {@link #of} reads. */
    public static List<ProbeCommand> commands() {
        return Stream.concat(AccessFiles.PROBE.commands(), MemberState.PROBE.commands())
                .distinct()
                .toList();
    }

    /** Returns the member, or why it is not writable. */
    public static Reading<WritableMember> of(Source source) {
        return AccessFiles.PROBE
                .read(source)
                .then(files -> MemberState.PROBE.read(source).then(state -> {
                    Optional<String> blocked = state.pmxcfsFault()
                            .or(() -> state.clustered() ? QuorumAssessment.againstWriting(state) : Optional.empty());
                    return blocked.<Reading<WritableMember>>map(Reading.Unknown::new)
                            .orElseGet(() -> Reading.known(new WritableMember(files, state.membership())));
                }));
    }
}
