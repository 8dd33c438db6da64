package holdfast.operation.maintenance;

import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.List;

/**
 * A member to which a newer one refuses to migrate guests. A guest gets an identity when it arrives on the newer member,
 * and the older one would drop that (pve-guest-common, GuestIdentity.pm).
 *
 * @param source the newer member, by its name in the cluster
 * @param member the older one
 * @param version its version of pve-manager
 * @param required the version that it needs
 */
public record OlderMember(String source, String member, String version, String required) {

    /** The first version that refuses older members. It is needed to plan an upgrade, when no member has it yet. */
    public static final String FIRST_REFUSING = "9.2.33";

    public static final Probe<List<OlderMember>> PROBE = Probe.command(
            "maintenance.older-members",
            Perl.command(PerlScript.beside(OlderMember.class, "older-members.pl")),
            Duration.ofSeconds(20),
            output -> Sections.parse(output.stdout()).finished().rows("older", OlderMember.class));

    /** Explains the refusal, for a message about the older member. */
    public String reason() {
        return "%s migrates guests only to Proxmox VE %s or later, and this node has %s"
                .formatted(source, required, version);
    }
}
