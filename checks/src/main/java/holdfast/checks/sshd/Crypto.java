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
import holdfast.base.text.Plural;
import holdfast.model.accounts.AccessEffect;
import holdfast.model.accounts.Globs;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.OfferedAlgorithms;
import holdfast.remote.probe.Probe;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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

    /** The weak algorithms that sshd offers, by the keyword of their list. */
    private record WeakAlgorithms(Map<String, List<String>> byKeyword) {

        private static final int MAX_NAMED = 3;

        List<String> of(String keyword) {
            return byKeyword.getOrDefault(keyword, List.of());
        }

        List<String> all() {
            return byKeyword.values().stream().flatMap(List::stream).toList();
        }

        List<String> broken() {
            return all().stream().filter(StrongAlgorithms::isBroken).toList();
        }

        Stream<FaultId> ids() {
            return byKeyword.keySet().stream().map(keyword -> FaultId.of("weak-algorithms", keyword, of(keyword)));
        }

        Severity severity() {
            return broken().isEmpty() ? Severity.LOW : Severity.MEDIUM;
        }

        /** Names only broken algorithms if there are any. */
        String text() {
            List<String> worst = broken().isEmpty() ? all() : broken();
            List<String> named = worst.stream().limit(MAX_NAMED).toList();
            return "sshd offers weak algorithms: " + String.join(", ", named)
                    + Plural.moreClauses(all().size(), named.size());
        }

        List<String> evidence() {
            return byKeyword.keySet().stream()
                    .map(keyword -> keyword + ": " + String.join(", ", of(keyword)))
                    .toList();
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
    public Verdict evaluate(Sshd sshd, Policy policy) {
        return sshd.unknownIfOtherServer(HostKeySizes.addTo(evaluateFixed(sshd, policy), sshd));
    }

    /** The fix changes algorithms only. */
    @Override
    public Verdict evaluateFixed(Sshd sshd, Policy policy) {
        Optional<OfferedAlgorithms> offered = sshd.login().offered();
        if (offered.isEmpty() || sshd.login().otherServer().isPresent()) {
            // This run had no key exchange with sshd.
            return sshd.unknownIfNotLoaded(evaluateWritten(sshd, policy));
        }
        Map<String, List<String>> lists = new LinkedHashMap<>();
        lists.put("KexAlgorithms", offered.get().keyExchanges());
        lists.put("HostKeyAlgorithms", offered.get().hostKeys());
        lists.put("Ciphers", offered.get().ciphers());
        lists.put("MACs", offered.get().macs());
        if (lists.values().stream().anyMatch(List::isEmpty)) {
            return unknown("the SSH server did not report all of its algorithms");
        }
        StrongAlgorithms allowed = allowed(sshd, policy);
        Map<String, List<String>> weak = weak(lists, allowed);
        boolean isStrict = offered.get().keyExchanges().contains("kex-strict-s-v00@openssh.com");
        if (!isStrict && offered.get().ciphers().contains(TERRAPIN)) {
            weak.computeIfAbsent("Ciphers", _ -> new ArrayList<>()).add(TERRAPIN);
        }
        return verdict(sshd, lists, new WeakAlgorithms(weak), allowed);
    }

    @Override
    public Verdict evaluateWritten(Sshd sshd, Policy policy) {
        Map<String, List<String>> lists = new LinkedHashMap<>();
        for (String keyword : StrongAlgorithms.KEYWORDS) {
            List<String> names = names(sshd, keyword);
            if (names.isEmpty()) {
                return unknown("sshd -T did not report %s", keyword);
            }
            lists.put(keyword, names);
        }
        StrongAlgorithms allowed = allowed(sshd, policy);
        return verdict(sshd, lists, new WeakAlgorithms(weak(lists, allowed)), allowed);
    }

    @Override
    public List<OwnFile> ownFiles() {
        return List.of(OwnFile.of(DROP_IN, "MACs .*"));
    }

    /** Only the MACs for older clients depend on the policy. */
    @Override
    public Optional<Remedy> reconcile(Sshd sshd, Policy policy, PresentFiles present) {
        if (!present.has(DROP_IN)) {
            return Optional.empty();
        }
        List<String> restored = StrongAlgorithms.COMPATIBLE_MACS.stream()
                .filter(mac -> allowed(sshd, policy).has(MACS, mac)
                        && !names(sshd, MACS).contains(mac))
                .filter(mac -> isAllowedByOtherFiles(sshd, mac))
                .toList();
        List<AlgorithmSetting> settings = new ArrayList<>();
        for (String keyword : StrongAlgorithms.KEYWORDS) {
            lines(sshd, keyword)
                    .filter(line -> line.file().equals(DROP_IN))
                    .findFirst()
                    .flatMap(line -> allowing(keyword, line.value(), keyword.equals(MACS) ? restored : List.of()))
                    .ifPresent(settings::add);
        }
        Remedy.Steps steps = steps(sshd, settings, List.of());
        if (restored.isEmpty()) {
            return Optional.of(steps);
        }
        String exclusion = "the exclusion of the SSH MACs " + String.join(" and ", restored);
        return Optional.of(steps.describing(olderClients(restored)).given(Change.Precondition.ends(exclusion, "")));
    }

    private static boolean isAllowedByOtherFiles(Sshd sshd, String mac) {
        Optional<ConfigLines.Line> first =
                lines(sshd, MACS).filter(line -> !line.file().equals(DROP_IN)).findFirst();
        boolean includesDefaultList = first.isEmpty() || first.get().value().matches("[+^].*");
        if (includesDefaultList) {
            return true;
        }
        String value = first.get().value();
        boolean isListed = Globs.list(value.replaceFirst("^-", ""), mac, /* addresses= */ false);
        return value.startsWith("-") ? !isListed : isListed;
    }

    /** Returns a line of the drop-in that also allows these algorithms; empty if it then has no effect. */
    private static Optional<AlgorithmSetting> allowing(String keyword, String value, List<String> restored) {
        boolean isSubtraction = value.startsWith("-");
        List<String> names =
                new ArrayList<>(List.of(value.substring(isSubtraction ? 1 : 0).split(",")));
        names.removeAll(restored);
        if (!isSubtraction) {
            names.addAll(restored);
        }
        return names.isEmpty() ? Optional.empty() : Optional.of(new AlgorithmSetting(keyword, names, isSubtraction));
    }

    private static AccessEffect olderClients(List<String> macs) {
        return AccessEffect.granting("SSH connections that need " + String.join(" or ", macs)
                + ": programs that use libssh2 before 1.11, such as curl on Debian 12");
    }

    private static StrongAlgorithms allowed(Sshd sshd, Policy policy) {
        return StrongAlgorithms.of(
                        sshd.login().offered().map(OfferedAlgorithms::software).orElse(""))
                .under(policy);
    }

    static List<String> names(Sshd sshd, String keyword) {
        return Stream.of(sshd.algorithms()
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
            Sshd sshd, Map<String, List<String>> lists, WeakAlgorithms weak, StrongAlgorithms allowed) {
        if (weak.all().isEmpty()) {
            return passed(lists);
        }
        return FaultId.addTo(fail("%s", weak.text()), weak.ids())
                .severity(weak.severity())
                .expected("strong algorithms only")
                .actual("weak algorithms: %d".formatted(weak.all().size()))
                .evidence(weak.evidence())
                .remedy(remedy(sshd, weak, allowed));
    }

    private static Verdict passed(Map<String, List<String>> lists) {
        Verdict.Pass pass = pass("the SSH key exchange algorithms, host keys, ciphers and MACs are strong");
        for (Map.Entry<String, List<String>> list : lists.entrySet()) {
            pass = pass.evidence(list.getKey(), list.getValue(), "ssh -vv NODE; sshd -T");
        }
        return pass;
    }

    private static Remedy remedy(Sshd sshd, WeakAlgorithms weak, StrongAlgorithms strong) {
        List<AlgorithmSetting> settings = new ArrayList<>();
        List<DropInFix.Cause> causes = new ArrayList<>();
        Sshd.Caller anyClient = new Sshd.Caller("root", "", "", Sshd.Kind.OUTSIDE, sshd.algorithms(), List.of());
        for (String keyword : StrongAlgorithms.KEYWORDS) {
            List<String> offeredWeak = weak.of(keyword);
            List<String> configured = names(sshd, keyword);
            List<String> removed = configured.stream()
                    .filter(name -> offeredWeak.contains(name) || !strong.has(keyword, name))
                    .toList();
            if (removed.isEmpty() && offeredWeak.isEmpty()) {
                // The fix replaces the whole file, so it repeats the earlier removals.
                if (!configured.isEmpty()
                        && lines(sshd, keyword).anyMatch(line -> line.file().equals(DROP_IN))) {
                    settings.add(setting(sshd, keyword, removed, configured));
                }
                continue;
            }
            if (removed.isEmpty()) {
                return Remedy.refused(
                        "the sshd configuration no longer allows these algorithms, but sshd has not been reloaded",
                        sshd.reloadAdvice());
            }
            List<String> remaining =
                    configured.stream().filter(name -> !removed.contains(name)).toList();
            if (remaining.isEmpty()) {
                return withoutStrongAlgorithm(sshd, keyword);
            }
            settings.add(setting(sshd, keyword, removed, remaining));
            causes.add(new DropInFix.Cause(keyword.toLowerCase(Locale.ROOT), anyClient));
        }
        return DropInFix.refusal(sshd, DROP_IN, causes).orElseGet(() -> steps(sshd, settings, weak.of(MACS)));
    }

    private static Remedy withoutStrongAlgorithm(Sshd sshd, String keyword) {
        String place =
                lines(sshd, keyword).findFirst().map(ConfigLines.Line::place).orElse("sshd's options");
        return Remedy.refused(
                "no strong algorithm would remain in %s".formatted(keyword),
                "remove %s in %s, so that sshd uses its default list".formatted(keyword, place),
                sshd.reloadAdvice());
    }

    private static Remedy.Steps steps(Sshd sshd, List<AlgorithmSetting> settings, List<String> weakMacs) {
        Change dropIn = new Change.WriteFile(DROP_IN, "sshd/crypto.conf", new DropIn(settings));
        List<String> keywords = settings.stream()
                .map(setting -> setting.keyword().toLowerCase(Locale.ROOT))
                .toList();
        Remedy.Steps steps = DropInFix.steps(sshd, dropIn, keywords)
                .caveat("appliances and programs with old SSH libraries may not support the remaining algorithms");
        List<String> ended = weakMacs.stream()
                .filter(StrongAlgorithms.COMPATIBLE_MACS::contains)
                .toList();
        return ended.isEmpty() ? steps : steps.describing(olderClients(ended).reversed());
    }

    /** If a custom list is effective, subtracting names from sshd's default list would enable other algorithms again. */
    private static AlgorithmSetting setting(Sshd sshd, String keyword, List<String> removed, List<String> remaining) {
        Optional<ConfigLines.Line> effective = lines(sshd, keyword).findFirst();
        Set<String> subtracted = new LinkedHashSet<>();
        if (effective.isPresent()) {
            ConfigLines.Line line = effective.get();
            boolean isOwnSubtraction =
                    line.file().equals(DROP_IN) && line.value().matches("-[a-z0-9@.,-]+");
            if (!isOwnSubtraction) {
                return new AlgorithmSetting(keyword, remaining, /* isWithout= */ false);
            }
            subtracted.addAll(List.of(line.value().substring(1).split(",")));
        }
        subtracted.addAll(removed);
        return new AlgorithmSetting(keyword, List.copyOf(subtracted), /* isWithout= */ true);
    }

    private static Stream<ConfigLines.Line> lines(Sshd sshd, String keyword) {
        return sshd.written().lines().stream().filter(line -> line.keyword().equalsIgnoreCase(keyword));
    }
}
