package holdfast.checks.sshd;

import holdfast.checks.sshd.LoginKeys.KeyFile;
import holdfast.checks.sshd.LoginKeys.LoginKey;
import holdfast.checks.sshd.LoginKeys.State;
import holdfast.checks.sshd.LoginObstacle.KeyFault;
import holdfast.checks.sshd.LoginObstacle.OfAccount;
import holdfast.checks.sshd.LoginObstacle.Setting;
import holdfast.model.accounts.Account;
import holdfast.model.accounts.Account.Password;
import holdfast.model.accounts.Accounts;
import holdfast.model.accounts.SudoRules.Rule;
import holdfast.remote.probe.LoginTest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Evaluates a node's configuration for one break-glass user's login from one address. */
record EmergencyLogin(Account account, Sshd.Caller caller, Sshd sshd, Accounts accounts) {

    private static final String SHELLS = ".*/((ba|da|z|k|mk|c|tc|fi|a)?sh)";

    /** Returns what prevents the account from getting a shell or becoming root, regardless of sshd's settings. */
    List<LoginObstacle> accountObstacles() {
        List<LoginObstacle> found = new ArrayList<>();
        if (account.isExpired()) {
            found.add(OfAccount.EXPIRED);
        }
        if (account.hasExpiredPassword()) {
            found.add(OfAccount.PASSWORD_EXPIRED);
        }
        if (!account.hasShell()) {
            found.add(OfAccount.NO_SHELL);
        }
        if (!account.isRoot() && !accounts.nologin().isEmpty()) {
            found.add(new LoginObstacle.NoLogin(accounts.nologin()));
        }
        if (!hasKeyOrAuthority() && !usesKeysCommand()) {
            found.add(whyNoKey());
        }
        if (!account.isRoot() && accounts.sudo().isKnown(account)) {
            sudoObstacle().ifPresent(found::add);
        }
        return found;
    }

    private Optional<LoginObstacle> sudoObstacle() {
        if (rootShellRule().isEmpty()) {
            return Optional.of(OfAccount.NO_SUDO);
        }
        return rootShellRule()
                .flatMap(Rule::passwordOf)
                .filter(this::isLocked)
                .map(LoginObstacle.SudoPasswordLocked::new);
    }

    /** Returns the settings that prevent the account from getting a shell, in the order in which a login meets them. */
    List<LoginObstacle> sshdObstacles() {
        List<LoginObstacle> found = new ArrayList<>();
        if (!caller.setting("pubkeyauthentication").equals("yes")) {
            found.add(Setting.PUBKEY_AUTHENTICATION);
        }
        Restriction.ofAllowLists(caller, account.groups())
                .forEach(list -> found.add(new LoginObstacle.NotAllowed(list)));
        if (account.isRoot() && caller.setting("permitrootlogin").matches("no|forced-commands-only")) {
            found.add(Setting.PERMIT_ROOT_LOGIN);
        }
        if (!canAuthenticate(account.hasPassword())) {
            boolean lacksOnlyPassword = canAuthenticate(/* hasPassword= */ true);
            found.add(lacksOnlyPassword ? OfAccount.NO_SECOND_FACTOR : Setting.AUTHENTICATION_METHODS);
        }
        if (!usesPam() && account.password() == Password.LOCKED) {
            found.add(OfAccount.LOCKED_WITHOUT_PAM);
        }
        if (settingOrEmpty("refuseconnection").equals("yes")) {
            found.add(Setting.REFUSE_CONNECTION);
        }
        if (caller.setting("maxsessions").equals("0")) {
            found.add(Setting.MAX_SESSIONS);
        }
        if (!caller.setting("chrootdirectory").matches("none|/")) {
            found.add(Setting.CHROOT_DIRECTORY);
        }
        if (isSet("forcecommand")) {
            found.add(Setting.FORCE_COMMAND);
        }
        return found;
    }

