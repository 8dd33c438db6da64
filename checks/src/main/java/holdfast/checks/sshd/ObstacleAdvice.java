package holdfast.checks.sshd;

import holdfast.base.text.Cidr;
import holdfast.base.text.Shell;
import holdfast.checks.sshd.LoginObstacle.OfAccount;
import holdfast.checks.sshd.LoginObstacle.Setting;
import holdfast.model.accounts.AdminSudoRule;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.RootLogin;
import holdfast.remote.remedy.Advice;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The steps that remove the obstacles of one break-glass login. */
record ObstacleAdvice(EmergencyLogin login, Policy policy) {

    /** Also covers the settings after the first, so that one reload is enough. */
    List<Advice> steps() {
        return Stream.concat(login.accountObstacles().stream(), login.sshdObstacles().stream())
                .flatMap(obstacle -> removing(obstacle).stream())
                .toList();
    }

    static List<Advice> forMissingAccount(String user) {
        List<Advice> steps = new ArrayList<>();
        steps.add(Advice.onNode("create the account", "useradd -m -s /bin/bash -p '*' " + Shell.word(user)));
        steps.add(KeyFileAdvice.addKeyInHome(user, "/home/" + user));
        steps.addAll(grantingSudo(user));
        return steps;
    }

    /** The configuration shows no obstacle, so only the log has the cause. */
    static List<Advice> forFailedTest(List<EmergencyLogin> logins, Policy policy) {
        List<Advice> steps = new ArrayList<>();
        steps.add(Advice.onNode(
                "read why the login or sudo failed", "journalctl --no-pager -n 30 -t sshd -t sshd-session -t sudo"));
        logins.stream()
                .filter(EmergencyLogin::isFromController)
                .forEach(login -> steps.addAll(new ObstacleAdvice(login, policy).forUsualRefusals()));
        steps.add(Advice.holdfast("then repeat the test login", "scan --checks sshd.break-glass --deep"));
        return steps;
    }

    private List<Advice> forUsualRefusals() {
        List<Advice> steps = new ArrayList<>();
        if (login.dependsOnAddress()) {
            steps.add(Advice.onNode(
                    "if pam_access denied the login, admit %s in its first rule".formatted(user()),
                    "sed -i %s /etc/security/access.conf"
                            .formatted(Shell.quote("1i +:%s:%s".formatted(user(), source())))));
        }
        if (!login.caller().setting("revokedkeys").equals("none")) {
            List<Advice> newKey = new KeyFileAdvice(login).addKey("a new public key");
            newKey.forEach(step -> steps.add(step.prefixed("if the key is revoked, ")));
        }
        return steps;
    }

    private List<Advice> removing(LoginObstacle obstacle) {
        return switch (obstacle) {
            case OfAccount state -> changing(state);
            case Setting setting -> overriding(setting);
            case LoginObstacle.NotAllowed(var list) -> admitting(list);
            case LoginObstacle.NoLogin(var files) ->
                List.of(Advice.onNode(
                        "allow logins again",
                        files.stream().map(Shell::word).collect(Collectors.joining(" ", "rm ", ""))));
            case LoginObstacle.SudoPasswordLocked(var owner) ->
                List.of(
                        Advice.onNode("set the password that sudo prompts for", "passwd " + Shell.word(owner)),
                        Advice.or(sudoRule(user())));
            case LoginObstacle.UnusableKeyFile(var file) -> new KeyFileAdvice(login).repairing(file);
            case LoginObstacle.RejectedKey rejected -> new KeyFileAdvice(login).repairing(rejected, source());
        };
    }

    private List<Advice> changing(OfAccount state) {
        return switch (state) {
            case EXPIRED -> forUser("remove the expiry date of the account", "chage -E -1");
            case PASSWORD_EXPIRED -> forUser("turn off the aging of its password", "chage -d -1 -M -1");
            case NO_SHELL -> forUser("give the account a login shell", "usermod -s /bin/bash");
            case NO_KEY, NO_PRINCIPAL -> new KeyFileAdvice(login).addKey(KeyFileAdvice.ANY_KEY);
            case NO_SUDO -> grantingSudo(user());
            case NO_SECOND_FACTOR -> forUser("set the password that sshd also requires", "passwd");
            case LOCKED_WITHOUT_PAM -> forUser("unlock the account, and leave it without a password", "usermod -p '*'");
        };
    }

    private List<Advice> forUser(String instruction, String command) {
        return List.of(Advice.onNode(instruction, command + " " + Shell.word(user())));
    }

    /** Proxmox VE does not install sudo. */
    private static List<Advice> grantingSudo(String user) {
        return List.of(
                Advice.onNode(
                        "install sudo where it is missing",
                        "test -x /usr/bin/sudo || { apt-get update; apt-get install sudo; }"),
                sudoRule(user));
    }

    /** sudo applies the last matching rule, and ignores a file whose name has a dot. */
    private static Advice sudoRule(String user) {
        String file = Shell.word("/etc/sudoers.d/zz-" + user.replace('.', '_'));
        return Advice.onNode(
                "allow %s to become root without a password".formatted(user),
                "echo %s >> %s && chmod 440 %s && visudo -c"
                        .formatted(Shell.quote(AdminSudoRule.line(user)), file, file));
    }

    private List<Advice> admitting(Restriction list) {
        boolean limitsSources = login.caller().setting(list.keyword()).contains("@");
        return List.of(
                Advice.of(list.advice(login.sshd(), limitsSources ? source() : "")),
                login.sshd().reloadAdvice());
    }

    private List<Advice> overriding(Setting setting) {
        List<Advice> steps = new ArrayList<>();
        boolean isRootLogin = setting == Setting.PERMIT_ROOT_LOGIN;
        if (isRootLogin && !policyAdmitsRoot()) {
            steps.add(PolicyEntry.add(PolicyKeys.SSHD_ROOT_LOGIN_FROM, source())
                    .step("approve root's key login from there in the policy"));
        }
        Optional<ConfigLines.Line> line = login.lineOf(setting.keyword);
        boolean limitsSources = isRootLogin
                || line.filter(found -> found.match().matches("(?i).*\\b(address|host)\\b.*"))
                        .isPresent();
        UserBlock block = new UserBlock(login.sshd().written(), user(), limitsSources ? source() : "");
        Advice edit = block.overriding(setting.keyword, setting.admitting, line);
        boolean dropsFactor = setting == Setting.AUTHENTICATION_METHODS;
        steps.add(dropsFactor ? edit.prefixed("if one factor is enough for this login, ") : edit);
        steps.add(login.sshd().reloadAdvice());
        return steps;
    }

    private boolean policyAdmitsRoot() {
        return policy.get(PolicyKeys.SSHD_ROOT_LOGIN) != RootLogin.NO
                || login.caller().isFrom(policy.loginExceptions().rootSources());
    }

    /** Returns the admin network that the login comes from, or else its address. */
    private String source() {
        Sshd.Caller caller = login.caller();
        if (caller.kind() == Sshd.Kind.OUTSIDE) {
            return PolicyEntry.Placeholder.ADDRESS.name();
        }
        return Sshd.sourcesOf(List.of(caller), policy.get(PolicyKeys.FIREWALL_ADMIN_NETWORKS)).stream()
                .findFirst()
                .map(Cidr::shortest)
                .orElse(caller.address());
    }

    private String user() {
        return login.account().name();
    }
}
