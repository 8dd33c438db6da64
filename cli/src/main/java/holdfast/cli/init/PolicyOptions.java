package holdfast.cli.init;

import holdfast.base.text.BackupTarget;
import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.Names;
import holdfast.base.text.PublicKeyLine;
import holdfast.checks.sshd.RootAccess;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Operator;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.UsageError;
import holdfast.inventory.Host;
import holdfast.model.policy.Admin;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.RootLogin;
import holdfast.model.policy.Waiver;
import java.io.PrintStream;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The policy values of {@code init}: from options, or proposed from the nodes and confirmed at a prompt. */
public final class PolicyOptions {

    @Option(
            names = "--profile",
            paramLabel = "NAME",
            description = "Policy profile: baseline or enhanced (default: baseline)")
    @NotRepeated
    private @Nullable String profile;

    @Option(
            names = "--admin-network",
            paramLabel = "CIDR",
            split = ",",
            description = "Network from which the nodes are administered (repeatable)")
    @NotRepeated
    private List<String> networks = new ArrayList<>();

    @Option(
            names = "--break-glass",
            paramLabel = "USER",
            split = ",",
            description = "User that must always be able to log in with an SSH key and become root (repeatable)")
    @NotRepeated
    private List<String> breakGlass = new ArrayList<>();

    @Option(
            names = "--root-login-from",
            paramLabel = "CIDR",
            split = ",",
            description =
                    "Address or network from which root keeps its login with a key, such as an Ansible controller (repeatable)")
    @NotRepeated
    private List<String> rootFrom = new ArrayList<>();

    // picocli's annotation processor does not accept a negatable field of type @Nullable Boolean.
    @Option(
            names = "--approve-access",
            negatable = true,
            description =
                    "Approve the SSH keys and sudo users found on the nodes; when not prompting, also approve this machine's address as an admin network, or on a node the network of your session")
    @NotRepeated
    void setApproveAccess(boolean value) {
        approveAccess = value;
    }

    private @Nullable Boolean approveAccess;

    @Option(
            names = "--admin-user",
            paramLabel = "USER",
            description =
                    "Administrator account that 'holdfast fix' creates with your SSH key before disabling root login, or none")
    @NotRepeated
    private @Nullable String adminUser;

    @Option(
            names = "--backup-to",
            paramLabel = "TARGET",
            description =
                    "Destination of the configuration backups: a directory on the nodes, USER@HOST:DIRECTORY, or none")
    @NotRepeated
    private @Nullable String backupTo;

    @Option(
            names = "--update-channel",
            paramLabel = "NAME",
            description = "Proxmox repository that 'holdfast fix' configures: enterprise, no-subscription, or none")
    @NotRepeated
    private @Nullable String channel;

    /** Validates the options before any node is contacted. */
    public void validate() {
        profile = profile == null ? null : profile.strip();
        if (profile != null && !profile.equals("baseline") && !profile.equals("enhanced")) {
            throw new UsageError("--profile must be baseline or enhanced, not '%s'".formatted(profile));
        }
        networks = networks.stream()
                .map(network -> network("--admin-network: ", network))
                .toList();
        rootFrom = sources("--root-login-from: ", rootFrom);
        breakGlass.forEach(user -> user("--break-glass: ", user));
        if (adminUser != null) {
            Prompts.unlessNone(adminUser, name -> administrator("--admin-user: ", name));
        }
        if (channel != null) {
            channel(channel);
        }
        if (backupTo != null) {
            Prompts.unlessNone(backupTo, text -> target("--backup-to: ", text));
        }
    }

    /** Whether an option names something for the policy. */
    public boolean isGiven() {
        return Boolean.TRUE.equals(approveAccess)
                || Stream.of(networks, breakGlass, rootFrom).anyMatch(list -> !list.isEmpty())
                || profile != null
                || adminUser != null
                || backupTo != null
                || channel != null;
    }

    /** A waiver that the operator chose, and the hosts whose present faults it accepts. */
    public record Waived(Waiver waiver, List<String> hosts) {}

    /**
     * The result of the prompts.
     *
     * @param text the policy file
     * @param administrator the operator's new account in it
     * @param isRecorded whether the file has every decision
     */
    public record Chosen(
            String text,
            Optional<String> administrator,
            List<Waived> waivers,
            boolean isRecorded,
            boolean acceptsRecommendations) {}

