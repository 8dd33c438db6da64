package holdfast.cli.options;

import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.checks.sshd.SshRootLogin;
import holdfast.model.policy.Admin;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.JournalDirectory;
import holdfast.operation.journal.JournalException;
import holdfast.operation.journal.RecordedRun;
import holdfast.remote.node.Connection;
import holdfast.remote.node.Connector;
import holdfast.remote.node.HostKeyScanner;
import holdfast.remote.node.LoginFailure;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.Target;
import holdfast.remote.node.ssh.LoginRefused;
import holdfast.remote.probe.LoginTest;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Corrects the advice for a refused login with what the journals and the policy show about root and the accounts. */
final class RootLoginHint implements Connector {

    private final Connector connector;
    private final Supplier<JournalDirectory> history;
    private final Predicate<Target> usesUserSetting;
    private final Function<Target, Optional<Path>> inventoryFile;
    private final Function<Target, List<Admin>> admins;

    /** The run that disabled root's login, by node; read at the first refusal. */
    private @Nullable Map<String, String> runs;

    private @Nullable List<RecordedRun.Summary> summaries;

    RootLoginHint(
            Connector connector,
            Supplier<JournalDirectory> history,
            Predicate<Target> usesUserSetting,
            Function<Target, Optional<Path>> inventoryFile,
            Function<Target, List<Admin>> admins) {
        this.admins = admins;
        this.inventoryFile = inventoryFile;
        this.usesUserSetting = usesUserSetting;
        this.history = history;
        this.connector = connector;
    }

    @Override
    public Connection open(Target target, Consumer<Phase> progress) throws NodeException {
        try {
            return connector.open(target, progress);
        } catch (NodeException e) {
            throw explained(target, e).causedBy(e.loginFailure());
        }
    }

    @Override
    public Connection openUrgently(Target target, Consumer<Phase> progress) throws NodeException {
        return connector.openUrgently(target, progress);
    }

    @Override
    public Optional<KeyLogin> keyLogin(Target target, LoginTest test) throws NodeException {
        return connector.keyLogin(target, test);
    }

    @Override
    public boolean namesUnlistedKey(Target target) throws NodeException {
        return connector.namesUnlistedKey(target);
    }

    @Override
    public Optional<HostKeyScanner> scanner() {
        return connector.scanner();
    }

    @Override
    public void close() {
        connector.close();
    }

    private NodeException explained(Target target, NodeException e) {
        if (!e.loginFailure().equals(Optional.of(LoginFailure.DENIED))
                || !(e.getCause() instanceof LoginRefused refused)) {
            return e;
        }
        Optional<String> account = accountOf(target, refused);
        if (!refused.user().equals("root")) {
            return usesUserSetting.test(target)
                    ? new NodeException(
                            refused,
                            e.phase(),
                            "%s: %s is your user setting. If the node is new or restored and lacks that account, run 'holdfast inventory sync --restored %s'; otherwise %s",
                            refused.problem(),
                            refused.user(),
                            Clean.line(target.name(), TextSize.NAME),
                            refused.advice())
                    : naming(account, refused, e);
        }
        Optional<String> undo = refused.triedPassword() ? Optional.empty() : undoToPassword(target);
        if (undo.isPresent()) {
            return new NodeException(
                    e,
                    e.phase(),
                    "%s: run %s undid the fix that replaced root's password with a key login. Use -k, which a scheduled scan cannot do, or restore the key login: holdfast fix -k",
                    refused.problem(),
                    undo.get());
        }
        String run = runs().get(target.name());
        return run == null
                ? naming(account, refused, e)
                : new NodeException(
                        e,
                        e.phase(),
                        "%s: run %s disabled root's SSH login. In the inventory, set ansible_user to %s and ansible_become to true. If the node was reinstalled since: holdfast fix -k",
                        refused.problem(),
                        run,
                        account.orElse("another user"));
    }

    /** Returns the policy's account for one of the offered keys, preferably the one that was tried. */
    private Optional<String> accountOf(Target target, LoginRefused refused) {
        List<String> names = admins.apply(target).stream()
                .filter(admin -> !Collections.disjoint(admin.fingerprints(), refused.offeredKeys()))
                .map(Admin::name)
                .toList();
        return names.contains(refused.user())
                ? Optional.of(refused.user())
                : names.stream().findFirst();
    }

    /** A new clone has no journal, so only the policy shows which login should work. */
    private static NodeException naming(Optional<String> account, LoginRefused refused, NodeException e) {
        if (account.isEmpty()) {
            return e;
        }
        String step = account.get().equals(refused.user())
                ? "If the node does not have that account yet, run a fix as root first"
                : "If a fix has created that account, set 'ansible_user: %s' and 'ansible_become: true' in the inventory"
                        .formatted(account.get());
        return new NodeException(
                refused,
                e.phase(),
                "%s: the policy lists the offered key for the account %s. %s. Other causes: %s",
                refused.problem(),
                account.get(),
                step,
                refused.advice());
    }

    /** Returns the latest run that changed the node, if it is an undo that needed the password. */
    private Optional<String> undoToPassword(Target target) {
        return summaries().reversed().stream()
                .filter(run -> run.changedNodes().contains(target.name()))
                .filter(run -> isInInventory(target, run.started().inventory()))
                .findFirst()
                .filter(run -> run.started().undoes().isPresent())
                .filter(run -> run.started().options().contains("-k"))
                .map(RecordedRun.Summary::id);
    }

    /** Another project can have a host of the same name. */
    private boolean isInInventory(Target target, List<String> sources) {
        return inventoryFile
                .apply(target)
                .filter(file -> sources.stream().anyMatch(file::startsWith))
                .isPresent();
    }

    private synchronized List<RecordedRun.Summary> summaries() {
        if (summaries == null) {
            try {
                summaries = history.get().all(unreadable -> {});
            } catch (JournalException e) {
                summaries = List.of();
            }
        }
        return summaries;
    }

    private synchronized Map<String, String> runs() {
        if (runs == null) {
            Map<String, String> found = new HashMap<>();
            try {
                JournalDirectory journals = history.get();
                for (RecordedRun.Summary summary : summaries()) {
                    note(journals.read(summary.id()), found);
                }
            } catch (JournalException e) {
                // An incomplete history could name the wrong run; the general advice still applies.
                found.clear();
            }
            runs = found;
        }
        return runs;
    }

    private static void note(RecordedRun run, Map<String, String> found) {
        for (Entry.Planned planned : run.planned().values()) {
            if (run.stateOf(planned.target()).orElse(null) != Entry.State.APPLIED) {
                continue;
            }
            for (Entry.FileChange file : planned.files()) {
                if (!file.path().equals(SshRootLogin.DROP_IN)) {
                    continue;
                }
                String text = new String(Base64.getDecoder().decode(file.after().orElse("")), UTF_8);
                if (SshRootLogin.disablesRoot(text)) {
                    found.putIfAbsent(planned.node(), run.id());
                } else {
                    found.remove(planned.node());
                }
            }
        }
    }
}
