package holdfast.cli.init;

import holdfast.base.text.Cidr;
import holdfast.base.text.PublicKeyLine;
import holdfast.checks.sshd.RecentLogins;
import holdfast.checks.sshd.RootAccess;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.UsageError;
import holdfast.inventory.Host;
import holdfast.model.accounts.AccessPath;
import holdfast.model.policy.Admin;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.operation.operator.LocalRun;
import holdfast.operation.operator.OperatorSession;
import holdfast.remote.probe.LoginUsed;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides how the operator and holdfast each keep their login when {@code init} runs on a node. There, holdfast's key and
 * address are the node's, and the operator's are those of the session.
 */
record OperatorQuestions(OperatorSurvey operator, PolicyDraft draft, Prompts prompts) {
    private static final String HOW_TO_CREATE_KEY = """
            To create a key, run this on your own computer, not on the node (on Windows, in PowerShell):
              ssh-keygen -t ed25519
            Then show the public key, and paste that line here:
              cat ~/.ssh/id_ed25519.pub""";

    /** Says what is known about the session. */
    void introduce() {
        OperatorSession session = operator.session();
        prompts.terminal().out().blankLine();
        say("holdfast runs on the node %s, so its key and its address are not yours."
                .formatted(operator.run().machine()));
        say(
                session.kind() == OperatorSession.Kind.UNKNOWN
                        ? "It cannot determine how you have logged in, as in a job, a tunnel or a shared tmux session."
                        : "Your session is %s.".formatted(session.describe()));
        if (session.key().filter(operator.nodeKeys()::contains).isPresent()) {
            say("That key was created on a node, so it does not count as yours.");
        }
    }

    /**
     * Returns the survey as if the operator had logged in, so that the other questions propose the operator's key.
     *
     * @param wantsAccount the value of {@code --admin-user}: whether it names an account; empty without the option
     */
    Survey asOperator(Survey found, Optional<Boolean> wantsAccount) {
        boolean keepsOwnAccount = hasSudoKeyLogin(found) && !wantsAccount.orElse(false);
        boolean needsKey = wantsAccount.orElseGet(() -> !keepsOwnAccount && !draft.has(found, this::keepsKeyLogin));
        warnOfNodeKeys(found);
        Optional<PublicKeyLine> key = operator.sessionKey().or(() -> needsKey ? askForKey(found) : Optional.empty());
        if (key.isEmpty() && wantsAccount.orElse(false)) {
            say(
                    "warning: --admin-user sets up no account, because your public key is not known. To paste it, run init in a terminal without --yes.");
        }
        Optional<String> fingerprint = key.map(PublicKeyLine::fingerprint)
                .or(() -> operator.session().key().filter(own -> keepsOwnAccount));
        String user = keepsOwnAccount ? operator.session().login().orElseThrow().user() : "root";
        LoginUsed login = new LoginUsed(user, fingerprint.isPresent(), fingerprint, Optional.empty());
        List<Survey.Node> nodes = new ArrayList<>();
        for (Survey.Node node : found.nodes()) {
            nodes.add(node.seenBy(login, key.map(PublicKeyLine::text), recent -> isOthers(recent, fingerprint)));
        }
        return new Survey(nodes, found.errors(), found.others(), found.waived());
    }

    /** Whether the operator's own key opens an account with sudo on every node. No fix ends such a login. */
    private boolean hasSudoKeyLogin(Survey found) {
        OperatorSession session = operator.session();
        Optional<String> key = session.key().filter(own -> !operator.nodeKeys().contains(own));
        if (key.isEmpty()) {
            return false;
        }
        String user = session.login().orElseThrow().user();
        // The key of a certificate authority is listed for no account.
        Predicate<RootAccess> acceptsKey = access -> access.users().contains(user)
                && access.keys().stream()
                        .anyMatch(listed -> listed.fingerprint().equals(key.get())
                                && (listed.user().equals(user)
                                        || operator.sessionKey().isEmpty()));
        return found.nodes().stream().allMatch(node -> node.access().matches(acceptsKey));
    }

    /** Whether the policy has an account that can be the operator's. A session with a password speaks against that. */
    private boolean keepsKeyLogin(Policy policy) {
        Optional<String> passwordUser = operator.session()
                .login()
                .filter(login -> login.method().equals(AccessPath.PASSWORD))
                .map(AccessPath::user);
        return hasAccount(policy) && passwordUser.isEmpty();
    }

