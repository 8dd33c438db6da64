package holdfast.remote.remedy;

import holdfast.base.text.Digests;
import java.util.List;

/**
 * What a step declares that it changes. Drift, undo and the order of a rollout depend on this, never on its shell text.
 *
 * @param values as its kind describes them
 * @param isReversed whether the step reverts this effect
 */
public record Effect(Kind kind, List<String> values, boolean isReversed) {

    /** Journals store these names. */
    public enum Kind {
        /** Installs the named package with its dependencies. */
        PACKAGE(false),
        /** Writes a file: its path, and the SHA-256 of its text if that is known. */
        FILE(false),
        /** Enables, disables, masks or unmasks the named unit. */
        UNIT(false),
        /** Creates the named Linux account. */
        ACCOUNT(false),
        /** Sets the expiry date of the named Linux account. */
        ACCOUNT_EXPIRY(false),
        /** Authorizes SSH keys: the account, then their fingerprints. */
        ACCOUNT_KEYS(false),
        /** Logs in to the named cluster member. */
        MEMBER(false),
        /** Has no use unless the run's change to the cluster succeeds. */
        PREPARATION(false),
        /** A command of a check file that declares nothing. */
        UNKNOWN(false),
        // AccessEdits defines the values of the kinds that edit user.cfg.
        REWRITE(true),
        USER(true),
        USER_SETTINGS(true),
        GROUP(true),
        DISABLED_USER(true),
        NO_GROUPS(true),
        TOKEN(true),
        TOKEN_EXPIRY(true),
        TOKEN_SEPARATION(true),
        TOKEN_COMMENT(true),
        ROLE(true),
        PERMISSION(true),
        REMOVAL(true);

        private final boolean editsUsers;

        Kind(boolean editsUsers) {
            this.editsUsers = editsUsers;
        }

        public Effect of(String... values) {
            return new Effect(this, List.of(values), false);
        }

        public boolean mayEditUsers() {
            return this == UNKNOWN || editsUsers();
        }

        /** Whether this kind edits user.cfg. */
        public boolean editsUsers() {
            return editsUsers;
        }
    }

    public Effect {
        values = List.copyOf(values);
    }

    public static Effect file(String path, String text) {
        return Kind.FILE.of(path, Digests.sha256(text));
    }

    /** A name without a type is a service, as for systemctl. */
    public static Effect unit(String name) {
        return Kind.UNIT.of(name.contains(".") ? name : name + ".service");
    }

    public String name() {
        return value(0);
    }

    /** Returns an empty text for a missing value, because the record on a node is untrusted. */
    public String value(int index) {
        return index < values.size() ? values.get(index) : "";
    }

    public boolean applies(Kind wanted) {
        return kind == wanted && !isReversed;
    }

    public boolean reverts(Kind wanted) {
        return kind == wanted && isReversed;
    }

    public Effect reversed() {
        return new Effect(kind, values, !isReversed);
    }

    /** Returns the effects of the undo of a step. */
    public static List<Effect> reversed(List<Effect> effects) {
        return effects.reversed().stream().map(effect -> effect.reversed()).toList();
    }
}
