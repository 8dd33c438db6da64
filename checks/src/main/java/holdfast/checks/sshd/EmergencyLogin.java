package holdfast.checks.sshd;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.FaultMessage;
import holdfast.checks.sshd.LoginKeys.KeyFile;
import holdfast.checks.sshd.LoginKeys.LoginKey;
import holdfast.checks.sshd.LoginKeys.State;
import holdfast.model.accounts.Account;
import holdfast.model.accounts.Account.Password;
import holdfast.model.accounts.Accounts;
import holdfast.model.accounts.AllowLists;
import holdfast.model.accounts.SudoRules.Rule;
import holdfast.remote.probe.LoginTest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Evaluates a node's configuration for one break-glass user's login from one address. */
record EmergencyLogin(Account account, Sshd.Caller caller, LoginKeys keys, Accounts accounts) {

    static final String KEY_OPTION = "key-option";

    private static final String SHELLS = ".*/((ba|da|z|k|mk|c|tc|fi|a)?sh)";

    /** Returns what prevents the account from getting a shell or becoming root, regardless of sshd's settings. */
    List<FaultMessage> accountFaults() {
        List<FaultMessage> faults = new ArrayList<>();
        if (account.isExpired()) {
            faults.add(new FaultMessage(FaultId.of("account-expired"), "the account has expired"));
        }
        if (account.hasExpiredPassword()) {
            faults.add(new FaultMessage(
                    FaultId.of("password-expired"), "the password has expired and must be changed at login"));
        }
        if (!account.hasShell()) {
            faults.add(new FaultMessage(FaultId.of("no-shell"), "the account has no usable login shell"));
        }
        if (!account.isRoot() && !accounts.nologin().isEmpty()) {
            faults.add(new FaultMessage(
                    FaultId.of("nologin", accounts.nologin()),
                    "%s blocks all logins except root's"
                            .formatted(accounts.nologin().getFirst())));
        }
        if (!hasKeyOrAuthority() && !usesKeysCommand()) {
            faults.add(whyNoKey());
        }
        if (!account.isRoot() && accounts.sudo().isKnown(account)) {
            sudoFault().ifPresent(faults::add);
        }
        return faults;
    }

    private Optional<FaultMessage> sudoFault() {
        if (rootShellRule().isEmpty()) {
            return fault(FaultId.of("no-sudo"), "the user cannot become root with sudo");
        }
        return rootShellRule().flatMap(Rule::passwordOf).filter(this::isLocked).map(this::sudoPasswordLocked);
    }

    private FaultMessage sudoPasswordLocked(String owner) {
        String text = owner.equals(account.name())
                ? "sudo requires the user's password, but none is set"
                : "sudo requires the password of %s, but none is set".formatted(owner);
        return new FaultMessage(FaultId.of("sudo-password-locked", owner), text);
    }

    /** Returns the sshd setting that prevents the account from getting a shell. */
    Optional<FaultMessage> sshdFault() {
        return authenticationFault().or(this::sessionFault);
    }

    private Optional<FaultMessage> authenticationFault() {
        String rootLogin = caller.setting("permitrootlogin");
        String methods = caller.setting("authenticationmethods");
        if (!caller.setting("pubkeyauthentication").equals("yes")) {
            return fault(
                    FaultId.of("pubkey-disabled", caller.origin()),
                    "sshd does not accept public keys from " + caller.from());
        }
        if (!AllowLists.allows(caller.settings(), account.name(), caller.address(), account.groups())) {
            return fault(
                    FaultId.of("not-allowed", caller.origin()),
                    "AllowUsers, DenyUsers, AllowGroups or DenyGroups blocks the login from " + caller.from());
        }
        if (account.isRoot() && (rootLogin.equals("no") || rootLogin.equals("forced-commands-only"))) {
            return fault(
                    FaultId.of("permit-root-login", rootLogin, caller.origin()),
                    "PermitRootLogin %s blocks the login from %s".formatted(rootLogin, caller.from()));
        }
        if (Stream.of(methods.split(" ")).noneMatch(this::canAuthenticate)) {
            return fault(FaultId.of("authentication-methods", methods), caller.whyKeyIsNotEnough("the user's key"));
        }
        if (!usesPam() && account.password() == Password.LOCKED) {
            return fault(
                    FaultId.of("locked-without-pam"),
                    "with UsePAM no, sshd rejects an account whose password is locked; usermod -p '*' unlocks it without setting a password");
        }
        return Optional.empty();
    }

