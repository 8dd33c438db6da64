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

    private KeyRemovalAdvice() {}

    /** A file has no fingerprints, so the step has a command only if the key's comment identifies its line. */
    static Advice deletion(String verb, FailingKey failing) {
        String path = failing.file().path();
        String comment = failing.key().comment();
        String instruction = "%s %s from %s".formatted(verb, failing.key().describe(), path);
        boolean isUnique = failing.file().keys().stream()
                .filter(key -> !key.fingerprint().equals(failing.fingerprint()))
                .noneMatch(key -> key.comment().endsWith(comment));
        if (!isUnique || !comment.matches("[\\w@. -]{1,100}")) {
            return Advice.of(instruction + "; this lists the keys in their order: ssh-keygen -lf " + Shell.word(path));
        }
        String script = "/\\s%s\\s*$/d".formatted(comment.replace(".", "\\."));
        return Advice.onNode(instruction, "sed -i %s %s".formatted(Shell.quote(script), Shell.word(path)));
    }

    static List<Advice> replacement(List<FailingKey> weak) {
        List<Advice> steps = new ArrayList<>();
        steps.add(Advice.of("have the key's owner generate a new key with 'ssh-keygen -t ed25519'"));
        weak.stream()
                .map(failing -> Shell.word(failing.file().path()))
                .distinct()
                .forEach(file -> steps.add(Advice.onNode("add the new public key", "echo 'PUBLIC_KEY' >> " + file)));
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
        return Advice.onNode(
                "on %s, replace the keys root@%s with its current one".formatted(node, node),
                "sed -Ei '/ssh-rsa \\S+ root@%s(\\.|\\s*$)/d' %s && cat /root/.ssh/id_rsa.pub >> %s"
                        .formatted(node, file, file));
    }
}