    /** Returns the obstacles that a result reports. The first of sshd's settings already ends the login. */
    List<LoginObstacle> reportedObstacles() {
        return Stream.concat(
                        accountObstacles().stream(), sshdObstacles().stream().limit(1))
                .toList();
    }

    /** Returns the line that sets a keyword for this login; empty for a default or a command-line option. */
    Optional<ConfigLines.Line> lineOf(String keyword) {
        Predicate<ConfigLines.Line> hasKeyword =
                line -> SshdKeyword.of(line.keyword()).equalsIgnoreCase(keyword);
        return sshd.written().with(sshd.keys().obstacles()).winner(hasKeyword, caller, account.groups());
    }

    /** Returns what might reject the login, which only a real login can show. */
    List<String> loginUncertainties() {
        List<String> uncertainties = new ArrayList<>();
        for (var module : accounts.pam()) {
            if (isUsedBySshd(module.service()) && !module.checksPassword()) {
                uncertainties.add("%s may reject the login".formatted(module.name()));
            }
        }
        if (!account.shell().matches(SHELLS)) {
            uncertainties.add("%s is not a known shell".formatted(account.shell()));
        }
        if (isSet("revokedkeys")) {
            uncertainties.add("RevokedKeys may list the user's keys");
        }
        if (!hasKeyOrAuthority()) {
            uncertainties.add("sshd gets the user's keys or principals from an external command");
        }
        if (!needsOnlyKey()) {
            for (var module : accounts.pam()) {
                if (isUsedBySshd(module.service()) && module.checksPassword()) {
                    uncertainties.add("%s may reject the user's password".formatted(module.name()));
                }
            }
        }
        return uncertainties;
    }

    private boolean isUsedBySshd(String pamService) {
        return usesPam() && pamService.equals("sshd");
    }

    private boolean hasKeyOrAuthority() {
        return usableKeys().findAny().isPresent() || authorities().findAny().isPresent();
    }

    /** sshd reports {@code none} for a file or command that is not configured. */
    private boolean isSet(String keyword) {
        return !caller.setting(keyword).equals("none");
    }

    boolean isFromController() {
        return caller.kind() == Sshd.Kind.CLIENT;
    }

    boolean isFromAdminNetwork() {
        return caller.kind() == Sshd.Kind.ADMIN;
    }

    boolean dependsOnAddress() {
        return usesPam()
                && accounts.pam().stream()
                        .filter(module -> module.service().equals("sshd"))
                        .anyMatch(module -> module.name().equals("pam_access"));
    }

    /** Whether a login can succeed with a key from /etc/pve although the local keys are revoked. */
    boolean mayHaveUsedSharedKeyOnly() {
        return isSet("revokedkeys") && files(account.name()).anyMatch(KeyFile::isShared);
    }

    /** Returns what might reject sudo, which only a real login can show. */
    List<String> sudoUncertainties() {
        if (account.isRoot()) {
            return List.of();
        }
        if (!accounts.sudo().isKnown(account)) {
            return List.of("the user's sudo rules could not be listed");
        }
        boolean needsPassword = rootShellRule().flatMap(Rule::passwordOf).isPresent();
        return accounts.pam().stream()
                .filter(module -> module.service().equals("sudo"))
                .filter(module -> needsPassword || !module.checksPassword())
                .map(module -> "%s may deny sudo".formatted(module.name()))
                .toList();
    }

    /** Whether the login works while /etc/pve hangs. */
    boolean isIndependentOfCluster() {
        if (usesKeysCommand() && usableKeys().findAny().isEmpty()) {
            return true;
        }
        return Stream.concat(files(account.name()), files(LoginKeys.AUTHORITIES))
                .filter(file -> !file.isShared() && file.state() == State.READ)
                .flatMap(file -> file.keys().stream())
                .anyMatch(this::isAccepted);
    }

    private boolean isAccepted(LoginKey key) {
        return Stream.concat(usableKeys(), authorities()).anyMatch(key::equals);
    }

