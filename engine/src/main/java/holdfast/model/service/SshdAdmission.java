package holdfast.model.service;

import holdfast.base.text.Cidr;
import holdfast.model.accounts.AccessPath;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What sshd's files say about one credential of one account, from one address.
 *
 * @param path the user, with a key's fingerprint or the password. {@link AccessPath#KEY} represents certificates, and
 *     the keys that a command returns
 * @param obstacles the keywords that refuse the login, in lower case
 */
public record SshdAdmission(AccessPath path, Cidr source, Set<String> obstacles) {
    /** The obstacle of a credential that sshd accepts only after another one. */
    public static final String FIRST_FACTOR = "first factor";

    private static final String METHODS = "authenticationmethods";

    /** Returns the read-only command that queries sshd for each user and address. */
    public static String command(Collection<String> users, Collection<Cidr> sources) {
        List<String> logins = new ArrayList<>();
        for (String user : users) {
            sources.forEach(source -> logins.add(user + "/key/" + source.shortest()));
        }
        return ServiceProbe.sshd(LoadScope.ALL, logins);
    }

    /** Returns an entry for each of the accounts' keys, and one for the password, whether or not it is set. */
    public static Reading<List<SshdAdmission>> parse(Sections output) {
        if (!output.text("state").matches("examined"::equals)
                || output.section("rejected").isPresent()) {
            return Reading.unknown("sshd did not report its settings");
        }
        List<SshdAdmission> all = new ArrayList<>();
        try {
            for (int i = 0; output.section("login " + i).isPresent(); i++) {
                String text = output.required("login " + i);
                if (!text.isEmpty()) {
                    all.addAll(of(SshdLogin.parse(text)));
                }
            }
        } catch (IllegalArgumentException | IndexOutOfBoundsException _) {
            return Reading.unknown("sshd's settings were not recognized");
        }
        return Reading.known(all);
    }

    private static List<SshdAdmission> of(SshdLogin login) {
        Optional<Cidr> source = Cidr.parse(login.client().source());
        if (login.client().role() != SshdLogin.Role.POLICY || source.isEmpty()) {
            return List.of();
        }
        List<SshdAdmission> all = new ArrayList<>();
        all.add(of(login, source.get(), AccessPath.PASSWORD, login.againstPassword()));
        for (SshdLogin.AuthorizedKey key : login.keys()) {
            all.add(of(login, source.get(), key.fingerprint(), login.againstKeys(List.of(key))));
        }
        if (login.hasOtherKeys()) {
            all.add(of(login, source.get(), AccessPath.KEY, login.againstKeys(List.of())));
        }
        return all;
    }

    private static SshdAdmission of(SshdLogin login, Cidr source, String method, List<String> againstMethod) {
        List<String> obstacles = new ArrayList<>(login.againstAccount());
        obstacles.addAll(againstMethod);
        String last = method.equals(AccessPath.PASSWORD) ? "password|keyboard-interactive(:\\w+)?" : "publickey";
        boolean completesLogin =
                Stream.of(login.setting(METHODS).split(" ")).anyMatch(list -> list.matches(".+,(" + last + ")"));
        if (completesLogin && obstacles.contains(METHODS)) {
            obstacles.remove(METHODS);
            obstacles.add(FIRST_FACTOR);
        }
        return new SshdAdmission(AccessPath.login(login.client().user(), method), source, Set.copyOf(obstacles));
    }

    public boolean works() {
        return obstacles.isEmpty();
    }

    public boolean byPassword() {
        return path.method().equals(AccessPath.PASSWORD);
    }
}
