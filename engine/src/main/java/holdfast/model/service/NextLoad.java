package holdfast.model.service;

import holdfast.base.text.Reasons;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.LoadAction;
import holdfast.remote.remedy.Service;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the next reload or restart of a running service brings.
 *
 * @param changed the files that have changed since it loaded them; a directory ends with a slash
 */
public record NextLoad(List<String> changed, List<LoadFault> faults) {

    /** The service has loaded its files, or is not running. */
    public static final NextLoad NOTHING = new NextLoad(List.of(), List.of());

    private static final Pattern FILE = Pattern.compile("/etc/[\\w./@+-]*\\w");

    /**
     * The clients that must keep their access, besides the cluster members.
     *
     * @param login this machine's login
     * @param hostKey the fingerprint of the host key that this machine has verified; empty to accept any
     */
    public record Clients(Policy policy, LoginUsed login, Optional<String> hostKey) {}

    /** Evaluates the value of {@link ServiceProbe#of}. */
    public static Reading<NextLoad> of(Service service, Sections output, Clients clients) {
        try {
            return switch (output.required("state")) {
                case "stopped", "loaded" -> Reading.known(NOTHING);
                case "examined" -> Reading.known(examined(service, output, clients));
                default -> Reading.unknown("the state of %s was not recognized", service.label());
            };
        } catch (RuntimeException | StackOverflowError e) {
            return Reading.unknown("the output was not recognized: %s", Reasons.ofParser(e));
        }
    }

    /** Returns the fault if the service rejects its files. */
    public static Optional<LoadFault> rejection(Service service, Sections output) {
        return output.section("rejected").map(_ -> rejection(service, output.required("rejected"), changed(output)));
    }

    private static List<String> changed(Sections output) {
        return output.required("changed").lines().distinct().toList();
    }

    private static NextLoad examined(Service service, Sections output, Clients clients) {
        List<String> changed = changed(output);
        Optional<LoadFault> rejection = rejection(service, output);
        if (rejection.isPresent()) {
            return new NextLoad(changed, List.of(rejection.get()));
        }
        List<LoadFault> faults = switch (service) {
            case SSHD -> new SshdLoad(output, changed, clients).faults();
            case PVEPROXY -> new ProxyLoad(output, changed, clients).faults();
            case CHRONY, FAIL2BAN, RSYSLOG -> List.of();
        };
        return new NextLoad(changed, faults);
    }

    private static LoadFault rejection(Service service, String error, List<String> changed) {
        Matcher named = FILE.matcher(error);
        List<String> suspects = changed.isEmpty() ? service.paths() : changed;
        boolean namesSuspect = named.find() && (changed.isEmpty() || changed.contains(named.group()));
        return new LoadFault(
                service,
                LoadFault.Kind.REJECTED,
                service.label(),
                error,
                namesSuspect ? List.of(named.group()) : suspects,
                LoadAction.RELOAD);
    }
}
