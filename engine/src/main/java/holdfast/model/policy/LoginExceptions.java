package holdfast.model.policy;

import holdfast.base.text.Cidr;
import java.util.List;
import java.util.stream.Stream;

/**
 * The SSH logins that the policy keeps in spite of {@code sshd.root_login} and {@code sshd.password_authentication}.
 *
 * @param rootFrom the sources from which root logs in with a key
 */
public record LoginExceptions(List<Cidr> rootFrom, List<Password> passwords) {

    /** A user that logs in with a password. */
    public record Password(String user, List<Cidr> from) {
        public Password {
            from = List.copyOf(from);
        }

        @Override
        public String toString() {
            return "%s from %s".formatted(user, Cidr.list(from));
        }
    }

    public LoginExceptions {
        rootFrom = List.copyOf(rootFrom);
        passwords = List.copyOf(passwords);
    }

    /** Returns the sources from which this user logs in with a password. */
    public List<Cidr> passwordFrom(String user) {
        return passwords.stream()
                .filter(entry -> entry.user().equals(user))
                .flatMap(entry -> entry.from().stream())
                .distinct()
                .toList();
    }

    public boolean allowsPassword(String user, Cidr source) {
        return source.isWithin(passwordFrom(user));
    }

    /** Returns root's access from a source. sshd cannot accept root's password and refuse root's keys. */
    public RootLogin rootLogin(Cidr source) {
        if (allowsPassword("root", source)) {
            return RootLogin.YES;
        }
        return source.isWithin(rootFrom) ? RootLogin.PROHIBIT_PASSWORD : RootLogin.NO;
    }

    public List<String> passwordUsers() {
        return passwords.stream().map(Password::user).distinct().toList();
    }

    /** Returns the sources from which root logs in, by either method. */
    public List<Cidr> rootSources() {
        return Stream.concat(rootFrom.stream(), passwordFrom("root").stream())
                .distinct()
                .toList();
    }

    /** Returns the sources of all entries. */
    public List<Cidr> sources() {
        return Stream.concat(rootFrom.stream(), passwords.stream().flatMap(entry -> entry.from().stream()))
                .distinct()
                .toList();
    }
}
