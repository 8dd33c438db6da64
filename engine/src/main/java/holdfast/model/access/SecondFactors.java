package holdfast.model.access;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * The users' second factors, from a summary of {@code /etc/pve/priv/tfa.cfg}. Its seeds, keys and hashes never leave
 * the node (proxmox-tfa; pve-access-control, TFA.pm).
 *
 * @param users by id
 */
public record SecondFactors(Map<String, OfUser> users) {

    /**
     * One factor.
     *
     * @param type {@code totp}, {@code webauthn}, {@code yubico}, {@code u2f} or {@code recovery}
     * @param enabled whether it can be used to log in
     * @param created seconds since 1970, or 0 if unknown
     * @param left the number of unused recovery keys; 1 for all other types
     */
    public record Factor(String type, boolean enabled, long created, int left) {}

    /**
     * The factors of one user.
     *
     * @param totpLocked whether TOTP is locked after too many wrong codes, until a recovery key is used or it is
     *     unlocked
     * @param lockedUntil the end of a lockout of all factors, in seconds since 1970, or 0
     */
    public record OfUser(List<Factor> factors, boolean totpLocked, long lockedUntil) {
        public OfUser {
            factors = List.copyOf(factors);
        }

        /**
         * Whether a factor can be used. Recovery keys alone count too.
         *
         * @param hasWebauthn whether datacenter.cfg has the setting that WebAuthn keys need
         */
        public boolean active(boolean hasWebauthn) {
            return factors.stream()
                    .anyMatch(factor -> factor.enabled()
                            && factor.left() > 0
                            && (hasWebauthn || !factor.type().equals("webauthn")));
        }

        /** Whether only used recovery keys remain. Proxmox VE still prompts for one, so no login is possible. */
        public boolean isExhausted(boolean hasWebauthn) {
            return has("recovery") && !active(hasWebauthn);
        }

        public boolean has(String type) {
            return factors.stream().anyMatch(factor -> factor.type().equals(type) && factor.enabled());
        }

        public int recoveryKeysLeft() {
            return factors.stream()
                    .filter(factor -> factor.type().equals("recovery") && factor.enabled())
                    .mapToInt(Factor::left)
                    .sum();
        }
    }

    /** The expected rows for the known factor types. */
    public static final String LINES = "lock\\t.*|factor\\t\\S+\\t(?:totp|webauthn|yubico|u2f|x|recovery)\\t.*";

    public static final OfUser NONE = new OfUser(List.of(), false, 0);

    public SecondFactors {
        users = Collections.unmodifiableMap(new TreeMap<>(users));
    }

    /** Returns a copy with the user names converted. */
    SecondFactors withNames(UnaryOperator<String> convert) {
        Map<String, OfUser> renamed = new TreeMap<>();
        users.forEach((user, factors) -> renamed.put(convert.apply(user), factors));
        return new SecondFactors(renamed);
    }

    public OfUser of(String user) {
        return users.getOrDefault(user, NONE);
    }

    /**
     * Parses the tab-separated summary from the node script: {@code lock USER TOTP UNTIL} and {@code factor USER TYPE
     * ENABLED CREATED LEFT}.
     *
     * @throws IllegalArgumentException if a line has another format
     */
    static SecondFactors parse(String summary) {
        Map<String, List<Factor>> factors = new TreeMap<>();
        Map<String, OfUser> locks = new TreeMap<>();
        for (String line : summary.split("\n", -1)) {
            if (line.isBlank()) {
                continue;
            }
            String[] field = line.split("\t", -1);
            if (field.length == 4 && field[0].equals("lock") && Principal.isUser(field[1])) {
                locks.put(field[1], new OfUser(List.of(), field[2].equals("1"), number(field[3])));
                factors.computeIfAbsent(field[1], user -> new ArrayList<>());
            } else if (field.length == 6 && field[0].equals("factor") && Principal.isUser(field[1])) {
                factors.computeIfAbsent(field[1], user -> new ArrayList<>())
                        .add(new Factor(field[2], field[3].equals("1"), number(field[4]), (int)
                                Math.min(1000, number(field[5]))));
            } else {
                throw new IllegalArgumentException("the summary of tfa.cfg contains an invalid line");
            }
        }
        Map<String, OfUser> users = new TreeMap<>();
        factors.forEach((user, list) -> {
            OfUser lock = locks.getOrDefault(user, NONE);
            users.put(user, new OfUser(list, lock.totpLocked(), lock.lockedUntil()));
        });
        return new SecondFactors(users);
    }

    private static long number(String text) {
        if (!text.matches("\\d{1,15}")) {
            throw new IllegalArgumentException("the summary of tfa.cfg contains an invalid number");
        }
        return Long.parseLong(text);
    }
}
