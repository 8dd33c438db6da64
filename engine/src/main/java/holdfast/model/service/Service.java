package holdfast.model.service;

import holdfast.model.policy.Policy;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.probe.Sections;
import holdfast.remote.probe.SourceReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The services whose files are examined before holdfast reloads or restarts them. */
public enum Service {
    SSHD("ssh sshd", "/etc/ssh /etc/default/ssh"),
    /** spiceproxy reads the same access list. */
    PVEPROXY("pveproxy spiceproxy", "/etc/default/pveproxy /etc/pve/nodes"),
    CHRONY("chrony chronyd", "/etc/chrony"),
    FAIL2BAN("fail2ban fail2ban-client", "/etc/fail2ban"),
    RSYSLOG("rsyslog rsyslogd syslog", "/etc/rsyslog.conf /etc/rsyslog.d");

    /** The services that operators need to reach a node. Every scan examines them. */
    public static final List<Service> FOR_ACCESS = List.of(SSHD, PVEPROXY);

    private static final Duration LIMIT = Duration.ofSeconds(40);
    private static final String COMMON =
            SourceReader.code(SourceReader.UNITS, SourceReader.DATACENTER) + script("load.pl");
    private static final String SSHD_SCRIPT = COMMON + SourceReader.code(SourceReader.KEY_FILES) + script("sshd.pl");
    private static final String PROXY_SCRIPT = COMMON + script("pveproxy.pl");
    private static final String PROXY_TRIAL = script("pveproxy-trial.pl");

    private final String names;
    private final String paths;

    Service(String names, String paths) {
        this.names = names;
        this.paths = paths;
    }

    private static String script(String name) {
        return ScriptFile.beside(Service.class, name);
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the names of its units and programs. */
    List<String> names() {
        return List.of(names.split(" "));
    }

    public String unit() {
        return names().getFirst();
    }

    /** Returns its configuration files and their directories. */
    List<String> paths() {
        return List.of(paths.split(" "));
    }

    public boolean reads(String file) {
        return paths().stream().anyMatch(path -> file.equals(path) || file.startsWith(path + "/"));
    }

    /** Returns the probe of a scan, whose value is the input of {@link NextLoad#of}. */
    public Probe<Sections> probe(Policy policy) {
        return Probe.any("service." + label(), command(policy, LoadScope.CHANGED), LIMIT, Service::parse);
    }

    private static Reading<Sections> parse(Output output) {
        return output.ok()
                ? Reading.known(Sections.parse(output.stdout()))
                : Reading.unknown("%s", output.errorMessage());
    }

    /** Returns the command that examines the files. It changes nothing. */
    public String command(Policy policy, LoadScope scope) {
        return switch (this) {
            case SSHD -> perl(SSHD_SCRIPT, scope, SshdLoad.policyLogins(policy));
            case PVEPROXY -> perl(PROXY_SCRIPT, scope, List.of(PROXY_TRIAL));
            case CHRONY -> validator("chronyd -p", scope);
            case FAIL2BAN -> validator("fail2ban-client -t", scope);
            // rsyslog also starts with most of the errors that its validator reports.
            case RSYSLOG -> validator("rsyslogd -N1", LoadScope.CHANGED);
        };
    }

    private String validator(String command, LoadScope scope) {
        List<String> arguments = new ArrayList<>(List.of(unit() + ".service", command));
        arguments.addAll(paths());
        return perl(COMMON + script("validator.pl"), scope, arguments);
    }

    private static String perl(String script, LoadScope scope, List<String> others) {
        List<String> arguments = new ArrayList<>(others);
        arguments.addFirst(scope.name().toLowerCase(Locale.ROOT));
        return Perl.command(script, arguments.toArray(String[]::new));
    }
}
