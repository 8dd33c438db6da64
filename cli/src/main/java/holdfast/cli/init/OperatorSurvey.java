package holdfast.cli.init;

import holdfast.base.text.PublicKeyLine;
import holdfast.base.text.Shell;
import holdfast.cli.console.Notices;
import holdfast.cli.options.Connections;
import holdfast.inventory.Assignment;
import holdfast.model.accounts.NodeKeys.KeyLine;
import holdfast.model.service.SshdAdmission;
import holdfast.operation.operator.AdminLogins;
import holdfast.operation.operator.LocalRun;
import holdfast.operation.operator.OperatorSession;
import holdfast.remote.node.NodeException;
import holdfast.remote.session.Controller;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * How the operator can log in from their own computer, when {@code init} runs on a node.
 *
 * @param keys the keys that an account with root access accepts without restrictions, apart from those of nodes
 * @param nodeKeys the fingerprints of the keys that are never the operator's
 * @param passwordUsers the accounts with root access whose password sshd accepts
 */
record OperatorSurvey(LocalRun run, List<PublicKeyLine> keys, Set<String> nodeKeys, List<String> passwordUsers) {
    private static final int FORKS = 32;

    /** Returns empty on any other machine. */
    static Optional<OperatorSurvey> of(Survey survey, Connections ssh, Notices notices) throws InterruptedException {
        if (survey.isEmpty() || Controller.ifProxmox().isEmpty()) {
            return Optional.empty();
        }
        return ssh.on(
                survey.hosts(),
                notices,
                (sessions, nodes, progress) ->
                        LocalRun.detect(sessions, nodes, FORKS).map(run -> read(sessions, run)));
    }

    private static OperatorSurvey read(Sessions sessions, LocalRun run) {
        String host = run.session()
                .ssh()
                .map(OperatorSession.Ssh::node)
                .filter(run.nodes()::containsKey)
                .orElse(run.nodes().keySet().iterator().next());
        Assignment node = run.node(host).assignment();
        OperatorSurvey unread = new OperatorSurvey(run, List.of(), Set.of(), List.of());
        try (RootSession session = sessions.open(node.target())) {
            Optional<AdminLogins> logins = AdminLogins.read(run, node, session).toOptional();
            if (logins.isEmpty()) {
                return unread;
            }
            List<String> passwordUsers = logins.get().working().stream()
                    .filter(SshdAdmission::byPassword)
                    .map(login -> login.path().user())
                    .distinct()
                    .toList();
            return new OperatorSurvey(
                    run, keys(session, logins.get()), logins.get().nodeKeys(), passwordUsers);
        } catch (NodeException e) {
            return unread;
        }
    }

    /** A copy of a key without its options would widen its access, and the options can contain a password. */
    private static List<PublicKeyLine> keys(RootSession session, AdminLogins logins) throws NodeException {
        List<String> fingerprints = logins.all().stream()
                .map(login -> login.path().method())
                .filter(method -> !logins.nodeKeys().contains(method))
                .toList();
        List<String> files = logins.keys()
                .authorized()
                .filter(line -> fingerprints.contains(line.fingerprint()))
                .map(KeyLine::path)
                .distinct()
                .map(Shell::quote)
                .toList();
        if (files.isEmpty()) {
            return List.of();
        }
        String output = session.query(
                        "sed -Esn '/^(ssh|ecdsa|sk)-[^ ]+ AAAA/p' " + String.join(" ", files),
                        Duration.ofSeconds(10),
                        1 << 20)
                .output();
        List<PublicKeyLine> keys = new ArrayList<>();
        for (PublicKeyLine key : PublicKeyLine.in(output)) {
            boolean isNew = keys.stream().noneMatch(other -> other.fingerprint().equals(key.fingerprint()));
            if (isNew && fingerprints.contains(key.fingerprint())) {
                keys.add(key);
            }
        }
        return keys;
    }

    OperatorSession session() {
        return run.session();
    }

    /** Returns the key of the operator's session, if it can be copied to another account. */
    Optional<PublicKeyLine> sessionKey() {
        return keys.stream()
                .filter(key -> session().key().equals(Optional.of(key.fingerprint())))
                .findFirst();
    }
}
