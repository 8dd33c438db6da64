package holdfast.checks.sshd;

import holdfast.base.text.Shell;
import holdfast.checks.sshd.LoginKeys.LoginKey;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.remedy.Advice;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The manual steps for keys that the fix of {@link AuthorizedKeys} does not remove. */
final class KeyRemovalAdvice {

    private static final String KEPT_KEYS = "/root/authorized_keys.new";

    private KeyRemovalAdvice() {}

    /**
     * Only the fingerprint identifies the line, because a new key from the same machine has the same comment. The awk
     * script keeps each line for which grep does not find that fingerprint.
     */
    static Advice deletion(String verb, FailingKey failing) {
        String path = failing.file().path();
        String fingerprint = failing.fingerprint().replaceAll("[^\\w+/:]", "");
        String script =
                "{ c = \"ssh-keygen -lf - 2>/dev/null | grep -qwF %s\"; print | c } close(c)".formatted(fingerprint);
        return Advice.onNode(
                "%s %s from %s".formatted(verb, failing.key().describe(), path),
                "awk %1$s %2$s >%3$s && cat %3$s >%2$s && rm %3$s"
                        .formatted(Shell.quote(script), Shell.word(path), KEPT_KEYS));
    }

    static List<Advice> replacement(List<FailingKey> weak) {
        List<Advice> steps = new ArrayList<>();
        steps.add(Advice.of("have the key's owner generate a new key with 'ssh-keygen -t ed25519'"));
        weak.stream()
                .map(failing -> Shell.word(failing.file().path()))
                .distinct()
                .forEach(file -> steps.add(Advice.onNode("add the new public key", KeyFileAdvice.appending(file))));
        steps.add(PolicyEntry.add(PolicyKeys.SSHD_AUTHORIZED_KEYS, PolicyEntry.Placeholder.FINGERPRINT)
                .step("approve the new key in the policy"));
        weak.forEach(
                failing -> steps.add(deletion("once a login with the new key works, delete the weak key", failing)));
        return steps;
    }

    /**
     * Returns the step for one of several keys with the name of a member. Only that member has the current one.
     *
     * @param approved the fingerprints of keys that must stay, although they can have the same name
     */
    static Advice keepingCurrentKey(FailingKey failing, Set<String> approved) {
        Optional<String> name = failing.key().nodeInComment();
        String node = name.orElseThrow();
        String file = Shell.word(failing.file().path());
        boolean hasApprovedKey = failing.file().keys().stream()
                .filter(key -> key.nodeInComment().equals(name))
                .map(LoginKey::fingerprint)
                .anyMatch(approved::contains);
        if (hasApprovedKey) {
            return Advice.onNode(
                    "delete the unapproved keys root@%s from %s, except the one that this command shows on %s"
                            .formatted(node, file, node),
                    "ssh-keygen -lf /root/.ssh/id_rsa.pub");
        }
        // On another member, the command would replace this member's key with the wrong one.
        String guard = "test \"$(hostname -s)\" = %s && test -s /root/.ssh/id_rsa.pub".formatted(Shell.word(node));
        return Advice.onNode(
                "on %s, replace the keys root@%s with its current one".formatted(node, node),
                "%s && sed -Ei '/ssh-rsa \\S+ root@%s(\\.|\\s*$)/d' %s && cat /root/.ssh/id_rsa.pub >> %s"
                        .formatted(guard, node, file, file));
    }
}
