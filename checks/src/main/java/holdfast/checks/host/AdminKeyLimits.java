package holdfast.checks.host;

import holdfast.base.text.Clean;
import holdfast.base.text.KeyOptions;
import holdfast.base.text.PublicKeyLine;
import holdfast.base.text.TextSize;
import holdfast.model.accounts.KeyAccess;
import holdfast.model.accounts.KeyEntries;
import holdfast.model.policy.Admin;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKey;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares the options of an administrator's keys with those that the same keys have for root, and in the policy. */
record AdminKeyLimits(Admin admin, KeyEntries entries, Policy policy) {

    private static final String ROOT = "root";

    /** Whether the key is meant to work only from some addresses, which need not include the controller's. */
    boolean limitsSources(String fingerprint) {
        return Stream.concat(listed(fingerprint).stream(), entries.shellOptions(ROOT, fingerprint).stream())
                .anyMatch(KeyOptions::limitsSources);
    }

    /** Returns why the account's keys cannot be compared. */
    Optional<String> uncertainty() {
        if (compared().findAny().isPresent() && entries.unread().contains(ROOT)) {
            return Optional.of("root's key files could not be read");
        }
        return compared()
                .filter(key -> !isWithinRoot(key, KeyOptions.NONE) || !KeyOptions.NONE.isWithin(listed(key)))
                .filter(key -> entries.of(admin.name(), key).isEmpty())
                .findFirst()
                .map(key -> "the options of the key %s could not be read".formatted(key));
    }

    /** Returns the keys that the account accepts with fewer restrictions than root's entry or the policy has. */
    List<String> wider() {
        return compared()
                .filter(key -> entries.shellOptions(admin.name(), key).stream()
                        .anyMatch(options -> !isWithinRoot(key, options) || !options.isWithin(listed(key))))
                .toList();
    }

    /** Describes the limit that a key of {@link #wider} exceeds. */
    String describe(String fingerprint) {
        if (!exceedsRoot(fingerprint)) {
            return "the policy lists the key %s with %s".formatted(fingerprint, text(listed(fingerprint)));
        }
        return describeRoot(fingerprint);
    }

    /** A fix never narrows an installed key, because the person may depend on it. */
    List<Advice> adviceForWider(KeyAccess access) {
        List<Advice> steps = new ArrayList<>();
        for (String key : wider()) {
            String files = access.keys().stream()
                    .filter(listed -> listed.fingerprint().equals(key))
                    .map(listed -> Clean.line(listed.file(), TextSize.VALUE))
                    .distinct()
                    .collect(Collectors.joining(" and "));
            List<KeyOptions> wanted = exceedsRoot(key) ? entries.shellOptions(ROOT, key) : listed(key);
            if (wanted.isEmpty()) {
                steps.add(Advice.of(
                        "give %s a key of its own in the policy, in place of %s".formatted(admin.name(), key)));
            } else {
                steps.add(Advice.of("keep your session open, and in %s, replace the options of the key %s with%s: %s"
                        .formatted(files, key, wanted.size() == 1 ? "" : " these, on one line each", text(wanted))));
            }
        }
        steps.add(acceptance(wider()));
        return steps;
    }

    /** Refuses to install a key that would give root access from more places, or for more uses, than root's entry does. */
    Optional<Remedy> refusalToInstall(List<PublicKeyLine> keys) {
        List<PublicKeyLine> compared =
                keys.stream().filter(key -> !isAccepted(key.fingerprint())).toList();
        if (!compared.isEmpty() && entries.unread().contains(ROOT)) {
            return Optional.of(Remedy.refused(
                    "root's key files could not be read, so the restrictions of the keys of %s are unknown"
                            .formatted(admin.name()),
                    "make sure that /etc/pve is mounted and responds, then run the fix again"));
        }
        return compared.stream()
                .filter(key -> !isWithinRoot(key.fingerprint(), key.options()))
                .findFirst()
                .map(key -> Remedy.refused(
                        "%s, and %s would accept it with fewer restrictions"
                                .formatted(describeRoot(key.fingerprint()), admin.name()),
                        restriction(key),
                        acceptance(List.of(key.fingerprint()))));
    }

    private Advice restriction(PublicKeyLine key) {
        List<KeyOptions> ofRoot = entries.shellOptions(ROOT, key.fingerprint());
        if (entries.isLimited(ROOT, key.fingerprint())) {
            return Advice.of("list another key for %s in the policy".formatted(admin.name()));
        }
        boolean isPersonal = policy.get(PolicyKeys.HOST_ADMINS).contains(admin);
        PolicyKey<?> list = isPersonal ? PolicyKeys.HOST_ADMINS : PolicyKeys.HOST_ADMIN_KEYS;
        List<String> lines =
                ofRoot.stream().map(options -> key.with(options).text()).toList();
        return PolicyEntry.step(
                "give the key the same restrictions in the policy",
                List.of(
                        PolicyEntry.addAll(list, isPersonal ? List.of(item(lines)) : lines),
                        PolicyEntry.remove(list, isPersonal ? item(List.of(key.text())) : key.text())));
    }

    private Map<String, Object> item(List<String> keys) {
        return new TreeMap<>(Map.of("name", admin.name(), "keys", keys));
    }

    private static Advice acceptance(List<String> fingerprints) {
        return PolicyEntry.addAll(PolicyKeys.HOST_UNRESTRICTED_KEYS, fingerprints)
                .alternative("accept the wider access in the policy");
    }

    private String describeRoot(String fingerprint) {
        List<KeyOptions> ofRoot = entries.shellOptions(ROOT, fingerprint);
        return "root accepts the key %s only with %s"
                .formatted(fingerprint, ofRoot.isEmpty() ? "a forced command or an unknown option" : text(ofRoot));
    }

    private boolean exceedsRoot(String fingerprint) {
        return entries.shellOptions(admin.name(), fingerprint).stream()
                .anyMatch(options -> !isWithinRoot(fingerprint, options));
    }

    private boolean isWithinRoot(String fingerprint, KeyOptions options) {
        return entries.of(ROOT, fingerprint).isEmpty() || options.isWithin(entries.shellOptions(ROOT, fingerprint));
    }

    private Stream<String> compared() {
        return admin.fingerprints().stream().filter(key -> !isAccepted(key));
    }

    private boolean isAccepted(String fingerprint) {
        List<String> accepted = policy.get(PolicyKeys.HOST_UNRESTRICTED_KEYS);
        return accepted.contains(fingerprint) || accepted.contains(PolicyKeys.HOST_ADMINS.path());
    }

    private List<KeyOptions> listed(String fingerprint) {
        return admin.keys().stream()
                .filter(key -> key.fingerprint().equals(fingerprint))
                .map(PublicKeyLine::options)
                .toList();
    }

    private static String text(List<KeyOptions> alternatives) {
        return alternatives.stream().map(KeyOptions::text).collect(Collectors.joining(" or "));
    }
}