    /**
     * Returns the test login that verifies access; empty if the configuration already rules it out, or a key alone is
     * not enough.
     */
    Optional<LoginTest> test() {
        if (!reportedObstacles().isEmpty() || !needsOnlyKey()) {
            return Optional.empty();
        }
        // A rule for a shell alone does not allow the test's command.
        boolean withSudo = rootShellRule()
                .filter(rule ->
                        rule.program().equals("ALL") && rule.passwordOf().isEmpty())
                .isPresent();
        return Optional.of(new LoginTest(
                account.name(), fingerprints(usableKeys()), fingerprints(authorities()), principals(), withSudo));
    }

    private static Set<String> fingerprints(Stream<LoginKey> keys) {
        return keys.map(LoginKey::fingerprint).collect(Collectors.toSet());
    }

    /** Returns the rule that gives the account a root shell. sudo applies the last matching rule. */
    private Optional<Rule> rootShellRule() {
        List<Rule> rules = accounts.sudo().of(account.name()).stream()
                .filter(Rule::isRootShell)
                .toList();
        return rules.isEmpty() ? Optional.empty() : Optional.of(rules.getLast());
    }

    private boolean isLocked(String user) {
        return accounts.all().stream().anyMatch(other -> other.name().equals(user) && !other.hasPassword());
    }

    private String settingOrEmpty(String keyword) {
        return caller.settings().getOrDefault(keyword, "");
    }

    private boolean usesPam() {
        return caller.setting("usepam").equals("yes");
    }

    private boolean usesKeysCommand() {
        boolean hasAuthorityFile = files(LoginKeys.AUTHORITIES).findAny().isPresent();
        return isSet("authorizedkeyscommand") || (isSet("authorizedprincipalscommand") && hasAuthorityFile);
    }

    private boolean needsOnlyKey() {
        return Stream.of(caller.setting("authenticationmethods").split(" "))
                .anyMatch(list -> list.matches("any|publickey"));
    }

    private boolean canAuthenticate(boolean hasPassword) {
        return caller.methodLists().stream().anyMatch(list -> satisfies(list, hasPassword));
    }

    /** Whether the account's keys, and its password if it has one, satisfy a list of methods. */
    private boolean satisfies(String list, boolean hasPassword) {
        List<String> methods = List.of(list.replace("any", "publickey").split(","));
        int neededKeys = Collections.frequency(methods, "publickey");
        if (neededKeys == 0) {
            return false;
        }
        // A certificate or a key from a command counts as one key.
        int availableKeys = Math.max(1, fingerprints(usableKeys()).size());
        return neededKeys <= availableKeys && methods.stream().allMatch(method -> canUse(method, hasPassword));
    }

    private static boolean canUse(String method, boolean hasPassword) {
        boolean takesPassword = method.matches("password|keyboard-interactive.*");
        return method.equals("publickey") || (takesPassword && hasPassword);
    }

    private Stream<KeyFile> files(String owner) {
        return sshd.keys().of(owner).stream().filter(file -> file.isReadFor(caller));
    }

    private Stream<LoginKey> readableKeys(String owner) {
        return files(owner).filter(file -> file.state() == State.READ).flatMap(file -> file.keys().stream());
    }

    Stream<LoginKey> usableKeys() {
        return readableKeys(account.name())
                .filter(key -> !key.isAuthority() && keyFault(key).isEmpty());
    }

    /** Returns the keys that only {@code from=} keeps from giving a shell for this address. */
    Stream<LoginKey> keysForOtherSources() {
        String excluded = excludedSourceMark();
        return readableKeys(account.name())
                .filter(key -> key.marks().contains(excluded) && !key.isAuthority())
                .filter(key -> keyFault(key.withoutMark(excluded)).isEmpty());
    }

