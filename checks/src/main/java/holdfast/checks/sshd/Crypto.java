package holdfast.checks.sshd;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.AlgorithmSetting;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.OfferedAlgorithms;
import holdfast.remote.probe.Probe;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks that sshd offers only strong algorithms in a key exchange, regardless of what a client would accept. */
@CheckInfo(
        id = "sshd.crypto",
        title = "SSH offers only strong algorithms and host keys",
        problem = "SSH offers weak algorithms or a weak host key",
        severity = Severity.MEDIUM,
        proxmoxOnly = false,
        tags = {"access", "crypto"},
        references = {
            "ssh-audit hardening guides: https://www.ssh-audit.com/hardening_guides.html",
            "sshd_config(5) KexAlgorithms, HostKeyAlgorithms, Ciphers, MACs",
            "CVE-2023-48795 (Terrapin)"
        })
public final class Crypto implements Check.OfNode<Sshd> {

    public static final String DROP_IN = "/etc/ssh/sshd_config.d/00-holdfast-crypto.conf";

    private static final String TERRAPIN = "chacha20-poly1305@openssh.com";

    public record DropIn(List<AlgorithmSetting> settings) {
        public DropIn {
            settings = List.copyOf(settings);
        }
    }

    @Override
    public Probe<Sshd> probe(Policy policy) {
        return Sshd.probe(policy);
    }

    @Override
    public Verdict evaluate(Sshd facts, Policy policy) {
        return facts.ofOnlyServer(HostKeySizes.added(evaluateFixed(facts, policy), facts));
    }

    /** The fix changes algorithms only. */
    @Override
    public Verdict evaluateFixed(Sshd facts, Policy policy) {
        Optional<OfferedAlgorithms> offered = facts.login().offered();
        if (offered.isEmpty() || facts.login().otherServer().isPresent()) {
            // This run had no key exchange with sshd.
            return facts.ifLoaded(evaluateWritten(facts, policy));
        }
        Map<String, List<String>> lists = new LinkedHashMap<>();
        lists.put("KexAlgorithms", offered.get().keyExchanges());
        lists.put("HostKeyAlgorithms", offered.get().hostKeys());
        lists.put("Ciphers", offered.get().ciphers());
        lists.put("MACs", offered.get().macs());
        if (lists.values().stream().anyMatch(List::isEmpty)) {
            return unknown("the SSH server did not report all of its algorithms");
        }
        Map<String, List<String>> weak = weak(lists, offered.get().software());
        boolean isStrict = offered.get().keyExchanges().contains("kex-strict-s-v00@openssh.com");
        if (!isStrict && offered.get().ciphers().contains(TERRAPIN)) {
            weak.computeIfAbsent("Ciphers", keyword -> new ArrayList<>()).add(TERRAPIN);
        }
        return verdict(facts, lists, weak, offered.get().software());
    }

    @Override
    public Verdict evaluateWritten(Sshd facts, Policy policy) {
        Map<String, List<String>> lists = new LinkedHashMap<>();
        for (String keyword : StrongAlgorithms.KEYWORDS) {
            List<String> names = names(facts, keyword);
            if (names.isEmpty()) {
                return unknown("sshd -T did not report %s", keyword);
            }
            lists.put(keyword, names);
        }
        String software =
                facts.login().offered().map(OfferedAlgorithms::software).orElse("");
        return verdict(facts, lists, weak(lists, software), software);
    }

    static List<String> names(Sshd facts, String keyword) {
        return Stream.of(facts.algorithms()
                        .getOrDefault(keyword.toLowerCase(Locale.ROOT), "")
                        .split(","))
                .filter(name -> !name.isEmpty())
                .toList();
    }

    private static Map<String, List<String>> weak(Map<String, List<String>> lists, String software) {
        StrongAlgorithms strong = StrongAlgorithms.of(software);
        Map<String, List<String>> weak = new LinkedHashMap<>();
        lists.forEach((keyword, names) -> {
            List<String> found =
                    names.stream().filter(name -> !strong.has(keyword, name)).toList();
            if (!found.isEmpty()) {
                weak.put(keyword, new ArrayList<>(found));
            }
        });
        return weak;
    }