    /**
     * Decides what the policy leaves open, by option or by prompt.
     *
     * @param present the existing policy, if there is one
     * @param isNew whether the surveyed hosts are new to the project
     */
    public Chosen policy(Fleet fleet, Survey surveyed, Optional<String> present, boolean isNew, Dialog dialog) {
        Prompts prompts = dialog.prompts();
        LocalDate today = dialog.today();
        PrintStream out = prompts.terminal().out();
        PolicyDraft draft = new PolicyDraft(
                fleet,
                present.orElse(PolicyDraft.HEADER + "profile: %s\n".formatted(profile == null ? "baseline" : profile)),
                prompts);
        if (!isNew) {
            draft.requireUnsetOrSame(surveyed, "--profile", PolicyKeys.PROFILE, profile);
            draft.requireUnsetOrSame(surveyed, "--backup-to", PolicyKeys.BACKUP_TO, backupTo);
            draft.requireUnsetOrSame(surveyed, "--update-channel", PolicyKeys.UPDATES_CHANNEL, channel);
        }
        Optional<OperatorQuestions> onNode =
                dialog.operator().map(operator -> new OperatorQuestions(operator, draft, prompts));
        onNode.ifPresentOrElse(
                OperatorQuestions::introduce,
                () -> withoutAccount(surveyed, draft).ifPresent(part -> requireKey(part, prompts)));
        Survey found = onNode.map(questions -> questions.asOperator(surveyed, namesAccount()))
                .orElse(surveyed);
        found.errors().forEach(error -> out.println(Clean.line(error, 400)));
        // The operator's own access must also reach a cluster that is down during the first run.
        Predicate<Survey> isCommon = part ->
                present.isEmpty() && part.nodes().size() == found.nodes().size();
        draft.add(found, PolicyKeys.SSHD_BREAK_GLASS, breakGlass, isCommon.test(found));
        AccessQuestions access = new AccessQuestions(found, draft, prompts, Optional.ofNullable(approveAccess), isNew);
        List<AccessQuestions.Approved> approved = access.decide();
        new NetworkQuestion(draft, prompts, networks, Boolean.TRUE.equals(approveAccess), dialog.operator())
                .decide(found, isCommon);
        // On a node, an inventory's login is holdfast's own, which is kept below.
        boolean asksForInventoryLogin = fleet.isAdopted() && onNode.isEmpty();
        boolean isOwnDecided = rootLogin(found, draft, asksForInventoryLogin, isCommon, prompts);
        boolean hasApprovedKeys = approved.stream().anyMatch(one -> !one.keys().isEmpty());
        Optional<Survey> lackingAccount = withoutAccount(found, draft)
                .filter(part -> onNode.isEmpty() || !part.publicKeys().isEmpty());
        Optional<String> safeAccount =
                lackingAccount.flatMap(part -> safeAccount(part, hasApprovedKeys, draft, prompts));
        boolean isRecommended =
                isNew && recommend(found, draft, safeAccount, dialog).confirm();
        Optional<String> administrator = lackingAccount.flatMap(part -> isRecommended && safeAccount.isPresent()
                ? safeAccount
                : administrator(part, hasApprovedKeys, accounts(part, draft), onNode.isPresent(), prompts));
        administrator.ifPresent(
                name -> addAccount(lackingAccount.get(), name, draft, isCommon.test(lackingAccount.get()), prompts));
        draft.lacking(found, policy -> hasOwnAccount(found, policy))
                .filter(part -> part.usesRootKey() && !accounts(part, draft).isEmpty())
                .ifPresent(
                        part -> out.println(
                                "warning: no account in host.admins has your SSH key, so holdfast fix cannot harden SSH with it. To add one, run init with --admin-user and a new name."));
        approved.forEach(access::write);
        onNode.ifPresent(questions -> {
            surveyed.clusters().forEach(questions::keepOwnLogin);
            found.clusters().forEach(questions::keepOperatorsLogin);
        });
        for (Survey part : lackingBackup(found, draft, prompts)) {
            if (!isRecommended) {
                announce(part, found, prompts);
            }
            Optional<BackupTarget> target = backupTo != null
                    ? Prompts.unlessNone(backupTo, BackupTarget::new)
                    : new BackupQuestion(part, dialog).decide(isRecommended);
            target.ifPresent(chosen -> draft.add(part, PolicyKeys.BACKUP_TO, chosen.text()));
        }
        for (Survey part : lackingChannel(found, draft, prompts)) {
            Optional<String> name = part.channel();
            if (!isRecommended || name.isEmpty() || channel != null) {
                announce(part, found, prompts);
                name = channel(part, prompts);
            }
            name.ifPresent(chosen -> draft.add(part, PolicyKeys.UPDATES_CHANNEL, chosen));
        }
        List<Waived> waivers = new ArrayList<>();
        for (Survey cluster : found.clusters()) {
            ClientQuestions clients = new ClientQuestions(cluster, draft, prompts);
            if (asksForInventoryLogin) {
                clients.ansiblePasswords();
            }
            if (prompts.enabled() && cluster.errors().isEmpty()) {
                clients.recentLogins(isOwnDecided, dialog.elapsed());
                new ServiceQuestions(cluster, draft, prompts).ask();
                clients.apiAdministrators();
                clients.singleAdministrator(isNew, isRecommended);
                if (clients.waivesTokenExpiry(today)) {
                    waivers.add(new Waived(
                            new Waiver(
                                    ClientQuestions.TOKEN_EXPIRY,
                                    List.of(cluster.name()),
                                    "expiry date declined in holdfast init",
                                    Operator.name(),
                                    today.plusDays(365)),
                            cluster.hosts().stream().map(Host::name).toList()));
                }
            }
        }
        if (present.isEmpty()
                && prompts.confirm(
                        "Let routine changes, such as a new guest or package, pass without an approval?", true)) {
            draft.add(found, PolicyKeys.CONFIG_ROUTINE_CHANGES, "accept", /* isCommon= */ true);
        }
        draft.manual().forEach(text -> out.println("warning: " + text));
        return new Chosen(
                draft.text() + (present.isEmpty() ? PolicyDraft.FOOTER : ""),
                administrator,
                waivers,
                draft.manual().isEmpty(),
                isRecommended);
    }

