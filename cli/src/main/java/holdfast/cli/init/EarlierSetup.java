package holdfast.cli.init;

import holdfast.base.text.Names;
import holdfast.base.text.PublicKeyLine;
import holdfast.base.text.Shell;
import holdfast.checks.host.ManagedAccounts;
import holdfast.checks.sshd.RootAccess;
import holdfast.model.policy.Admin;
import holdfast.operation.access.AccessHistory;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.RootSession;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What earlier fixes left on a node.
 *
 * @param accounts the administrator accounts that they set up, with their present keys that have no options
 */
record EarlierSetup(List<Admin> accounts, AccessHistory history) {

    static final EarlierSetup NONE = new EarlierSetup(List.of(), new AccessHistory(List.of()));

    private static final int MAX_ACCOUNTS = 200;

    /** The file may be a link to a secret, so only public keys leave the node. */
    private static final String KEYS = """
            file=$(getent passwd "$user" | cut -d : -f 6)/.ssh/authorized_keys
            [ ! -f "$file" ] || sed -En '/^(ssh|ecdsa|sk)-[^ ]+ AAAA/p' "$file"
            """;

    static Reading<EarlierSetup> read(RootSession session, Reading<ManagedAccounts> managed, boolean forPrompts)
            throws NodeException {
        List<Admin> accounts = new ArrayList<>();
        for (String name : managed.stream()
                .flatMap(known -> Stream.concat(known.created().stream(), known.withRule().stream()))
                .filter(name -> Names.isLinuxUser(name) && !name.equals("root"))
                .distinct()
                .sorted()
                .limit(MAX_ACCOUNTS)
                .toList()) {
            RootSession.ScriptResult keys =
                    session.query("user=" + Shell.quote(name) + "\n" + KEYS, Duration.ofSeconds(10), 1 << 20);
            if (!keys.ok()) {
                return Reading.unknown("the keys of %s could not be read", name);
            }
            accounts.add(new Admin(name, PublicKeyLine.in(keys.output())));
        }
        Reading<AccessHistory> records =
                (accounts.isEmpty() && !forPrompts) ? Reading.known(NONE.history()) : AccessHistory.read(session);
        return managed.then(known -> records).map(history -> new EarlierSetup(accounts, history));
    }

    /** Returns the run that ended this access. A key that an administrator has lost is not approved for root either. */
    Optional<AccessHistory.Run> ended(RootAccess.Key key) {
        return history.offboarded(key.user())
                .or(() -> history.removed(key.user(), key.fingerprint()))
                .or(() -> accounts.stream()
                        .filter(admin -> key.user().equals("root"))
                        .flatMap(admin -> history
                                .removed(admin.name(), key.fingerprint())
                                .or(() -> history.offboarded(admin.name())
                                        .filter(run -> admin.fingerprints().contains(key.fingerprint())))
                                .stream())
                        .findFirst());
    }
}
