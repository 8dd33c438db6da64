package holdfast.checks.sshd;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Faults;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Shell;
import holdfast.checks.sshd.LoginKeys.KeyFile;
import holdfast.remote.probe.OfferedAlgorithms;
import holdfast.remote.remedy.Advice;
import java.util.List;

/** Checks the size of the RSA host key. For the other types, the algorithm's name determines the size. */
final class HostKeySizes {

    private HostKeySizes() {}

    /** Combines the result for the algorithms with the result for the host keys. */
    static Verdict added(Verdict algorithms, Sshd facts) {
        List<String> offered = facts.login()
                .offered()
                .map(OfferedAlgorithms::hostKeys)
                .orElseGet(() -> Crypto.names(facts, "HostKeyAlgorithms"));
        if (offered.stream().noneMatch(name -> name.contains("rsa"))) {
            return algorithms;
        }
        List<KeyFile> files = facts.keys().of(LoginKeys.HOST);
        List<KeyFile> rsa = files.stream()
                .filter(file -> file.keys().stream().anyMatch(key -> key.type().equals("RSA")))
                .toList();
        List<KeyFile> weak = rsa.stream()
                .filter(file -> file.keys().getFirst().weakness().isPresent())
                .toList();
        if (weak.isEmpty()) {
            // sshd -T lists RSA algorithms even without such a key.
            boolean isKnown = files.stream().noneMatch(file -> file.keys().isEmpty())
                    && (!rsa.isEmpty() || facts.login().offered().isEmpty());
            return isKnown || !(algorithms instanceof Verdict.Pass)
                    ? algorithms
                    : unknown("the size of the RSA host key could not be determined");
        }
        String path = weak.getFirst().path();
        int bits = weak.getFirst().keys().getFirst().bits();
        List<String> weakKeys = weak.stream()
                .map(file -> file.path() + ":" + file.keys().getFirst().bits())
                .toList();
        String fault = "the host key %s is weak: RSA with %d bits".formatted(path, bits);
        Verdict.Fail key = fail("%s%s", fault, algorithms instanceof Verdict.Fail ? " [manual fix]" : "")
                .evidence(List.of(fault))
                .comparedOn("weak-host-key", weakKeys)
                .severity(bits < 2048 ? Severity.MEDIUM : Severity.LOW)
                .expected("RSA with at least 3072 bits")
                .actual("%d bits".formatted(bits))
                .advice(
                        "replace the key (clients will warn that the host key has changed): ssh-keygen -t rsa -b 4096 -N '' -f "
                                + Shell.quote(path),
                        Advice.onNode("", facts.reloadCommand()).loading(facts.reloadLoads()),
                        "on a cluster member, publish the new key: pvecm updatecerts");
        if (!(algorithms instanceof Verdict.Fail fail)) {
            return key;
        }
        Verdict.Fail both = Faults.merged(List.of(fail, key));
        return bits < 2048
                ? both.severity(Severity.MEDIUM)
                : fail.severity().map(both::severity).orElse(both);
    }
}