    /** An account with the node's own key gives root access to everything that can read that key. */
    private void warnOfNodeKeys(Survey found) {
        boolean logsInAsRoot =
                found.nodes().stream().allMatch(node -> node.login().user().equals("root"));
        for (Admin admin : logsInAsRoot
                ? draft.effective(found.hosts().getFirst()).get(PolicyKeys.HOST_ADMINS)
                : List.<Admin>of()) {
            List<String> ofNode = admin.fingerprints().stream()
                    .filter(operator.nodeKeys()::contains)
                    .toList();
            if (!ofNode.isEmpty()) {
                say(
                        "warning: host.admins lets the node's own key log in as %s from any address. To remove it, run afterward:"
                                .formatted(admin.name()));
                say("  "
                        + PolicyEntry.remove(
                                        PolicyKeys.HOST_ADMINS,
                                        ofNode.equals(admin.fingerprints()) ? admin.name() : ofNode.getFirst())
                                .command());
            }
        }
    }

    private boolean hasAccount(Policy policy) {
        return policy.allAdminKeys().stream()
                        .anyMatch(key -> !operator.nodeKeys().contains(key.fingerprint()))
                || policy.get(PolicyKeys.SSHD_BREAK_GLASS).stream().anyMatch(user -> !user.equals("root"));
    }

    /** Whether a recent login is neither the cluster's nor the operator's. */
    private boolean isOthers(RecentLogins.Login login, Optional<String> ownKey) {
        OperatorSession session = operator.session();
        boolean isFromOperator =
                session.computer().filter(own -> own.covers(login.source())).isPresent();
        boolean hasOwnCredential = ownKey.equals(Optional.of(login.key()))
                || session.sharesCredential(AccessPath.login(login.user(), login.key()));
        return !operator.run().isInside(login.source()) && !(isFromOperator && hasOwnCredential);
    }

    private Optional<PublicKeyLine> askForKey(Survey found) {
        if (!prompts.enabled()) {
            return Optional.empty();
        }
        say("With your SSH key, holdfast fix can set up an administrator account, and end password logins.");
        List<PublicKeyLine> known = new ArrayList<>(operator.keys());
        for (PublicKeyLine key : draft.effective(found.hosts().getFirst()).allAdminKeys()) {
            boolean isNew =
                    known.stream().noneMatch(other -> other.fingerprint().equals(key.fingerprint()));
            if (isNew && !operator.nodeKeys().contains(key.fingerprint())) {
                known.add(key);
            }
        }
        if (!known.isEmpty()) {
            say("These keys have root access, or get it by the policy. If one of them is yours, type its number:");
            for (int i = 0; i < known.size(); i++) {
                say("  %d  %s".formatted(i + 1, known.get(i).describe()));
            }
        }
        HOW_TO_CREATE_KEY.lines().forEach(this::say);
        return prompts.optional("Your public key", Optional.empty(), answer -> key(answer, known, found));
    }

    /** The message never repeats the answer, which can be a part of a private key. */
    private PublicKeyLine key(String answer, List<PublicKeyLine> known, Survey found) {
        if (answer.matches("[1-9]\\d?") && Integer.parseInt(answer) <= known.size()) {
            return known.get(Integer.parseInt(answer) - 1);
        }
        PublicKeyLine key = PublicKeyLine.in(answer).stream()
                .findFirst()
                .orElseThrow(
                        () -> new UsageError(
                                "that is not a complete public key; paste the one line of the .pub file, which starts with a word such as ssh-ed25519, or type 'none'"));
        boolean isFromNode = nodeNames(found).anyMatch(name -> (key.comment() + ".").startsWith("root@" + name + "."));
        if (isFromNode || operator.nodeKeys().contains(key.fingerprint())) {
            throw new UsageError("that key was created on a node; create one on your own computer, or type 'none'");
        }
        return key;
    }

    private static Stream<String> nodeNames(Survey found) {
        return found.nodes().stream()
                .flatMap(node -> node.place().view().stream())
                .flatMap(view -> Stream.concat(Stream.of(view.nodeName()), view.memberNames().stream()));
    }