    private Optional<FaultMessage> sessionFault() {
        if (settingOrEmpty("refuseconnection").equals("yes")
                || caller.setting("maxsessions").equals("0")) {
            return fault(
                    FaultId.of("connection-refused", caller.origin()),
                    "RefuseConnection or MaxSessions 0 blocks the login from " + caller.from());
        }
        String chroot = caller.setting("chrootdirectory");
        if (!chroot.matches("none|/")) {
            return fault(
                    FaultId.of("chroot", chroot, caller.origin()),
                    "ChrootDirectory %s confines logins from %s".formatted(chroot, caller.from()));
        }
        String command = caller.setting("forcecommand");
        if (!command.equals("none")) {
            return fault(
                    FaultId.of("force-command", command, caller.origin()),
                    "ForceCommand %s replaces the shell for logins from %s".formatted(command, caller.from()));
        }
        return Optional.empty();
    }

    private static Optional<FaultMessage> fault(FaultId id, String text) {
        return Optional.of(new FaultMessage(id, text));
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
        if (!accountFaults().isEmpty() || sshdFault().isPresent() || !needsOnlyKey()) {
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

    /** Whether the account's keys, and its password if it has one, satisfy a list of methods. */
    private boolean canAuthenticate(String list) {
        List<String> methods = List.of(list.replace("any", "publickey").split(","));
        int neededKeys = Collections.frequency(methods, "publickey");
        if (neededKeys == 0) {
            return false;
        }
        // A certificate or a key from a command counts as one key.
        int availableKeys = Math.max(1, fingerprints(usableKeys()).size());
        return neededKeys <= availableKeys && methods.stream().allMatch(this::canUse);
    }

    private boolean canUse(String method) {
        boolean takesPassword = method.matches("password|keyboard-interactive.*");
        return method.equals("publickey") || (takesPassword && account.hasPassword());
    }

    private Stream<KeyFile> files(String owner) {
        return keys.of(owner).stream().filter(file -> file.isReadFor(caller));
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

    private FaultMessage whyNoKey() {
        Optional<KeyFile> unusable =
                files(account.name()).filter(file -> file.state() != State.READ).findFirst();
        if (unusable.isPresent()) {
            KeyFile file = unusable.get();
            return new FaultMessage(
                    FaultId.of("key-file", file.state(), file.culprit()), file.state().messagePrefix + file.culprit());
        }
        Optional<FaultMessage> rejected = readableKeys(account.name())
                .filter(key -> !key.isOfMember())
                .flatMap(key -> keyFault(key).stream())
                .findFirst();
        if (rejected.isPresent()) {
            return new FaultMessage(
                    rejected.get().id(),
                    "sshd accepts none of the user's keys: " + rejected.get().text());
        }
        if (readableKeys(LoginKeys.AUTHORITIES).findAny().isPresent()) {
            return new FaultMessage(
                    FaultId.of("no-principal"), "the user has no key, and no principal in AuthorizedPrincipalsFile");
        }
        return new FaultMessage(FaultId.of("no-key"), "the user has no authorized key");
    }

    /** Returns why a key does not give a shell. */
    private Optional<FaultMessage> keyFault(LoginKey key) {
        if (key.isRsa() && key.bits() < Integer.parseInt(caller.settings().getOrDefault("requiredrsasize", "1024"))) {
            String required = settingOrEmpty("requiredrsasize");
            return fault(
                    FaultId.of("rsa-too-small", required, key.bits()),
                    "RequiredRSASize %s excludes a %d-bit RSA key".formatted(required, key.bits()));
        }
        if (!acceptsAlgorithmOf(key)) {
            return fault(
                    FaultId.of("algorithm-excluded", key.type()), "PubkeyAcceptedAlgorithms excludes " + key.type());
        }
        return optionFault(key);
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

    private Optional<FaultMessage> optionFault(LoginKey key) {
        for (String mark : new TreeSet<>(key.marks())) {
            Optional<String> why = whyMarkDeniesShell(key, mark);
            if (why.isPresent()) {
                return fault(FaultId.of(KEY_OPTION, mark), why.get());
            }
        }
        return Optional.empty();
    }

    private Optional<String> whyMarkDeniesShell(LoginKey key, String mark) {
        if (mark.equals(excludedSourceMark())) {
            return Optional.of("from= excludes " + caller.from());
        }
        return switch (mark) {
            case "command" -> Optional.of("command= replaces the shell");
            case "expired" -> Optional.of("expiry-time= has passed");
            case "invalid" -> Optional.of("a key option is invalid");
            case "member" -> Optional.of("the key belongs to a cluster member");
            case "principals" ->
                key.isAuthority() ? Optional.empty() : Optional.of("principals= requires cert-authority");
            default -> Optional.empty();
        };
    }

    /** The mark of a key whose {@code from=} excludes this address. */
    private String excludedSourceMark() {
        return "not-from=" + caller.address();
    }
}