    /** Returns the authorities whose certificates sshd accepts for the account. */
    private Stream<LoginKey> authorities() {
        Stream<LoginKey> ofSshd = principals().isEmpty() ? Stream.empty() : readableKeys(LoginKeys.AUTHORITIES);
        Stream<LoginKey> ofAccount = readableKeys(account.name())
                .filter(key -> key.isAuthority() && optionFault(key).isEmpty());
        return Stream.concat(ofSshd, ofAccount);
    }

    private Set<String> principals() {
        return Stream.of(settingOrEmpty("principals").split(" "))
                .filter(name -> !name.isEmpty())
                .collect(Collectors.toSet());
    }

    private LoginObstacle whyNoKey() {
        Optional<KeyFile> unusable =
                files(account.name()).filter(file -> file.state() != State.READ).findFirst();
        if (unusable.isPresent()) {
            return new LoginObstacle.UnusableKeyFile(unusable.get());
        }
        Optional<LoginObstacle> rejected =
                files(account.name()).flatMap(this::rejectedKeys).findFirst();
        if (rejected.isPresent()) {
            return rejected.get();
        }
        return readableKeys(LoginKeys.AUTHORITIES).findAny().isPresent() ? OfAccount.NO_PRINCIPAL : OfAccount.NO_KEY;
    }

    private Stream<LoginObstacle> rejectedKeys(KeyFile file) {
        return file.keys().stream()
                .filter(key -> !key.isOfMember())
                .flatMap(key -> keyFault(key).map(why -> new LoginObstacle.RejectedKey(file, key, why)).stream());
    }

    /** Returns why a key does not give a shell. */
    private Optional<KeyFault> keyFault(LoginKey key) {
        if (key.isRsa() && key.bits() < Integer.parseInt(caller.settings().getOrDefault("requiredrsasize", "1024"))) {
            return Optional.of(KeyFault.TOO_SMALL);
        }
        return acceptsAlgorithmOf(key) ? optionFault(key) : Optional.of(KeyFault.ALGORITHM);
    }

    private boolean acceptsAlgorithmOf(LoginKey key) {
        String algorithm = switch (key.type()) {
            case "RSA" -> "rsa-sha2-(256|512)|ssh-rsa";
            case "DSA" -> "ssh-dss";
            case "ECDSA" -> "ecdsa-sha2-nistp" + key.bits();
            case "ED25519" -> "ssh-ed25519";
            case "ECDSA-SK" -> "(webauthn-)?sk-ecdsa-sha2-nistp256@openssh.com";
            case "ED25519-SK" -> "sk-ssh-ed25519@openssh.com";
            default -> "";
        };
        // OpenSSH 8.5 renamed the keyword.
        String keyword = caller.settings().containsKey("pubkeyacceptedkeytypes")
                ? "pubkeyacceptedkeytypes"
                : "pubkeyacceptedalgorithms";
        return Stream.of(caller.setting(keyword).split(",")).anyMatch(name -> name.matches(algorithm));
    }

    private Optional<KeyFault> optionFault(LoginKey key) {
        return key.marks().stream()
                .sorted()
                .flatMap(mark -> faultOfMark(key, mark).stream())
                .findFirst();
    }

    private Optional<KeyFault> faultOfMark(LoginKey key, String mark) {
        if (mark.equals(excludedSourceMark())) {
            return Optional.of(KeyFault.SOURCE);
        }
        return switch (mark) {
            case "command" -> Optional.of(KeyFault.COMMAND);
            case "expired" -> Optional.of(KeyFault.EXPIRED);
            case "invalid" -> Optional.of(KeyFault.INVALID);
            case "member" -> Optional.of(KeyFault.MEMBER);
            case "principals" -> key.isAuthority() ? Optional.empty() : Optional.of(KeyFault.PRINCIPALS);
            default -> Optional.empty();
        };
    }

    /** The mark of a key whose {@code from=} excludes this address. */
    String excludedSourceMark() {
        return "not-from=" + caller.address();
    }
}
