package holdfast.model.service;

import holdfast.model.policy.Policy;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Service;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Examines what a service would load from its present files. */
public final class ServiceProbe {

    private static final Duration LIMIT = Duration.ofSeconds(40);
    private static final PerlScript SSHD_SCRIPT = script("sshd.pl");
    private static final PerlScript PROXY_SCRIPT = script("pveproxy.pl");
    private static final String PROXY_TRIAL = script("pveproxy-trial.pl").text();

    private ServiceProbe() {}

    private static PerlScript script(String name) {
        return PerlScript.beside(ServiceProbe.class, name);
    }

    /** Returns the probe of a scan, whose value is the input of {@link NextLoad#of}. */
    public static Probe<Sections> of(Service service, Policy policy) {
        return Probe.any(
                        "service." + service.label(),
                        command(service, policy, LoadScope.CHANGED),
                        LIMIT,
                        ServiceProbe::parse)
                .withSources(sources(service));
    }

    private static String sources(Service service) {
        return switch (service) {
            case SSHD ->
                "The next reload of sshd: `sshd -T` and the dates of its files. After an edit, also `ss`,"
                        + " `id` and the authorized keys";
            case PVEPROXY ->
                "The next reload of pveproxy: the dates of its files. After an edit, also a trial TLS handshake";
            case CHRONY, FAIL2BAN, RSYSLOG -> "";
        };
    }

    private static Reading<Sections> parse(Output output) {
        return output.ok()
                ? Reading.known(Sections.parse(output.stdout()))
                : Reading.unknown("%s", output.errorMessage());
    }

    /** Returns the command that examines the files. It changes nothing. */
    public static String command(Service service, Policy policy, LoadScope scope) {
        return switch (service) {
            case SSHD -> sshd(scope, SshdLoad.policyLogins(policy));
            case PVEPROXY -> perl(PROXY_SCRIPT, scope, List.of(PROXY_TRIAL));
            case CHRONY -> validator(service, "chronyd -p", scope);
            case FAIL2BAN -> validator(service, "fail2ban-client -t", scope);
            // rsyslog also starts with most of the errors that its validator reports.
            case RSYSLOG -> validator(service, "rsyslogd -N1", LoadScope.CHANGED);
        };
    }

    /** Returns the command that examines sshd's files for these logins, each written as USER/METHOD/ADDRESS. */
    static String sshd(LoadScope scope, List<String> logins) {
        return perl(SSHD_SCRIPT, scope, logins);
    }

    private static String validator(Service service, String command, LoadScope scope) {
        List<String> arguments = new ArrayList<>(List.of(service.unit() + ".service", command));
        arguments.addAll(service.paths());
        return perl(script("validator.pl"), scope, arguments);
    }

    private static String perl(PerlScript script, LoadScope scope, List<String> others) {
        List<String> arguments = new ArrayList<>(others);
        arguments.addFirst(scope.name().toLowerCase(Locale.ROOT));
        return Perl.command(script, arguments.toArray(String[]::new));
    }
}
