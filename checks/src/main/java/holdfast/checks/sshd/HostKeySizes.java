package holdfast.checks.sshd;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Faults;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Shell;
import holdfast.checks.sshd.LoginKeys.KeyFile;
import holdfast.checks.sshd.LoginKeys.LoginKey;
import holdfast.remote.probe.OfferedAlgorithms;
import java.util.ArrayList;
import java.util.List;

/** Checks the size of the RSA host key. For the other types, the algorithm's name determines the size. */
final class HostKeySizes {

    private HostKeySizes() {}

    private record WeakKey(String path, int bits) {

        String id() {
            return path + ":" + bits;
        }

        boolean isVeryShort() {
            return bits < 2048;
        }

        String text() {
            return "the host key %s is weak: RSA with %d bits".formatted(path, bits);
        }

        List<CharSequence> advice(Sshd sshd) {
            String generate = "ssh-keygen -t rsa -b 4096 -N '' -f " + Shell.quote(path);
            List<CharSequence> steps = new ArrayList<>();
            steps.add("replace the key (clients will warn that the host key has changed): " + generate);
            steps.add(sshd.reloadAdvice());
            if (sshd.hasPeers()) {
                steps.add("on the same node, publish the new key to the cluster: pvecm updatecerts");
            }
            return steps;
        }
    }

    /** Combines the result for the algorithms with the result for the host keys. */
    static Verdict addTo(Verdict algorithms, Sshd sshd) {
        List<String> offered = sshd.login()
                .offered()
                .map(OfferedAlgorithms::hostKeys)
                .orElseGet(() -> Crypto.names(sshd, "HostKeyAlgorithms"));
        if (offered.stream().noneMatch(name -> name.contains("rsa"))) {
            return algorithms;
        }
        List<KeyFile> files = sshd.keys().of(LoginKeys.HOST);
        List<KeyFile> rsa = files.stream()
                .filter(file -> file.keys().stream().anyMatch(LoginKey::isRsa))
                .toList();
        List<WeakKey> weak = rsa.stream()
                .filter(file -> file.keys().getFirst().weakness().isPresent())
                .map(file -> new WeakKey(file.path(), file.keys().getFirst().bits()))
                .toList();
        if (!weak.isEmpty()) {
            return failure(weak, algorithms, sshd);
        }
        // sshd -T lists RSA algorithms even without such a key.
        boolean lacksOfferedKey = rsa.isEmpty() && sshd.login().offered().isPresent();
        boolean hasUnreadFile = files.stream().anyMatch(file -> file.keys().isEmpty());
        return algorithms instanceof Verdict.Pass && (lacksOfferedKey || hasUnreadFile)
                ? unknown("the size of the RSA host key could not be determined")
                : algorithms;
    }

    private static Verdict failure(List<WeakKey> weak, Verdict algorithms, Sshd sshd) {
        WeakKey first = weak.getFirst();
        Verdict.Fail hostKeys = fail("%s", first.text())
                .evidence(List.of(first.text()))
                .comparedOn("weak-host-key", weak.stream().map(WeakKey::id).toList())
                .severity(first.isVeryShort() ? Severity.MEDIUM : Severity.LOW)
                .expected("RSA with at least 3072 bits")
                .actual("%d bits".formatted(first.bits()))
                .advice(first.advice(sshd));
        if (!(algorithms instanceof Verdict.Fail weakAlgorithms)) {
            return hostKeys;
        }
        Verdict.Fail both = Faults.merged(List.of(weakAlgorithms, hostKeys.and(" [manual fix]")));
        return first.isVeryShort()
                ? both.severity(Severity.MEDIUM)
                : weakAlgorithms.severity().map(both::severity).orElse(both);
    }
}