    private static Verdict verdict(
            Sshd facts, Map<String, List<String>> lists, Map<String, List<String>> weak, String software) {
        List<String> all = weak.values().stream().flatMap(List::stream).toList();
        if (all.isEmpty()) {
            Verdict.Pass strong = pass("the SSH key exchange algorithms, host keys, ciphers and MACs are strong");
            for (Map.Entry<String, List<String>> list : lists.entrySet()) {
                strong = strong.evidence(list.getKey(), list.getValue(), "ssh -vv NODE; sshd -T");
            }
            return strong;
        }
        List<String> broken = all.stream().filter(StrongAlgorithms::isBroken).toList();
        List<String> shown = broken.isEmpty() ? all : broken;
        return FaultId.addTo(
                        fail(
                                "sshd offers weak algorithms: %s%s",
                                String.join(", ", shown.subList(0, Math.min(3, shown.size()))),
                                all.size() > Math.min(3, shown.size())
                                        ? ", and %d more".formatted(all.size() - Math.min(3, shown.size()))
                                        : ""),
                        weak.entrySet().stream()
                                .map(entry -> FaultId.of("weak-algorithms", entry.getKey(), entry.getValue())))
                .severity(broken.isEmpty() ? Severity.LOW : Severity.MEDIUM)
                .expected("strong algorithms only")
                .actual("weak algorithms: %d".formatted(all.size()))
                .evidence(weak.entrySet().stream()
                        .map(entry -> "%s: %s".formatted(entry.getKey(), String.join(", ", entry.getValue())))
                        .toList())
                .remedy(remedy(facts, weak, software));
    }

    private static Remedy remedy(Sshd facts, Map<String, List<String>> weak, String software) {
        StrongAlgorithms strong = StrongAlgorithms.of(software);
        List<AlgorithmSetting> settings = new ArrayList<>();
        List<DropInFix.Cause> causes = new ArrayList<>();
        Sshd.Caller anyClient = new Sshd.Caller("root", "", "", Sshd.Kind.OUTSIDE, facts.algorithms(), List.of());
        for (String keyword : StrongAlgorithms.KEYWORDS) {
            List<String> offered = weak.getOrDefault(keyword, List.of());
            List<String> now = names(facts, keyword);
            List<String> out = now.stream()
                    .filter(name -> offered.contains(name) || !strong.has(keyword, name))
                    .toList();
            if (out.isEmpty() && offered.isEmpty()) {
                continue;
            }
            if (out.isEmpty()) {
                return Remedy.refused(
                        "the sshd configuration no longer allows these algorithms, but sshd has not been reloaded",
                        "systemctl reload ssh");
            }
            List<String> left = now.stream().filter(name -> !out.contains(name)).toList();
            if (left.isEmpty()) {
                return Remedy.refused(
                        "no strong algorithm would remain in %s".formatted(keyword),
                        "enable at least one strong algorithm in the sshd configuration: see man sshd_config");
            }
            boolean isSet = facts.written().lines().stream()
                    .anyMatch(line -> line.keyword().equalsIgnoreCase(keyword)
                            && !line.file().equals(DROP_IN));
            // If a custom list exists, subtracting names from sshd's default list would enable other algorithms again.
            settings.add(new AlgorithmSetting(keyword, isSet ? left : out, !isSet));
            causes.add(new DropInFix.Cause(keyword.toLowerCase(Locale.ROOT), anyClient));
        }
        return DropInFix.refusal(facts, DROP_IN, causes)
                .orElseGet(
                        () -> DropInFix.steps(
                                        facts,
                                        new Change.WriteFile(DROP_IN, "sshd/crypto.conf", new DropIn(settings)),
                                        causes.stream()
                                                .map(DropInFix.Cause::keyword)
                                                .toList())
                                .noting(
                                        "clients from before 2014, and some backup and monitoring programs, may not support the remaining algorithms"));
    }
}
