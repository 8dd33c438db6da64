package holdfast.checks.sshd;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.FaultMessage;
import holdfast.checks.sshd.LoginKeys.LoginKey;
import holdfast.checks.sshd.LoginObstacle.KeyFault;
import holdfast.checks.sshd.LoginObstacle.OfAccount;
import holdfast.checks.sshd.LoginObstacle.Setting;
import java.util.Locale;

/** Identifies and describes the obstacles of one login. */
record ObstacleMessages(EmergencyLogin login) {

    static final String KEY_OPTION = "key-option";

    FaultMessage of(LoginObstacle obstacle) {
        return switch (obstacle) {
            case OfAccount state -> ofAccount(state);
            case Setting setting -> ofSetting(setting);
            case LoginObstacle.NotAllowed(var list) ->
                message(
                        notAllowed(list, login.sshd()),
                        "not-allowed",
                        login.caller().origin());
            case LoginObstacle.NoLogin(var files) ->
                message("%s blocks all logins except root's".formatted(files.getFirst()), "nologin", files);
            case LoginObstacle.SudoPasswordLocked(var owner) -> ofSudoPassword(owner);
            case LoginObstacle.UnusableKeyFile(var file) ->
                message(file.state().messagePrefix + file.culprit(), "key-file", file.state(), file.culprit());
            case LoginObstacle.RejectedKey rejected -> {
                FaultMessage cause = ofKey(rejected.key(), rejected.why());
                yield new FaultMessage(cause.id(), "sshd accepts none of the user's keys: " + cause.text());
            }
        };
    }

    static String notAllowed(Restriction list, Sshd sshd) {
        return "%s blocks the login from %s"
                .formatted(list.setting(sshd), list.caller().from());
    }

    private FaultMessage ofAccount(OfAccount state) {
        return switch (state) {
            case EXPIRED -> message("the account has expired", "account-expired");
            case PASSWORD_EXPIRED ->
                message("the password has expired and must be changed at login", "password-expired");
            case NO_SHELL -> message("the account has no usable login shell", "no-shell");
            case NO_KEY -> message("the user has no authorized key", "no-key");
            case NO_PRINCIPAL ->
                message("the user has no key, and no principal in AuthorizedPrincipalsFile", "no-principal");
            case NO_SUDO -> message("the user cannot become root with sudo", "no-sudo");
            case NO_SECOND_FACTOR -> ofSetting(Setting.AUTHENTICATION_METHODS);
            case LOCKED_WITHOUT_PAM ->
                message(
                        "with UsePAM no, sshd rejects an account whose password is locked" + place("UsePAM"),
                        "locked-without-pam");
        };
    }

    private FaultMessage ofSudoPassword(String owner) {
        String password = owner.equals(login.account().name()) ? "the user's password" : "the password of " + owner;
        return message("sudo requires %s, but none is set".formatted(password), "sudo-password-locked", owner);
    }

    private FaultMessage ofSetting(Setting setting) {
        Sshd.Caller caller = login.caller();
        String value = caller.setting(setting.keyword.toLowerCase(Locale.ROOT));
        FaultId id = switch (setting) {
            case PUBKEY_AUTHENTICATION -> FaultId.of("pubkey-disabled", caller.origin());
            case PERMIT_ROOT_LOGIN -> FaultId.of("permit-root-login", value, caller.origin());
            case AUTHENTICATION_METHODS -> FaultId.of("authentication-methods", value);
            case REFUSE_CONNECTION, MAX_SESSIONS -> FaultId.of("connection-refused", caller.origin());
            case CHROOT_DIRECTORY -> FaultId.of("chroot", value, caller.origin());
            case FORCE_COMMAND -> FaultId.of("force-command", value, caller.origin());
        };
        String effect = switch (setting) {
            case PUBKEY_AUTHENTICATION -> "sshd does not accept public keys from " + caller.from();
            case AUTHENTICATION_METHODS -> caller.whyKeyIsNotEnough("the user's key");
            case PERMIT_ROOT_LOGIN, REFUSE_CONNECTION, MAX_SESSIONS ->
                "%s %s blocks the login from %s".formatted(setting.keyword, value, caller.from());
            case CHROOT_DIRECTORY -> "ChrootDirectory %s confines logins from %s".formatted(value, caller.from());
            case FORCE_COMMAND ->
                "ForceCommand %s replaces the shell for logins from %s".formatted(value, caller.from());
        };
        return new FaultMessage(id, effect + place(setting.keyword));
    }

    private FaultMessage ofKey(LoginKey key, KeyFault why) {
        return switch (why) {
            case TOO_SMALL -> {
                String required = login.caller().settings().getOrDefault("requiredrsasize", "");
                String text = "RequiredRSASize %s excludes a %d-bit RSA key".formatted(required, key.bits());
                yield message(text + place("RequiredRSASize"), "rsa-too-small", required, key.bits());
            }
            case ALGORITHM ->
                message(
                        "PubkeyAcceptedAlgorithms excludes " + key.type() + place("PubkeyAcceptedAlgorithms"),
                        "algorithm-excluded",
                        key.type());
            case SOURCE -> message("from= excludes " + login.caller().from(), KEY_OPTION, login.excludedSourceMark());
            case COMMAND -> message("command= replaces the shell", KEY_OPTION, "command");
            case EXPIRED -> message("expiry-time= has passed", KEY_OPTION, "expired");
            case INVALID -> message("a key option is invalid", KEY_OPTION, "invalid");
            case MEMBER -> message("the key belongs to a cluster member", KEY_OPTION, "member");
            case PRINCIPALS -> message("principals= requires cert-authority", KEY_OPTION, "principals");
        };
    }

    private String place(String keyword) {
        return login.lineOf(keyword)
                .map(line -> "; %s is set in %s".formatted(keyword, line.place()))
                .orElse("");
    }

    private static FaultMessage message(String text, String key, Object... values) {
        return new FaultMessage(FaultId.of(key, values), text);
    }
}