    /** Keeps root's key login for the addresses from which holdfast connects. The members have that login anyway. */
    void keepOwnLogin(Survey cluster) {
        Map<String, String> comments = new LinkedHashMap<>();
        for (Survey.Node surveyed : cluster.nodes()) {
            Host host = surveyed.place().host();
            LocalRun.Node node = operator.run().nodes().get(host.name());
            // A node of another cluster sees one of this machine's addresses.
            Optional<Cidr> source = node != null
                    ? node.own()
                            .map(LocalRun.OwnLogin::source)
                            .filter(own -> !node.members().contains(own))
                    : surveyed.access().toOptional().flatMap(access -> access.client());
            if (source.isPresent() && surveyed.login().user().equals("root")) {
                comments.put(
                        source.get().shortest(), "holdfast on " + operator.run().machine());
            }
        }
        draft.approve(cluster, PolicyKeys.SSHD_ROOT_LOGIN_FROM, List.copyOf(comments.keySet()), comments);
        cluster.nodes().stream()
                .map(Survey.Node::login)
                .filter(login -> !login.user().equals("root") && login.key().isPresent())
                .filter(login -> !login.key().equals(operator.session().key()))
                .findFirst()
                .ifPresent(login -> adviseRestriction(login.user()));
    }

    private void adviseRestriction(String user) {
        List<Cidr> sources = operator.run().nodes().values().stream()
                .flatMap(node -> node.own().stream())
                .map(LocalRun.OwnLogin::source)
                .distinct()
                .toList();
        say(
                "warning: holdfast logs in as %s with a key that is stored on this node, and no fix limits that login to the cluster. To limit it, start its line in ~%s/.ssh/authorized_keys with: from=\"%s\""
                        .formatted(
                                user,
                                user,
                                String.join(
                                        ",",
                                        sources.stream().map(Cidr::shortest).toList())));
    }

    /**
     * Keeps the operator's present login if the policy has no account with the operator's key.
     *
     * @param cluster a part of the result of {@link #asOperator}
     */
    void keepOperatorsLogin(Survey cluster) {
        if (draft.has(cluster, policy -> policy.allAdminKeys().stream().anyMatch(cluster::isOwnKey))) {
            return;
        }
        if (hasSudoKeyLogin(cluster)) {
            String user = operator.session().login().orElseThrow().user();
            draft.approve(cluster, PolicyKeys.SSHD_BREAK_GLASS, List.of(user), Map.of(user, "your own account"));
            say("You keep your key login as %s. It is listed in sshd.break_glass.".formatted(user));
            return;
        }
        if (draft.has(cluster, this::keepsKeyLogin)) {
            return;
        }
        if (!prompts.enabled() && draft.has(cluster, this::hasAccount)) {
            say(
                    "warning: holdfast fix ends the password logins that the policy does not list. If no key in the policy is yours, run init again in a terminal.");
            return;
        }
        Optional<String> user = passwordUser();
        List<String> networks =
                draft.effective(cluster.hosts().getFirst()).get(PolicyKeys.FIREWALL_ADMIN_NETWORKS).stream()
                        .filter(network -> !operator.run().isInside(network))
                        .map(Cidr::shortest)
                        .toList();
        if (user.isEmpty() || networks.isEmpty()) {
            say(
                    "The SSH logins of %s stay as they are. holdfast fix does not change sshd until the policy has your key, or your password login with an admin network. To add one, run init again in a terminal."
                            .formatted(cluster.name()));
            return;
        }
        draft.approve(
                cluster,
                PolicyKeys.SSHD_PASSWORD_LOGINS,
                List.of(Map.of("user", user.get(), "from", networks)),
                Map.of());
        say(
                "warning: the SSH login as %s with a password stays open from %s, because the policy has no key of yours. holdfast fix ends all other password logins."
                        .formatted(user.get(), String.join(", ", networks)));
    }

    /** Returns the operator's account if sshd accepts its password now. An entry for any other would open a login. */
    private Optional<String> passwordUser() {
        OperatorSession session = operator.session();
        if (session.kind() == OperatorSession.Kind.UNKNOWN && !prompts.enabled()) {
            return Optional.empty();
        }
        // An operator with a key of their own has declined the account, and needs no password.
        if (operator.sessionKey().isPresent()) {
            return Optional.empty();
        }
        Stream<String> candidates = session.login()
                .map(login -> Stream.of(login.user()))
                .orElseGet(() -> Stream.concat(
                        session.accounts().stream()
                                .filter(name -> !name.equals("root"))
                                .sorted(),
                        Stream.of("root")));
        return candidates.filter(operator.passwordUsers()::contains).findFirst();
    }

    private void say(String line) {
        prompts.terminal().say(line);
    }
}
