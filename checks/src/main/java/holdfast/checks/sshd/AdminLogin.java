package holdfast.checks.sshd;

import holdfast.audit.check.FaultMessage;
import holdfast.checks.sshd.LoginKeys.KeyFile;
import holdfast.checks.sshd.LoginKeys.LoginKey;
import holdfast.checks.sshd.LoginKeys.State;
import holdfast.model.accounts.Account;
import holdfast.model.accounts.Accounts;
import holdfast.model.accounts.KeyAccess;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Probe;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads from sshd's configuration whether an administrator account can log in from the controller. */
public final class AdminLogin {

    private static final Comparator<Sshd.Caller> CONTROLLER_FIRST =
            Comparator.comparing(caller -> caller.kind() != Sshd.Kind.CLIENT);

    /** The faults that the account's fix removes. */
    private static final Set<String> FIXED = Set.of("no-key", "no-principal", "no-sudo", "sudo-password-locked");

    private AdminLogin() {}

    public static Probe<KeyAccess> probe(Policy policy, String user) {
        return Probe.both(Sshd.probe(policy), Accounts.probe(policy), (sshd, accounts) -> access(user, sshd, accounts));
    }

    private static KeyAccess access(String user, Sshd sshd, Accounts accounts) {
        for (Account account : accounts.all()) {
            if (account.name().equals(user)) {
                return existing(account, sshd, accounts);
            }
        }
        return predicted(user, sshd);
    }

    private static KeyAccess existing(Account account, Sshd sshd, Accounts accounts) {
        Optional<EmergencyLogin> found = sshd.keys().logins().stream()
                .filter(caller -> caller.user().equals(account.name()))
                .min(CONTROLLER_FIRST)
                .map(caller -> new EmergencyLogin(account, caller, sshd, accounts));
        if (found.isEmpty()) {
            return new KeyAccess(
                    List.of(),
                    Set.of(),
                    Set.of(),
                    Optional.empty(),
                    List.of("sshd's settings for this user were not queried"));
        }
        EmergencyLogin login = found.get();
        List<KeyFile> files = sshd.keys().of(account.name());
        List<KeyAccess.Key> keys = files.stream().flatMap(AdminLogin::keysIn).toList();
        Stream<String> unreadable =
                files.stream().filter(file -> file.state() == State.HANGS).map(file -> file.path() + " cannot be read");
        return new KeyAccess(
                keys,
                fingerprints(login.usableKeys()),
                fingerprints(login.keysForOtherSources()),
                remainingFault(login),
                Stream.concat(sshd.keys().error().stream(), unreadable).toList());
    }

    private static Stream<KeyAccess.Key> keysIn(KeyFile file) {
        return file.keys().stream().map(key -> new KeyAccess.Key(file.path(), key.fingerprint(), key.describe()));
    }

    /** Returns the first fault that the account's fix does not remove. A key for other sources is no fault. */
    private static Optional<String> remainingFault(EmergencyLogin login) {
        Set<String> ignored = new HashSet<>(FIXED);
        if (login.keysForOtherSources().findAny().isPresent()) {
            ignored.add(ObstacleMessages.KEY_OPTION);
        }
        return login.reportedObstacles().stream()
                .map(new ObstacleMessages(login)::of)
                .filter(fault -> !ignored.contains(fault.id().key()))
                .map(FaultMessage::text)
                .findFirst();
    }

    /** The user "nobody" represents every user that no Match block names. */
    private static KeyAccess predicted(String user, Sshd sshd) {
        Optional<String> obstacle = connection(user, sshd)
                .or(() -> connection("nobody", sshd))
                .flatMap(caller -> obstacle(user, caller, sshd));
        return new KeyAccess(List.of(), Set.of(), Set.of(), obstacle, List.of());
    }

    private static Optional<Sshd.Caller> connection(String user, Sshd sshd) {
        return sshd.callers().stream()
                .filter(caller -> caller.user().equals(user))
                .min(CONTROLLER_FIRST);
    }

    private static Optional<String> obstacle(String user, Sshd.Caller caller, Sshd sshd) {
        String methods = caller.settings().getOrDefault("authenticationmethods", "any");
        Sshd.Caller asUser = new Sshd.Caller(
                user, caller.address(), caller.to(), caller.kind(), caller.settings(), caller.rootGroups());
        List<Restriction> lists = Restriction.ofAllowLists(asUser, List.of(user));
        if (!lists.isEmpty()) {
            return Optional.of(ObstacleMessages.notAllowed(lists.getFirst(), sshd));
        }
        if (!caller.setting("pubkeyauthentication").equals("yes")) {
            return Optional.of("sshd does not accept public keys from " + caller.from());
        }
        return Stream.of(methods.split(" ")).anyMatch(list -> list.matches("any|publickey"))
                ? Optional.empty()
                : Optional.of(caller.whyKeyIsNotEnough("a key"));
    }

    private static Set<String> fingerprints(Stream<LoginKey> keys) {
        return keys.map(LoginKey::fingerprint).collect(Collectors.toSet());
    }
}
