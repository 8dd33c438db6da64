package holdfast.cli.init;

import holdfast.base.text.BackupTarget;
import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.Names;
import holdfast.base.text.PublicKeyLine;
import holdfast.checks.sshd.RootAccess;
import holdfast.cli.console.Operator;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.UsageError;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The policy values of {@code init}: from options, or proposed from the nodes and confirmed at a prompt. */
public final class PolicyOptions {

    @Option(
            names = "--profile",
            paramLabel = "NAME",
            description = "Policy profile: baseline or enhanced (default: baseline)")
    private String profile = "baseline";

    @Option(
            names = "--admin-network",
            paramLabel = "CIDR",
            split = ",",
            description = "Network from which the nodes are administered (repeatable)")
    private List<String> networks = new ArrayList<>();

    @Option(
            names = "--break-glass",
            paramLabel = "USER",
            split = ",",
            description = "User that must always be able to log in with an SSH key and become root (repeatable)")
    private List<String> breakGlass = new ArrayList<>();

    // picocli's annotation processor does not accept a negatable field of type @Nullable Boolean.
    @Option(
            names = "--approve-access",
            negatable = true,
            description =
                    "Approve the SSH keys and sudo users found on the nodes; when not prompting, also approve this machine's address as an admin network")
    void setApproveAccess(boolean value) {
        approveAccess = value;
    }

    private @Nullable Boolean approveAccess;

    @Option(
            names = "--admin-user",
            paramLabel = "USER",
            description =
                    "Administrator account that 'holdfast fix' creates with your SSH key before disabling root login, or none")
    private @Nullable String adminUser;

    @Option(
            names = "--backup-to",
            paramLabel = "TARGET",
            description =
                    "Destination of the configuration backups: a directory on the nodes, USER@HOST:DIRECTORY, or none")
    private @Nullable String backupTo;

    @Option(
            names = "--update-channel",
            paramLabel = "NAME",
            description = "Proxmox repository that 'holdfast fix' configures: enterprise, no-subscription, or none")
    private @Nullable String channel;

