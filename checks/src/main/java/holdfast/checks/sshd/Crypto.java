package holdfast.checks.sshd;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Headline;
import holdfast.audit.check.OwnFile;
import holdfast.audit.check.PresentFiles;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.template.Snippet;
import holdfast.base.text.AlgorithmSetting;
import holdfast.model.accounts.AccessEffect;
import holdfast.model.accounts.Globs;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.OfferedAlgorithms;
import holdfast.remote.probe.Probe;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.Service;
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
        },
        headlines = {
            @Headline(subject = "weak-host-key", text = "An SSH host key is weak"),
            @Headline(subject = "weak-algorithms", text = "SSH offers weak algorithms")
        })
public final class Crypto implements Check.WithFiles<Sshd> {

    public static final String DROP_IN = "/etc/ssh/sshd_config.d/00-holdfast-crypto.conf";

    private static final String MACS = "MACs";
    private static final String TERRAPIN = "chacha20-poly1305@openssh.com";

    public record DropIn(List<AlgorithmSetting> settings) {
        public DropIn {
            settings = List.copyOf(settings);
        }
    }

    @Override
    public List<Snippet> templates() {
        return List.of(new Snippet("sshd/crypto.conf", DROP_IN, id(), DropIn.class));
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
        StrongAlgorithms allowed = allowed(facts, policy);
        Map<String, List<String>> weak = weak(lists, allowed);
        boolean isStrict = offered.get().keyExchanges().contains("kex-strict-s-v00@openssh.com");
        if (!isStrict && offered.get().ciphers().contains(TERRAPIN)) {
            weak.computeIfAbsent("Ciphers", keyword -> new ArrayList<>()).add(TERRAPIN);
        }
        return verdict(facts, lists, weak, allowed);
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
        StrongAlgorithms allowed = allowed(facts, policy);
        return verdict(facts, lists, weak(lists, allowed), allowed);
    }

    @Override
    public List<OwnFile> ownFiles() {
        return List.of(OwnFile.of(DROP_IN, "MACs .*"));
    }

    /** Only the MACs for older clients depend on the policy. */
    @Override
    public Optional<Remedy> reconcile(Sshd facts, Policy policy, PresentFiles present) {
        if (!present.has(DROP_IN)) {
            return Optional.empty();
        }
        List<String> restored = StrongAlgorithms.COMPATIBLE_MACS.stream()
                .filter(mac -> allowed(facts, policy).has(MACS, mac)
                        && !names(facts, MACS).contains(mac))
                .filter(mac -> isAllowedByOtherFiles(facts, mac))
                .toList();
        List<AlgorithmSetting> settings = new ArrayList<>();
        for (String keyword : StrongAlgorithms.KEYWORDS) {
            lines(facts, keyword)
                    .filter(line -> line.file().equals(DROP_IN))
                    .findFirst()
                    .flatMap(line -> allowing(keyword, line.value(), keyword.equals(MACS) ? restored : List.of()))
                    .ifPresent(settings::add);
        }
        Remedy.Steps steps = steps(facts, settings, Map.of());
        return Optional.of(
                restored.isEmpty()
                        ? steps
                        : steps.describing(olderClients(restored))
                                .given(Change.Precondition.ends(
                                        "the exclusion of the SSH MACs " + String.join(" and ", restored), "")));
    }

    private static boolean isAllowedByOtherFiles(Sshd facts, String mac) {
        String value = lines(facts, MACS)
                .filter(line -> !line.file().equals(DROP_IN))
                .map(ConfigLines.Line::value)
                .findFirst()
                .orElse("+");
        return value.matches("[+^].*") || value.startsWith("-") != Globs.list(value.replaceFirst("^-", ""), mac, false);
    }

    /** Returns a line of the drop-in that also allows these algorithms; empty if it then has no effect. */
    private static Optional<AlgorithmSetting> allowing(String keyword, String value, List<String> restored) {
        boolean isWithout = value.startsWith("-");
        List<String> names =
                new ArrayList<>(List.of(value.substring(isWithout ? 1 : 0).split(",")));
        names.removeAll(restored);
        if (!isWithout) {
            names.addAll(restored);
        }
        return names.isEmpty() ? Optional.empty() : Optional.of(new AlgorithmSetting(keyword, names, isWithout));
    }

