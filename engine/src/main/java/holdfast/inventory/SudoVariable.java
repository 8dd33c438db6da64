package holdfast.inventory;

import holdfast.base.text.Clean;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.Value.Scalar;
import holdfast.inventory.ansible.Jinja;
import holdfast.inventory.ansible.UnreadableValueException;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.Secret;
import holdfast.remote.node.SudoPassword;
import java.util.List;
import java.util.Optional;

/** Reads {@code ansible_become_password} and its aliases, which are used only if they are encrypted. */
final class SudoVariable {

    /** In Ansible's order of precedence. */
    static final List<String> NAMES = List.of("ansible_sudo_pass", "ansible_become_pass", "ansible_become_password");

    private SudoVariable() {}

    /** Returns the password without decrypting it; empty if it is unset or plain text. */
    static Optional<SudoPassword> read(HostVariables vars) {
        for (String name : NAMES) {
            Value value = vars.written(name);
            if (value instanceof Scalar scalar && (vars.isEncrypted(scalar) || Jinja.isTemplate(scalar.text()))) {
                String origin = Clean.line("%s (%s)".formatted(name, scalar.where()));
                return Optional.of(new SudoPassword(origin, () -> decrypt(vars, scalar, origin)));
            }
            if (value != null) {
                break;
            }
        }
        return Optional.empty();
    }

    private static Secret decrypt(HostVariables vars, Scalar scalar, String origin) throws NodeException {
        try {
            // "echo PASSWORD | ansible-vault encrypt_string" also encrypts the newline.
            String text = vars.decrypted(scalar).replaceFirst("\r?\n\\z", "");
            if (text.contains("\n") || text.contains("\r")) {
                // sudo would count each line as an attempt.
                throw new UnreadableValueException("has more than one line: correct it, or use -K");
            }
            return Secret.of(text.toCharArray());
        } catch (UnreadableValueException e) {
            throw new NodeException(e, Phase.BECOME, "the sudo password in %s %s", origin, Clean.line(e.why()));
        }
    }
}
