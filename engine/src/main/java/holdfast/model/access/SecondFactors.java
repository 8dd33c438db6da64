package holdfast.model.access;

import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.KeywordLine;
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

    private record LockRow(
            String user,
            boolean totpLocked,
            @FieldSyntax("\\d{1,15}") long until) {}

    private record FactorRow(
            String user,
            @FieldSyntax(".*") String type,
            boolean enabled,
            @FieldSyntax("\\d{1,15}") long created,
            @FieldSyntax("\\d{1,15}") long left) {}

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
     * Parses the summary from the node script.
     *
     * @throws IllegalArgumentException if a line has another format
     */
    static SecondFactors parse(String summary) {
        Map<String, List<Factor>> factors = new TreeMap<>();
        Map<String, OfUser> locks = new TreeMap<>();
        for (KeywordLine line : KeywordLine.all(summary)) {
            if (line.keyword().equals("lock")) {
                LockRow row = line.parse(LockRow.class)
                        .filter(lock -> Principal.isUser(lock.user()))
                        .orElseThrow(SecondFactors::invalid);
                locks.put(row.user(), new OfUser(List.of(), row.totpLocked(), row.until()));
                factors.computeIfAbsent(row.user(), user -> new ArrayList<>());
            } else if (line.keyword().equals("factor")) {
                FactorRow row = line.parse(FactorRow.class)
                        .filter(factor -> Principal.isUser(factor.user()))
                        .orElseThrow(SecondFactors::invalid);
                factors.computeIfAbsent(row.user(), user -> new ArrayList<>())
                        .add(new Factor(row.type(), row.enabled(), row.created(), (int) Math.min(1000, row.left())));
            } else if (!line.keyword().isBlank() || !line.rest().isBlank()) {
                throw invalid();
            }
        }
        Map<String, OfUser> users = new TreeMap<>();
        factors.forEach((user, list) -> {
            OfUser lock = locks.getOrDefault(user, NONE);
            users.put(user, new OfUser(list, lock.totpLocked(), lock.lockedUntil()));
        });
        return new SecondFactors(users);
    }

    private static IllegalArgumentException invalid() {
        return new IllegalArgumentException("the summary of tfa.cfg contains an invalid line");
    }
}
