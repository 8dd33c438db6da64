package holdfast.cli.init;

import holdfast.base.text.Names;
import holdfast.base.text.Plural;
import holdfast.base.text.PublicKeyLine;
import holdfast.checks.sshd.RootAccess;
import holdfast.cli.console.Operator;
import holdfast.cli.console.Printer;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.UsageError;
import holdfast.inventory.Host;
import holdfast.model.policy.Admin;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides on the administrator account that a fix creates with the operator's key, before it restricts root's login. */
record AccountQuestion(PolicyOptions options, PolicyDraft draft, Prompts prompts, boolean isOnNode) {
    /** Returns the clusters whose policy lacks the account. */
    Optional<Survey> lacking(Survey found) {
        return draft.lacking(
                found,
                policy -> options.adminUser != null
                        ? policy.adminAccounts().stream()
                                .anyMatch(admin -> admin.name().equals(options.adminUser))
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

    /** Stops before the first question if the account is wanted, and the operator has only a password. */
    void requireKey(Survey found) {
        if (found.usesPassword() && !hasKey(found) && isWanted(found)) {
            for (Survey.Node node : found.nodes()) {
                if (node.whyNoKeys().isPresent()) {
                    throw new UsageError(
                            "the administrator account needs your SSH key, but %s, then run init again. To set up no account, add --admin-user none"
                                    .formatted(node.whyNoKeys().get()));
                }
            }
            explainUnusableKeys(found);
            prompts.terminal().out().line(SafeText.block("""
                    holdfast fix replaces the password login with an account that accepts your SSH key. To create a key:
                      ssh-keygen -t ed25519
                    For a key in another place, add --private-key FILE. To set up no account, add --admin-user none."""));
            throw new UsageError("no SSH key found; create one, then run init again to continue");
        }
    }

    /** Returns the proposed account if it is new, and nothing shows that another person's login would end. */
    Optional<String> safeProposal(Survey found, boolean hasApprovedKeys) {
        boolean isOpen = options.adminUser == null && isWanted(found) && hasKey(found);
        if (!isOpen || !found.showsOnlyOwnLogins()) {
            return Optional.empty();
        }
        return proposedAccount(found, hasApprovedKeys, taken(found))
                .filter(name -> found.nodes().stream()
                        .noneMatch(node -> node.clients().accounts().names().contains(name)));
    }

    /** Returns the account's name from the option or a prompt; empty for none. */
    Optional<String> decide(Survey found, boolean hasApprovedKeys) {
        if (options.adminUser != null) {
            return Prompts.unlessNone(options.adminUser, name -> acceptOption(found, name));
        }
        if (!isWanted(found)) {
            return Optional.empty();
        }
        explainUnusableKeys(found);
        return hasKey(found) ? ask(found, hasApprovedKeys) : Optional.empty();
    }

    /**
     * Replaces an existing account that has other keys which cannot be approved while a member is off, because a fix
     * would remove them. Returns no name if the operator has a separate account already.
     */
    Optional<String> keepingOtherKeys(Survey found, String name) {
        boolean losesKeys = !found.knowsAllAccess()
                && found.keys().stream()
                        .filter(key -> key.user().equals(name) && !found.isLoginKey(key))
                        .anyMatch(key -> !draft.has(found, policy -> AccessQuestions.approves(policy, key)));
        if (!losesKeys) {
            return Optional.of(name);
        }
        prompts.terminal()
                .say(
                        "%s has other keys, which cannot be approved while a member is off. You get a separate administrator account, so that holdfast fix keeps them.",
                        name);
        return draft.has(found, policy -> policy.allAdminKeys().stream().anyMatch(found::isOwnKey))
                ? Optional.empty()
                : Optional.of(ExistingAccounts.separate(found, name, taken(found)));
    }

    private String acceptOption(Survey found, String name) {
        if (explainUnusableKeys(found) && !hasKey(found)) {
            throw new UsageError(
                    "--admin-user: your key cannot be copied to an account; log in with another key, or add the account to host.admins in the policy");
        }
        if (!hasKey(found)) {
            throw new UsageError(
                    "--admin-user requires a login with an SSH key or a password, not a certificate; install your key with ssh-copy-id, then run init again");
        }
        if (taken(found).isEmpty()) {
            warnOfOtherKeys(found, prompts.terminal().out());
        }
        ExistingAccounts.passwordLoss(found, name)
                .ifPresent(loss -> prompts.terminal()
                        .say(
                                "warning: %s To keep that password, change the name in host.admins to a new one before you run holdfast fix.",
                                loss));
        return name;
    }

    private Optional<String> ask(Survey found, boolean hasApprovedKeys) {
        List<String> taken = taken(found);
        Optional<String> proposed = proposedAccount(found, hasApprovedKeys, taken);
        // On a node, the usual names can be taken, for example by an account with the node's key.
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
            prompts.terminal().say("%s A separate account leaves it unchanged.", announced.get());
            proposed = proposed.map(name -> ExistingAccounts.separate(found, name, taken));
        }
        return prompts.optional("Administrator account", proposed, answer -> acceptAnswer(found, answer, announced));
    }

    /** An existing account that loses the password of its sudo needs a confirmation, unless that was just announced. */
    private String acceptAnswer(Survey found, String answer, Optional<String> announced) {
        if (taken(found).contains(answer)) {
            throw new UsageError(
                    "the account %s has another key; type a new name, or type 'none' and add your key to its entry in the policy"
                            .formatted(answer));
        }
        String name = Answers.administrator("", answer);
        Optional<String> loss = ExistingAccounts.passwordLoss(found, name);
        if (loss.isPresent() && !loss.equals(announced)) {
            prompts.terminal().say(loss.get());
            if (!prompts.confirm("Let %s use sudo without a password?".formatted(name), false)) {
                throw new UsageError("type the name of a separate account, such as "
                        + ExistingAccounts.separate(found, name, taken(found)));
            }
        }
        return name;
    }

    /** Records the account. Nodes that restrict the key differently get entries of their own. */
    void add(Survey found, String name, boolean isCommon) {
        List<PublicKeyLine> keys =
                found.publicKeys().isEmpty() ? List.of(chooseKey(usableKeys(found), prompts)) : usableKeys(found);
        Map<List<PublicKeyLine>, List<Survey.Node>> byLines = found.nodes().stream()
                .collect(Collectors.groupingBy(
                        node -> keys.stream()
                                .flatMap(key -> new CopiedKey(node, key).lines().stream())
                                .toList(),
                        LinkedHashMap::new,
                        Collectors.toList()));
        boolean isUniform = byLines.size() == 1;
        byLines.forEach((lines, nodes) -> {
            Survey part = isUniform ? found : new Survey(nodes, List.of(), List.of());
            showRestrictions(part, name, lines);
            AccessQuestions.addAdmins(draft, part, List.of(new Admin(name, lines)), isCommon && isUniform);
        });
    }

    private void showRestrictions(Survey part, String name, List<PublicKeyLine> lines) {
        List<PublicKeyLine> restricted =
                lines.stream().filter(line -> !line.options().isEmpty()).toList();
        if (!restricted.isEmpty()) {
            prompts.terminal()
                    .say(
                            "Your key is restricted on %s. The account %s gets it with the same restrictions:",
                            Plural.list(part.hosts().stream().map(Host::name).toList(), 6), name);
            restricted.forEach(line -> prompts.terminal().out().line("  %s", line.options()));
        }
    }

    void warnIfOnlyOthersHaveAccounts(Survey found) {
        draft.lacking(found, policy -> hasOwnAccount(found, policy))
                .filter(part -> part.usesRootKey() && !taken(part).isEmpty())
                .ifPresent(
                        part -> prompts.terminal()
                                .out()
                                .line(
                                        "warning: no account in host.admins has your SSH key, so holdfast fix cannot harden SSH with it. To add one, run init with --admin-user and a new name."));
    }

    /** Returns the names that the policy already has. */
    private List<String> taken(Survey found) {
        return found.hosts().stream()
                .flatMap(host -> Stream.of(host.policy(), draft.of(host)))
                .flatMap(policy -> policy.adminAccounts().stream())
                .map(Admin::name)
                .distinct()
                .toList();
    }

    private static boolean hasKey(Survey found) {
        return !usableKeys(found).isEmpty();
    }

    /** Returns the keys that holdfast logged in with, or else those of this machine. */
    private static List<PublicKeyLine> candidates(Survey found) {
        return found.publicKeys().isEmpty() ? found.ownKeys() : PublicKeyLine.in(String.join("\n", found.publicKeys()));
    }

    private static List<PublicKeyLine> usableKeys(Survey found) {
        return candidates(found).stream()
                .filter(key -> CopiedKey.obstacle(found, key).isEmpty())
                .toList();
    }

    /** Returns whether there are any. */
    private boolean explainUnusableKeys(Survey found) {
        List<String> reasons = candidates(found).stream()
                .flatMap(key -> CopiedKey.obstacle(found, key).stream()
                        .map(why -> "The key %s is not proposed for an administrator account: %s."
                                .formatted(key.describe(), why)))
                .toList();
        reasons.forEach(prompts.terminal()::say);
        return !reasons.isEmpty();
    }

    private boolean isWanted(Survey found) {
        return options.namesAccount().orElse(prompts.enabled() && found.logsInAsRoot() && options.breakGlass.isEmpty());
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

    private static PublicKeyLine chooseKey(List<PublicKeyLine> keys, Prompts prompts) {
        Printer out = prompts.terminal().out();
        out.line("Your SSH keys (for another one, run init with --private-key FILE):");
        for (int i = 0; i < keys.size(); i++) {
            out.line("  %d  %s", i + 1, keys.get(i).describe());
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

    /** The administrator account gets only the key of this login: the probes do not read the text of other keys. */
    private static void warnOfOtherKeys(Survey found, Printer out) {
        List<RootAccess.Key> others = found.keys().stream()
                .filter(key -> key.user().equals("root") && !found.isLoginKey(key))
                .toList();
        if (others.isEmpty()) {
            return;
        }
        out.line(
                "warning: only your key is added to the account. These keys lose access where root's login is not kept:");
        others.forEach(key -> out.line("  %s %s", key.fingerprint(), key.comment()));
        out.line(
                "To keep them, add a person or a CI job that runs holdfast to host.admins in policy.yml, and the address of a tool to sshd.root_login_from.");
    }
}