    /** Validates the options before any node is contacted. */
    public void validate() {
        profile = profile.strip();
        if (!profile.equals("baseline") && !profile.equals("enhanced")) {
            throw new UsageError("--profile must be baseline or enhanced, not '%s'".formatted(profile));
        }
        networks = networks.stream()
                .map(network -> network("--admin-network: ", network))
                .toList();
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

    /** Whether the policy depends on what is on the nodes. */
    public boolean needsSurvey(Prompts prompts) {
        return prompts.enabled() || Boolean.TRUE.equals(approveAccess) || adminUser != null;
    }

    /** The text of the policy file, and the operator's account in it. */
    public record Chosen(String text, Optional<String> administrator) {}

    /** Prompts for the values that no option sets, and returns the policy. */
    public Chosen policy(Survey found, Prompts prompts) {
        boolean needsKey = found.usesPassword() && found.publicKeys().isEmpty();
        if (needsKey && found.ownKeys().isEmpty() && wantsAccount(found, prompts)) {
            prompts.terminal().out().println("""

                    holdfast fix replaces the password login with an account that accepts your SSH key. To create a key:
                      ssh-keygen -t ed25519
                    For a key in another place, add --private-key FILE. To set up no account, add --admin-user none.""");
            throw new UsageError("no SSH key found; create one, then run init again to continue");
        }
        // In a terminal, the networks have their own prompt and are not part of the approval.
        List<String> proposed = networks.isEmpty() && !prompts.enabled() ? found.clients() : networks;
        boolean any = !found.keys().isEmpty() || !found.users().isEmpty();
        if (any
                || (!prompts.enabled() && !found.clients().isEmpty())
                || !found.errors().isEmpty()) {
            show(found, proposed, prompts.terminal().out());
        }
        boolean approved = approveAccess != null
                ? approveAccess
                : any && prompts.confirm("Approve this access in the policy?", true);
        List<String> admin = networks.isEmpty() && prompts.enabled()
                ? promptForNetworks(found, prompts)
                : approved ? proposed : networks;
        if (networks.isEmpty() && !prompts.enabled()) {
            warnOfSingleAddress(admin, prompts.terminal().out());
        }
        Optional<String> administrator = administrator(found, approved, prompts);
        List<String> adminKeys = needsKey && administrator.isPresent()
                ? List.of(chooseKey(found.ownKeys(), prompts).text())
                : found.publicKeys();
        Optional<BackupTarget> backup = backupTo != null
                ? Prompts.unlessNone(backupTo, BackupTarget::new)
                : prompts.optional(
                        "Destination of the configuration backups (DIRECTORY on another disk or storage, or USER@HOST:DIRECTORY)",
                        found.backupTarget(),
                        answer -> target("", answer));
        return new Chosen(
                new PolicyDraft(
                                profile,
                                admin,
                                breakGlass,
                                approved ? found.keys() : List.of(),
                                approved ? found.users() : List.of(),
                                administrator,
                                adminKeys,
                                backup,
                                channel(found, prompts))
                        .text(),
                administrator);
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
        if (!prompts.enabled()) {
            if (keys.size() > 1) {
                throw new UsageError("--admin-user: you have several SSH keys; select one with --private-key FILE");
            }
            return keys.getFirst();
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
                .out()
                .println(
                        "The enterprise repository needs a subscription. The no-subscription repository is less tested.");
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

    private static List<String> promptForNetworks(Survey found, Prompts prompts) {
        Optional<String> own = Optional.of(String.join(", ", found.clients())).filter(text -> !text.isEmpty());
        PrintStream out = prompts.terminal().out();
        own.ifPresent(address -> out.println("This machine connects from %s.".formatted(address)));
        for (Cidr subnet : found.subnets()) {
            out.println("Proxmox VE also lets the node's own subnet %s reach SSH and the API."
                    .formatted(subnet.shortest()));
            if (!subnet.isPrivate()) {
                out.println("That subnet is public. List it only if you trust every host in it.");
            }
        }
        warnOfSingleAddress(found.clients(), out);
        out.println("Include the networks of all other administrators too, separated by commas.");
        return prompts.optional(
                        "Admin networks, such as 203.0.113.0/24",
                        own,
                        answer -> Stream.of(answer.split("[\\s,]+"))
                                .map(word -> network("", word))
                                .toList())
                .orElse(List.of());
    }

    private static void warnOfSingleAddress(List<String> proposed, PrintStream out) {
        if (proposed.size() == 1) {
            out.println("warning: %s is a single address. If it changes, the firewall can lock you out."
                    .formatted(proposed.getFirst()));
            out.println("Prefer the network of your LAN or VPN; see docs/guides/one-server.md.");
        }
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
                "warning: only your key is added to the account. These keys lose access when root login is disabled:");
        others.forEach(key ->
                out.println("  " + Clean.line(key.fingerprint() + " " + Clean.line(key.comment(), 60), 200)));
        out.println(
                "To keep them, edit policy.yml before you run fix: add a person to host.admins, and the address of a tool to sshd.root_login_from.");
    }

    private static void show(Survey found, List<String> networks, PrintStream out) {
        out.println();
        found.errors().forEach(error -> out.println(Clean.line(error, 400)));
        if (!found.errors().isEmpty()) {
            out.println("No keys or users are proposed because some nodes could not be read.");
        }
        if (!found.keys().isEmpty() || !found.users().isEmpty()) {
            out.println("Keys and accounts with root access (not counting the members' own keys):");
        }
        for (RootAccess.Key key : found.keys()) {
            out.println("  SSH key        "
                    + Clean.line(
                            "%s %s (%s%s%s)"
                                    .formatted(
                                            key.fingerprint(),
                                            Clean.line(key.comment(), 60),
                                            key.user(),
                                            found.isLoginKey(key) ? ", your key" : "",
                                            key.isWeak() ? ", weak: replace it" : ""),
                            200));
        }
        found.users().forEach(user -> out.println("  sudo user      " + user));
        networks.forEach(network -> out.println(
                "  admin network  " + network + (found.clients().contains(network) ? " (this machine)" : "")));
    }

    private Optional<String> administrator(Survey found, boolean approved, Prompts prompts) {
        boolean hasKey = !found.publicKeys().isEmpty() || !found.ownKeys().isEmpty();
        if (adminUser != null) {
            Optional<String> given = Prompts.unlessNone(adminUser, name -> name);
            if (given.isPresent() && !hasKey) {
                throw new UsageError(
                        "--admin-user requires a login with an SSH key or a password, not a certificate; install your key with ssh-copy-id, then run init again");
            }
            given.ifPresent(name -> warnOfOtherKeys(found, prompts.terminal().out()));
            return given;
        }
        if (!wantsAccount(found, prompts) || !hasKey) {
            return Optional.empty();
        }
        // Prefer an account that already accepts the operator's key.
        String proposed = Stream.concat(
                        found.keys().stream()
                                .filter(key -> approved && found.isLoginKey(key))
                                .map(RootAccess.Key::user),
                        Stream.of(Operator.name()))
                .filter(name -> Names.isLinuxUser(name) && !name.equals("root"))
                .findFirst()
                .orElse("pveadmin");
        prompts.terminal()
                .out()
                .println("holdfast fix disables root's SSH login. It first sets up an account with your key and sudo.");
        warnOfOtherKeys(found, prompts.terminal().out());
        return prompts.optional("Administrator account", Optional.of(proposed), answer -> administrator("", answer));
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

    private static String network(String option, String text) {
        Cidr network = Cidr.parse(text)
                .orElseThrow(() ->
                        new UsageError("%s'%s' is not a valid network or address, such as 203.0.113.0/24 or 203.0.113.7"
                                .formatted(option, text)));
        return text.contains("/") ? text : text + "/" + network.prefix();
    }

    private static BackupTarget target(String option, String text) {
        return BackupTarget.parse(text)
                .orElseThrow(() -> new UsageError(
                        "%s'%s' is not a valid backup destination; use a form such as /mnt/pve/nas/holdfast or root@backup.example.com:/srv/pve"
                                .formatted(option, text)));
    }
}
