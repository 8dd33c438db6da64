package holdfast.cli.init;

import holdfast.base.text.BackupTarget;
import holdfast.cli.console.Operator;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.SafeText;
import holdfast.inventory.Host;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKey;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.RootLogin;
import holdfast.model.policy.Waiver;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** Decides what the policy leaves open, by option or by prompt. {@link #decide} has the questions in their order. */
final class PolicyQuestions {
    private final PolicyOptions options;
    private final Fleet fleet;
    private final Dialog dialog;
    private final Prompts prompts;
    private final PolicyDraft draft;
    private final boolean isFirstPolicy;

    /** Takes the text of the existing policy, if there is one. */
    PolicyQuestions(PolicyOptions options, Fleet fleet, Optional<String> present, Dialog dialog) {
        this.options = options;
        this.fleet = fleet;
        this.dialog = dialog;
        this.prompts = dialog.prompts();
        this.isFirstPolicy = present.isEmpty();
        String profile = options.profile().orElse("baseline");
        this.draft = new PolicyDraft(
                fleet, present.orElse(PolicyDraft.HEADER + "profile: %s\n".formatted(profile)), prompts);
    }

    /** With {@code isNew}, the surveyed hosts are new to the project. */
    PolicyDecisions decide(Survey surveyed, boolean isNew) {
        if (!isNew) {
            draft.requireUnsetOrSame(
                    surveyed, "--profile", PolicyKeys.PROFILE, options.profile().orElse(null));
            draft.requireUnsetOrSame(surveyed, "--backup-to", PolicyKeys.BACKUP_TO, options.backupTo);
            draft.requireUnsetOrSame(surveyed, "--update-channel", PolicyKeys.UPDATES_CHANNEL, options.channel);
        }
        // On a node, holdfast's own login says nothing about the operator's, so the questions are about the operator's.
        Optional<OperatorQuestions> onNode =
                dialog.operator().map(operator -> new OperatorQuestions(operator, draft, prompts));
        AccountQuestion account = new AccountQuestion(options, draft, prompts, onNode.isPresent());
        onNode.ifPresentOrElse(
                OperatorQuestions::introduce, () -> account.lacking(surveyed).ifPresent(account::requireKey));
        Survey found = onNode.map(questions -> questions.asOperator(surveyed, options.namesAccount()))
                .orElse(surveyed);
        for (String error : found.errors()) {
            println(error + (found.waived().contains(error) ? " (offline and waived)" : ""));
        }
        // The operator's own access must also reach a cluster that is down during the first run.
        Predicate<Survey> isCommon =
                part -> isFirstPolicy && part.nodes().size() == found.nodes().size();

        // Who may log in, and from where.
        draft.add(found, PolicyKeys.SSHD_BREAK_GLASS, options.breakGlass, isCommon.test(found));
        AccessQuestions access =
                new AccessQuestions(found, draft, prompts, Optional.ofNullable(options.approveAccess), isNew);
        List<AccessQuestions.Approved> approved = access.decide();
        new NetworkQuestion(
                        draft,
                        prompts,
                        options.networks(),
                        Boolean.TRUE.equals(options.approveAccess),
                        dialog.operator())
                .decide(found, isCommon);
        draft.add(found, PolicyKeys.SSHD_ROOT_LOGIN_FROM, options.rootFrom(), isCommon.test(found));
        boolean hasAskedForRootLogin = asksForInventoryLogin() && keepRootLoginOfInventory(found, isCommon);

        // One question offers all safe answers at once. If the operator declines, each is asked separately below.
        boolean hasApprovedKeys = approved.stream().anyMatch(one -> !one.keys().isEmpty());
        Optional<Survey> lackingAccount = account.lacking(found)
                .filter(part -> onNode.isEmpty() || !part.publicKeys().isEmpty());
        Optional<String> safeAccount = lackingAccount.flatMap(part -> account.safeProposal(part, hasApprovedKeys));
        boolean isRecommended = isNew && recommend(found, safeAccount).confirm();

        // The administrator account. The approved keys are written after it, so that they need not repeat its key.
        Optional<String> administrator = safeAccount
                .filter(name -> isRecommended)
                .or(() -> lackingAccount.flatMap(part ->
                        account.decide(part, hasApprovedKeys).flatMap(name -> account.keepingOtherKeys(part, name))));
        administrator.ifPresent(name -> account.add(lackingAccount.get(), name, isCommon.test(lackingAccount.get())));
        account.warnIfOnlyOthersHaveAccounts(found);
        approved.forEach(access::write);
        onNode.ifPresent(questions -> {
            surveyed.clusters().forEach(questions::keepOwnLogin);
            found.clusters().forEach(questions::keepOperatorsLogin);
        });

        decideBackups(found, isRecommended);
        new BackupRecipients(draft, dialog).decide(found);
        decideChannels(found, isRecommended);
        List<PolicyDecisions.Waived> waivers = new ArrayList<>();
        for (Survey cluster : found.clusters()) {
            decideClients(cluster, hasAskedForRootLogin, isNew, isRecommended).ifPresent(waivers::add);
        }
        if (isFirstPolicy
                && prompts.confirm(
                        "Let routine changes, such as a new guest or package, pass without an approval?", true)) {
            draft.add(found, PolicyKeys.CONFIG_ROUTINE_CHANGES, "accept", /* isCommon= */ true);
        }

        draft.manual().forEach(text -> prompts.terminal().out().line(SafeText.block("warning: " + text)));
        String text = draft.text() + (isFirstPolicy ? PolicyDraft.FOOTER : "");
        return new PolicyDecisions(text, administrator, waivers, draft.manual().isEmpty(), isRecommended);
    }

    /** On a node, an inventory's login is holdfast's own, which {@link OperatorQuestions} keeps. */
    private boolean asksForInventoryLogin() {
        return fleet.isAdopted() && dialog.operator().isEmpty();
    }

    /** Keeps root's login for an Ansible inventory that uses it, and returns whether that was still open. */
    private boolean keepRootLoginOfInventory(Survey found, Predicate<Survey> isCommon) {
        Optional<Survey> open = draft.lacking(found, PolicyQuestions::keepsRootLogin)
                .flatMap(all -> all.groupedBy(Survey::usesRootKey).stream()
                        .filter(Survey::usesRootKey)
                        .findFirst());
        if (open.isEmpty()) {
            return false;
        }
        Survey part = open.get();
        prompts.terminal()
                .say(
                        prompts.enabled()
                                ? "The inventory logs in as root. holdfast fix keeps that login only from the addresses that run Ansible."
                                : "warning: the inventory logs in as root, and holdfast fix ends that login. To keep it, run init with: --root-login-from "
                                        + (part.clients().isEmpty() ? "CIDR" : String.join(",", part.clients())));
        part.sharedAddressWarning().ifPresent(prompts.terminal()::say);
        Optional<String> proposed =
                Optional.of(String.join(", ", part.clients())).filter(text -> !text.isEmpty());
        prompts.optional(
                        "Keep root's login with a key from",
                        proposed,
                        answer -> Answers.sources("", Answers.words(answer)))
                .ifPresent(sources -> draft.add(part, PolicyKeys.SSHD_ROOT_LOGIN_FROM, sources, isCommon.test(part)));
        return true;
    }

    private static boolean keepsRootLogin(Policy policy) {
        return !policy.get(PolicyKeys.SSHD_ROOT_LOGIN_FROM).isEmpty()
                || policy.get(PolicyKeys.SSHD_ROOT_LOGIN) != RootLogin.NO;
    }

    /** Lists the open decisions that have a safe answer, and that no option has made. */
    private Recommendations recommend(Survey found, Optional<String> account) {

        Recommendations list = new Recommendations(prompts);
        account.ifPresent(
                name -> list.add(
                        "Administrator account",
                        name
                                + ", with your SSH key and sudo without a password. holdfast fix creates it, and then disables root's SSH login from outside the cluster"));
        for (Survey part : options.backupTo == null ? lackingBackup(found) : List.<Survey>of()) {
            list.add(
                    topic("Configuration backup", part, found),
                    part.backupTarget()
                            .map("daily, to "::concat)
                            .orElse("none for now, because no other disk or network storage is mounted"));
        }
        for (Survey part : options.channel == null ? lackingChannel(found) : List.<Survey>of()) {
            part.channel()
                    .ifPresent(name -> list.add(
                            topic("Update channel", part, found),
                            name
                                    + (name.equals("enterprise")
                                            ? ", which is enabled now"
                                            : ", which is free but less tested. holdfast fix configures it")));
        }
        for (Survey cluster : found.clusters()) {
            if (new ClientQuestions(cluster, draft, prompts).showsOnlyTheOperator()) {
                list.add(
                        topic("Administrators", cluster, found),
                        "only you, because no other key or account has root access. A team would need personal accounts in Proxmox VE");
            }
        }
        if (dialog.offersSummary()) {
            list.add("Summary mail", "after seven days without mail, as a sign that scans still run");
        }
        return list;
    }

    private static String topic(String name, Survey part, Survey found) {
        return part.nodes().size() < found.nodes().size() ? "%s of %s".formatted(name, part.name()) : name;
    }

    private void decideBackups(Survey found, boolean isRecommended) {
        for (Survey part : lackingBackup(found)) {
            if (!isRecommended) {
                announce(part, found);
            }
            Optional<BackupTarget> target = options.backupTo != null
                    ? Prompts.unlessNone(options.backupTo, BackupTarget::new)
                    : new BackupQuestion(part, dialog).decide(isRecommended);
            target.ifPresent(chosen -> draft.add(part, PolicyKeys.BACKUP_TO, chosen.text()));
        }
    }

    private void decideChannels(Survey found, boolean isRecommended) {
        for (Survey part : lackingChannel(found)) {
            Optional<String> name = part.channel();
            if (!isRecommended || name.isEmpty() || options.channel != null) {
                announce(part, found);
                name = askForChannel(part);
            }
            name.ifPresent(chosen -> draft.add(part, PolicyKeys.UPDATES_CHANNEL, chosen));
        }
    }

    private Optional<String> askForChannel(Survey found) {
        if (options.channel != null || !prompts.enabled()) {
            return Optional.ofNullable(options.channel).flatMap(Answers::channel);
        }
        prompts.terminal()
                .say("The enterprise repository needs a subscription. The no-subscription repository is less tested.");
        return prompts.value(
                "Update channel (enterprise, no-subscription, or none to leave the repositories unchanged)",
                found.channel().orElse(""),
                Answers::channel);
    }

    /** Asks about the other users of a cluster, and returns the waiver for tokens that are to stay without an expiry date. */
    private Optional<PolicyDecisions.Waived> decideClients(
            Survey cluster, boolean hasAskedForRootLogin, boolean isNew, boolean isRecommended) {
        ClientQuestions clients = new ClientQuestions(cluster, draft, prompts);
        if (asksForInventoryLogin()) {
            clients.ansiblePasswords();
        }
        if (!prompts.enabled() || cluster.missesNodes()) {
            return Optional.empty();
        }
        clients.recentLogins(hasAskedForRootLogin, dialog.elapsed());
        new ServiceQuestions(cluster, draft, prompts).ask();
        clients.apiAdministrators();
        clients.singleAdministrator(isNew, isRecommended);
        if (!clients.waivesTokenExpiry(dialog.today())) {
            return Optional.empty();
        }
        Waiver waiver = new Waiver(
                ClientQuestions.TOKEN_EXPIRY,
                List.of(cluster.name()),
                "expiry date declined in holdfast init",
                Operator.name(),
                dialog.today().plusDays(365));
        return Optional.of(new PolicyDecisions.Waived(
                waiver, cluster.hosts().stream().map(Host::name).toList()));
    }

    private List<Survey> lackingBackup(Survey found) {
        return lacking(found, PolicyKeys.BACKUP_TO, Survey::backupTarget);
    }

    private List<Survey> lackingChannel(Survey found) {
        return lacking(found, PolicyKeys.UPDATES_CHANNEL, Survey::channel);
    }

    /** Returns the clusters without a value for a key. Those that have the same proposal share a decision. */
    private List<Survey> lacking(Survey found, PolicyKey<? extends Optional<?>> key, Function<Survey, ?> proposal) {
        return draft.lacking(found, policy -> policy.get(key).isPresent())
                .map(all -> all.groupedBy(cluster -> prompts.enabled() ? proposal.apply(cluster) : ""))
                .orElse(List.of());
    }

    private void announce(Survey part, Survey found) {
        if (prompts.enabled() && part.nodes().size() < found.nodes().size()) {
            prompts.terminal().say("For %s:", part.name());
        }
    }

    private void println(String line) {
        prompts.terminal().out().line(line);
    }
}
