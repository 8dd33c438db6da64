package holdfast.checks.sshd;

import static holdfast.audit.check.Verdict.fail;

import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.model.policy.Policy;
import holdfast.model.service.LoadFault;
import holdfast.model.service.NextLoad;
import holdfast.model.service.ServiceProbe;
import holdfast.remote.probe.Probe;
import holdfast.remote.remedy.Service;
import holdfast.remote.remedy.SshdService;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * sshd still runs with its earlier configuration, but rejects its present files.
 *
 * @param error the first line of sshd's error
 * @param files the file that the error names, or else those that sshd has not loaded
 */
record RejectedConfiguration(String error, List<String> files) {

    static final String KEY = "sshd-config-invalid";

    private static final Pattern LINE = Pattern.compile("\\bline (\\d{1,7})\\b");

    /** Every scan runs this command. The result is empty if it fails. */
    static Probe<Optional<RejectedConfiguration>> probe(Policy policy) {
        Probe<Optional<RejectedConfiguration>> rejection = ServiceProbe.of(Service.SSHD, policy)
                .map(output -> NextLoad.rejection(Service.SSHD, output).map(RejectedConfiguration::of));
        return Probe.attempt(rejection).map(read -> read.orElse(Optional.empty()));
    }

    private static RejectedConfiguration of(LoadFault fault) {
        return new RejectedConfiguration(fault.cause(), fault.files());
    }

    Verdict failure() {
        return fail(
                        "sshd would not start with its present files, so a restart or a reboot ends all SSH logins: %s",
                        error)
                .comparedOn(KEY)
                .expected("a configuration that passes 'sshd -t'")
                .actual(error)
                .evidence(List.of("sshd -T: " + error))
                .advice(
                        "do not restart the SSH service or reboot the node until the configuration is valid",
                        "correct the error in " + place(),
                        SshdService.testAndRestart("test the configuration, and restart sshd if it is valid"));
    }

    private String place() {
        Matcher line = LINE.matcher(error);
        return files.size() == 1 && line.find() ? files.getFirst() + ":" + line.group(1) : Plural.list(files, 5);
    }
}