    private static AccessEffect olderClients(List<String> macs) {
        return AccessEffect.granting("SSH connections that need " + String.join(" or ", macs)
                + ": programs that use libssh2 before 1.11, such as curl on Debian 12");
    }

    private static StrongAlgorithms allowed(Sshd facts, Policy policy) {
        return StrongAlgorithms.of(
                        facts.login().offered().map(OfferedAlgorithms::software).orElse(""))
                .under(policy);
    }

    static List<String> names(Sshd facts, String keyword) {
        return Stream.of(facts.algorithms()
                        .getOrDefault(keyword.toLowerCase(Locale.ROOT), "")
                        .split(","))
                .filter(name -> !name.isEmpty())
                .toList();
    }

    private static Map<String, List<String>> weak(Map<String, List<String>> lists, StrongAlgorithms strong) {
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
            Sshd facts, Map<String, List<String>> lists, Map<String, List<String>> weak, StrongAlgorithms allowed) {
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
                .remedy(remedy(facts, weak, allowed));
    }

    private static Remedy remedy(Sshd facts, Map<String, List<String>> weak, StrongAlgorithms strong) {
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
                // The fix replaces the whole file, so it repeats the earlier removals.
                if (!now.isEmpty()
                        && lines(facts, keyword).anyMatch(line -> line.file().equals(DROP_IN))) {
                    settings.add(setting(facts, keyword, out, now));
                }
                continue;
            }
            if (out.isEmpty()) {
                return Remedy.refused(
                        "the sshd configuration no longer allows these algorithms, but sshd has not been reloaded",
                        Advice.onNode("", "systemctl reload ssh").loading(Service.SSHD.reload()));
            }
            List<String> left = now.stream().filter(name -> !out.contains(name)).toList();
            if (left.isEmpty()) {
                return Remedy.refused(
                        "no strong algorithm would remain in %s".formatted(keyword),
                        "enable at least one strong algorithm in the sshd configuration: see man sshd_config");
            }
            settings.add(setting(facts, keyword, out, left));
            causes.add(new DropInFix.Cause(keyword.toLowerCase(Locale.ROOT), anyClient));
        }
        return DropInFix.refusal(facts, DROP_IN, causes).orElseGet(() -> steps(facts, settings, weak));
    }

    private static Remedy.Steps steps(Sshd facts, List<AlgorithmSetting> settings, Map<String, List<String>> weak) {
        Remedy.Steps steps = DropInFix.steps(
                        facts,
                        new Change.WriteFile(DROP_IN, "sshd/crypto.conf", new DropIn(settings)),
                        settings.stream()
                                .map(setting -> setting.keyword().toLowerCase(Locale.ROOT))
                                .toList())
                .caveat("appliances and programs with old SSH libraries may not support the remaining algorithms");
        List<String> ended = weak.getOrDefault("MACs", List.of()).stream()
                .filter(StrongAlgorithms.COMPATIBLE_MACS::contains)
                .toList();
        return ended.isEmpty() ? steps : steps.describing(olderClients(ended).reversed());
    }

    /** If a custom list is effective, subtracting names from sshd's default list would enable other algorithms again. */
    private static AlgorithmSetting setting(Sshd facts, String keyword, List<String> out, List<String> left) {
        Optional<ConfigLines.Line> first = lines(facts, keyword).findFirst();
        if (first.isPresent()
                && !(first.get().file().equals(DROP_IN) && first.get().value().matches("-[a-z0-9@.,-]+"))) {
            return new AlgorithmSetting(keyword, left, false);
        }
        Stream<String> earlier = first.stream()
                .flatMap(line -> Stream.of(line.value().substring(1).split(",")));
        return new AlgorithmSetting(
                keyword, Stream.concat(earlier, out.stream()).distinct().toList(), true);
    }

    private static Stream<ConfigLines.Line> lines(Sshd facts, String keyword) {
        return facts.written().lines().stream().filter(line -> line.keyword().equalsIgnoreCase(keyword));
    }
}
