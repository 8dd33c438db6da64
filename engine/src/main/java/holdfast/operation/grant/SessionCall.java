package holdfast.operation.grant;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.inventory.Assignment;
import holdfast.model.access.Principal;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.ApiEndpoint;
import holdfast.model.proxmox.PmxcfsMount;
import holdfast.operation.token.ApiCall;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.ScriptFile;
import java.time.Duration;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * API requests in a session of a user, made on the node itself. The node issues the ticket, so no password is needed.
 *
 * @param user as returned by {@link holdfast.model.access.UserConfig#nativeForm}
 */
record SessionCall(Assignment node, Principal user) {

    private static final String SCRIPT =
            PmxcfsMount.FUNCTIONS + ScriptFile.beside(SessionCall.class, "session-call.sh");

    GrantVerification returns(int status, String path, String claim) {
        return request(status, path, "", List.of(), claim);
    }

    /** Proxmox VE itself must report these privileges for the session. */
    GrantVerification has(Collection<String> privileges, String aclPath, String claim) {
        return request(200, "/access/permissions?path=" + aclPath, "", privileges, claim);
    }

    GrantVerification rejectsInvalidTicket() {
        return request(
                401, "/version", "%3A0", List.of(), "the API still rejects an invalid login ticket with status 401");
    }

    private GrantVerification request(
            int expected, String path, String suffix, Collection<String> privileges, String claim) {
        int port = node.policy().get(PolicyKeys.PVEPROXY_PORT);
        String script = ApiEndpoint.address(port)
                + "port=%d user=%s path=%s suffix=%s\n"
                        .formatted(
                                port,
                                HexFormat.of().formatHex(user.id().getBytes(ISO_8859_1)),
                                Shell.quote(path),
                                Shell.quote(suffix))
                + SCRIPT;
        return new GrantVerification(
                node, claim, Probe.any("access.call-" + expected, script, Duration.ofSeconds(40), output -> {
                    Optional<ApiCall.Status> status = ApiCall.status(output.stdout());
                    if (status.isEmpty() || status.get().code() >= 500) {
                        return Reading.unknown(
                                "the API did not respond: %s",
                                status.map(Object::toString).orElseGet(output::errorMessage));
                    }
                    List<String> missing = privileges.stream()
                            .filter(privilege -> !output.stdout().contains('"' + privilege + '"'))
                            .toList();
                    return Reading.known(
                            status.get().code() != expected
                                    ? Optional.of("the status is " + status.get())
                                    : Optional.of("the user lacks " + Plural.list(missing, 5))
                                            .filter(text -> !missing.isEmpty()));
                }));
    }
}