    /** Returns whether {@code --admin-user} names an account; empty without that option. */
    private Optional<Boolean> namesAccount() {
        return Optional.ofNullable(adminUser).map(name -> !name.equalsIgnoreCase(Prompts.NONE));
    }

    /** Lists the open decisions that have a safe answer, and that no option has made. */
    private Recommendations recommend(Survey found, PolicyDraft draft, Optional<String> account, Dialog dialog) {
        Prompts prompts = dialog.prompts();
        Recommendations list = new Recommendations(prompts);
        account.ifPresent(
                name -> list.add(
                        "Administrator account",
                        name
                                + ", with your SSH key and sudo without a password. holdfast fix creates it, and then disables root's SSH login from outside the cluster"));
        for (Survey part : backupTo == null ? lackingBackup(found, draft, prompts) : List.<Survey>of()) {
            list.add(
                    topic("Configuration backup", part, found),
                    part.backupTarget()
                            .map("daily, to "::concat)
                            .orElse("none for now, because no other disk or network storage is mounted"));
        }
        for (Survey part : channel == null ? lackingChannel(found, draft, prompts) : List.<Survey>of()) {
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

    private static List<Survey> lackingBackup(Survey found, PolicyDraft draft, Prompts prompts) {
        return grouped(
                draft.lacking(found, policy -> policy.get(PolicyKeys.BACKUP_TO).isPresent()),
                Survey::backupTarget,
                prompts);
    }

    private static List<Survey> lackingChannel(Survey found, PolicyDraft draft, Prompts prompts) {
        return grouped(
                draft.lacking(
                        found, policy -> policy.get(PolicyKeys.UPDATES_CHANNEL).isPresent()),
                Survey::channel,
                prompts);
    }

    /** The clusters that have the same proposal share a decision. */
    private static List<Survey> grouped(Optional<Survey> open, Function<Survey, ?> proposal, Prompts prompts) {
        return open.map(all -> all.groupedBy(cluster -> prompts.enabled() ? proposal.apply(cluster) : ""))
                .orElse(List.of());
    }

    private static void announce(Survey part, Survey found, Prompts prompts) {
        if (prompts.enabled() && part.nodes().size() < found.nodes().size()) {
            prompts.terminal().say("For %s:".formatted(part.name()));
        }
    }

    private Optional<Survey> withoutAccount(Survey found, PolicyDraft draft) {
        return draft.lacking(
                found,
                policy -> adminUser != null
                        ? policy.adminAccounts().stream()
                                .anyMatch(admin -> admin.name().equals(adminUser))
                        : hasOwnAccount(found, policy));
    }

    /** A fix verifies a login with the operator's key, so another person's account does not help. */
    private static boolean hasOwnAccount(Survey found, Policy policy) {
        List<String> breakGlass = policy.get(PolicyKeys.SSHD_BREAK_GLASS).stream()
                .filter(user -> !user.equals("root"))
                .toList();
        List<RootAccess.Key> ofLogin =
                found.keys().stream().filter(found::isLoginKey).toList();
        return policy.allAdminKeys().stream().anyMatch(found::isOwnKey)
                || (ofLogin.isEmpty()
                        ? !breakGlass.isEmpty()
                        : ofLogin.stream().anyMatch(key -> breakGlass.contains(key.user())));
    }

    private static List<String> accounts(Survey found, PolicyDraft draft) {
        return found.hosts().stream()
                .flatMap(host -> Stream.of(host.policy(), draft.of(host)))
                .flatMap(policy -> policy.adminAccounts().stream())
                .map(Admin::name)
                .distinct()
                .toList();
    }

    private void requireKey(Survey found, Prompts prompts) {
        if (found.usesPassword()
                && found.publicKeys().isEmpty()
                && found.ownKeys().isEmpty()
                && wantsAccount(found, prompts)) {
            prompts.terminal().say("""

                    holdfast fix replaces the password login with an account that accepts your SSH key. To create a key:
                      ssh-keygen -t ed25519
                    For a key in another place, add --private-key FILE. To set up no account, add --admin-user none.""");
            throw new UsageError("no SSH key found; create one, then run init again to continue");
        }
    }

    /** Keeps the login that an Ansible inventory uses, and returns whether it prompted for that. */
    private boolean rootLogin(
            Survey found, PolicyDraft draft, boolean isAdopted, Predicate<Survey> isCommon, Prompts prompts) {
        draft.add(found, PolicyKeys.SSHD_ROOT_LOGIN_FROM, rootFrom, isCommon.test(found));
        Optional<Survey> open = draft.lacking(
                        found,
                        policy -> !policy.get(PolicyKeys.SSHD_ROOT_LOGIN_FROM).isEmpty()
                                || policy.get(PolicyKeys.SSHD_ROOT_LOGIN) != RootLogin.NO)
                .flatMap(all -> all.groupedBy(Survey::usesRootKey).stream()
                        .filter(Survey::usesRootKey)
                        .findFirst())
                .filter(part -> isAdopted);
        open.ifPresent(part -> {
            prompts.terminal()
                    .say(
                            prompts.enabled()
                                    ? "The inventory logs in as root. holdfast fix keeps that login only from the addresses that run Ansible."
                                    : "warning: the inventory logs in as root, and holdfast fix ends that login. To keep it, run init with: --root-login-from "
                                            + (part.clients().isEmpty() ? "CIDR" : String.join(",", part.clients())));
            prompts.optional(
                            "Keep root's login with a key from",
                            Optional.of(String.join(", ", part.clients())).filter(text -> !text.isEmpty()),
                            answer -> sources("", words(answer)))
                    .ifPresent(
                            sources -> draft.add(part, PolicyKeys.SSHD_ROOT_LOGIN_FROM, sources, isCommon.test(part)));
        });
        return open.isPresent();
    }

    private static void addAccount(Survey found, String name, PolicyDraft draft, boolean isCommon, Prompts prompts) {
        List<PublicKeyLine> keys = found.publicKeys().isEmpty()
                ? List.of(chooseKey(found.ownKeys(), prompts))
                : PublicKeyLine.in(String.join("\n", found.publicKeys()));
        AccessQuestions.addAdmins(draft, found, List.of(new Admin(name, keys)), isCommon);
    }

    /** Returns the proposed account if it is new, and nothing shows that another person's login would end. */
    private Optional<String> safeAccount(Survey found, boolean approved, PolicyDraft draft, Prompts prompts) {
        boolean hasKey = !found.publicKeys().isEmpty() || !found.ownKeys().isEmpty();
        boolean isOpen = adminUser == null && wantsAccount(found, prompts) && hasKey;
        if (!isOpen || !found.showsOnlyOwnLogins()) {
            return Optional.empty();
        }
        return proposedAccount(found, approved, accounts(found, draft))
                .filter(name -> found.nodes().stream()
                        .noneMatch(node -> node.clients().accounts().names().contains(name)));
    }

    /** Prefers an account that already accepts the operator's key. */
    private static Optional<String> proposedAccount(Survey found, boolean approved, List<String> taken) {
        return Stream.concat(
                        found.keys().stream()
                                .filter(key -> approved && found.isLoginKey(key))
                                .map(RootAccess.Key::user),
                        Stream.of(Operator.name(), "pveadmin"))
                .filter(name -> Names.isLinuxUser(name) && !name.equals("root") && !taken.contains(name))
                .findFirst();
    }

    private boolean wantsAccount(Survey found, Prompts prompts) {
        return adminUser != null
                ? !adminUser.equalsIgnoreCase(Prompts.NONE)
                : prompts.enabled() && found.logsInAsRoot() && breakGlass.isEmpty();
    }

    private static PublicKeyLine chooseKey(List<PublicKeyLine> keys, Prompts prompts) {
        PrintStream out = prompts.terminal().out();
        out.println("Your SSH keys (for another one, run init with --private-key FILE):");
        for (int i = 0; i < keys.size(); i++) {
            out.println("  %d  %s".formatted(i + 1, keys.get(i).describe()));
        }
        if (keys.size() == 1) {
            return keys.getFirst();
        }
        if (!prompts.enabled()) {
            throw new UsageError("--admin-user: you have several SSH keys; select one with --private-key FILE");
        }
        return prompts.value("Key of the administrator account", "1", answer -> {
            if (!answer.matches("[1-9]\\d?") || Integer.parseInt(answer) > keys.size()) {
                throw new UsageError("type the number of a listed key");
            }
            return keys.get(Integer.parseInt(answer) - 1);
        });
    }

    private Optional<String> channel(Survey found, Prompts prompts) {
        if (channel != null || !prompts.enabled()) {
            return Optional.ofNullable(channel).flatMap(PolicyOptions::channel);
        }
        prompts.terminal()
                .say("The enterprise repository needs a subscription. The no-subscription repository is less tested.");
        return prompts.value(
                "Update channel (enterprise, no-subscription, or none to leave the repositories unchanged)",
                found.channel().orElse(""),
                PolicyOptions::channel);
    }

    private static Optional<String> channel(String name) {
        if (!name.matches("enterprise|no-subscription|none")) {
            throw new UsageError(
                    "the update channel must be enterprise, no-subscription or none, not '%s'".formatted(name));
        }
        return Prompts.unlessNone(name, given -> given);
    }

    /** The administrator account gets only the key of this login: the probes do not read the text of other keys. */
    private static void warnOfOtherKeys(Survey found, PrintStream out) {
        List<RootAccess.Key> others = found.keys().stream()
                .filter(key -> key.user().equals("root") && !found.isLoginKey(key))
                .toList();
        if (others.isEmpty()) {
            return;
        }
        out.println(
                "warning: only your key is added to the account. These keys lose access where root's login is not kept:");
        others.forEach(key ->
                out.println("  " + Clean.line(key.fingerprint() + " " + Clean.line(key.comment(), 60), 200)));
        out.println(
                "To keep them, add a person or a CI job that runs holdfast to host.admins in policy.yml, and the address of a tool to sshd.root_login_from.");
    }

    private Optional<String> administrator(
            Survey found, boolean approved, List<String> taken, boolean isOnNode, Prompts prompts) {
        boolean hasKey = !found.publicKeys().isEmpty() || !found.ownKeys().isEmpty();
        if (adminUser != null) {
            Optional<String> given = Prompts.unlessNone(adminUser, name -> name);
            if (given.isPresent() && !hasKey) {
                throw new UsageError(
                        "--admin-user requires a login with an SSH key or a password, not a certificate; install your key with ssh-copy-id, then run init again");
            }
            given.filter(name -> taken.isEmpty())
                    .ifPresent(name -> warnOfOtherKeys(found, prompts.terminal().out()));
            given.flatMap(name -> ExistingAccounts.passwordLoss(found, name))
                    .ifPresent(loss -> prompts.terminal()
                            .say(
                                    "warning: %s To keep that password, change the name in host.admins to a new one before you run holdfast fix."
                                            .formatted(loss)));
            return given;
        }
        if (!wantsAccount(found, prompts) || !hasKey) {
            return Optional.empty();
        }
        Optional<String> proposed = proposedAccount(found, approved, taken);
        // On a node, an older policy can have given the usual name to the node's key.
        if (proposed.isEmpty() && isOnNode) {
            proposed = Optional.of(ExistingAccounts.separate(found, "owner", taken));
        }
        prompts.terminal()
                .say(
                        "Before holdfast fix restricts root's SSH login, it sets up an account with your key and sudo without a password.");
        if (taken.isEmpty()) {
            warnOfOtherKeys(found, prompts.terminal().out());
        }
        Optional<String> announced = proposed.flatMap(name -> ExistingAccounts.passwordLoss(found, name));
        if (announced.isPresent()) {
            prompts.terminal().say(announced.get() + " A separate account leaves it unchanged.");
            proposed = proposed.map(name -> ExistingAccounts.separate(found, name, taken));
        }
        return prompts.optional("Administrator account", proposed, answer -> {
            if (taken.contains(answer)) {
                throw new UsageError(
                        "the account %s has another key; type a new name, or type 'none' and add your key to its entry in the policy"
                                .formatted(answer));
            }
            String name = administrator("", answer);
            Optional<String> loss = ExistingAccounts.passwordLoss(found, name);
            if (loss.isPresent() && !loss.equals(announced)) {
                prompts.terminal().say(loss.get());
                if (!prompts.confirm("Let %s use sudo without a password?".formatted(name), false)) {
                    throw new UsageError("type the name of a separate account, such as "
                            + ExistingAccounts.separate(found, name, taken));
                }
            }
            return name;
        });
    }

    private static String administrator(String option, String name) {
        if (name.equals("root") || name.matches("y|n|yes|no")) {
            throw new UsageError("%s'%s' cannot be the administrator account; specify another user name, or none"
                    .formatted(option, name));
        }
        return user(option, name);
    }

    private static String user(String option, String name) {
        if (!Names.isLinuxUser(name)) {
            throw new UsageError("%s'%s' is not a valid user name".formatted(option, name));
        }
        return name;
    }

    static String network(String option, String text) {
        Cidr network = Cidr.parse(text)
                .orElseThrow(() ->
                        new UsageError("%s'%s' is not a valid network or address, such as 203.0.113.0/24 or 203.0.113.7"
                                .formatted(option, text)));
        return text.contains("/") ? text : text + "/" + network.prefix();
    }

    static List<String> words(String answer) {
        return List.of(answer.split("[\\s,]+"));
    }

    /** Parses the addresses of clients in an answer. */
    static List<Cidr> sources(String answer) {
        return sources("", words(answer)).stream()
                .flatMap(text -> Cidr.parse(text).stream())
                .toList();
    }

    private static List<String> sources(String option, List<String> texts) {
        List<String> sources = texts.stream().map(text -> network(option, text)).toList();
        List<Cidr> all =
                sources.stream().flatMap(text -> Cidr.parse(text).stream()).toList();
        if (Cidr.coverAll(all, /* ipv6= */ false) || Cidr.coverAll(all, /* ipv6= */ true)) {
            throw new UsageError(option + "these networks cover every address; list only the clients' addresses");
        }
        return sources;
    }

    static BackupTarget target(String option, String text) {
        return BackupTarget.parse(text)
                .orElseThrow(() -> new UsageError(
                        "%s'%s' is not a valid backup destination; use a form such as /mnt/pve/nas/holdfast or root@backup.example.com:/srv/pve"
                                .formatted(option, text)));
    }
}
