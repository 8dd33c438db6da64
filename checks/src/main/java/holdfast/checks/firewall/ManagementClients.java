package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Change.Precondition.Identity;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Names the clients that lose SSH and the API, which is the purpose of the firewall fixes. */
final class ManagementClients {

    private static final String SCRIPT = ScriptFile.beside(ManagementClients.class, "management-clients.pl");

    private ManagementClients() {}

    /**
     * Returns the query.
     *
     * @param reach the firewall after the fix, apart from the additions to the IP set 'management'
     */
    static Change.Precondition ending(RequiredAccess callers, ReachModel reach) throws Refusal {
        List<Cidr> required = callers.sshClients();
        String[] kept = Stream.concat(callers.environment().sshPorts().stream(), Stream.of(8006, 3128))
                .map(port -> Stream.concat(required.stream(), reach.allowedSources(port))
                        .distinct()
                        .map(Cidr::shortest)
                        .collect(Collectors.joining(" ", port + " ", "")))
                .toArray(String[]::new);
        return Change.Precondition.ends(
                        "SSH and API access to %s for recent clients that the policy does not list (tcp 8006 in firewall.private_services keeps the API)"
                                .formatted(Clean.line(callers.membership().nodeName(), 64)),
                        Perl.command(SCRIPT, kept))
                .identifiedBy(Identity.FIRST_WORD);
    }
}
