package holdfast.cli.fix;

import holdfast.audit.scan.Scan;
import holdfast.base.text.Cidr;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.checks.sshd.EndedLogin;
import holdfast.inventory.Assignment;
import holdfast.inventory.Inventory;
import holdfast.inventory.ansible.AnsibleConfig;
import holdfast.model.policy.LoginExceptions;
import holdfast.operation.fix.InventoryLogins.Variables;
import holdfast.operation.fix.LoginSwitch;
import holdfast.operation.fix.Stage;
import holdfast.operation.fix.TargetPlan;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Explains what a fix means for Ansible and for colleagues who use the same inventory. */
final class AnsibleAdvice {

    private static final String LABEL = "ansible";

    /** The hosts of each sentence about a login that stops working. */
    private final Map<String, List<String>> problems = new LinkedHashMap<>();

    /** The hosts of each sentence about colleagues and playbooks. */
    private final Map<String, List<String>> effects = new LinkedHashMap<>();

    /** The logins that end, by the entries that their host's policy already has. */
    private final Map<LoginExceptions, List<EndedLogin>> ended = new LinkedHashMap<>();

    /**
     * Evaluates changes.
     *
     * @param inventory as Ansible sees it before the changes
     */
    AnsibleAdvice(List<TargetPlan> changes, Scan.Result before, Inventory inventory, AnsibleConfig config) {
        Map<String, List<TargetPlan>> byHost = changes.stream()
                .collect(Collectors.groupingBy(plan -> plan.executor().target().name()));
        for (Scan.Seen seen : before.seen()) {
            String name = seen.assignment().target().name();
            List<TargetPlan> plans = byHost.get(name);
            if (plans != null) {
                inventory.host(name).ifPresent(host -> examine(new AnsibleLogin(host, config, inventory), seen, plans));
            }
        }
    }

    /** Returns the lines for the summary of a plan. */
    List<PlanLine> summary() {
        return Stream.of(
                        sentences(problems),
                        sentences(effects),
                        ended.entrySet().stream()
                                .map(entry -> "to keep Ansible's login instead, set this under the policy's sshd:\n"
                                        + policyEntry(entry.getKey(), entry.getValue())))
                .flatMap(texts -> texts)
                .map(text -> new PlanLine(LABEL, text))
                .toList();
    }

    /** Returns what must be changed once the changes are applied. */
    List<String> notices() {
        return sentences(problems).map(text -> text.replace('\n', ' ')).toList();
    }

    private void examine(AnsibleLogin login, Scan.Seen seen, List<TargetPlan> plans) {
        Assignment node = plans.getLast().executor();
        Optional<Variables> edit = plans.stream()
                .filter(plan -> plan.stage() == Stage.INVENTORY)
                .map(LoginSwitch::variables)
                .findFirst();
        List<String> fixed =
                plans.stream().flatMap(plan -> PlanSteps.checks(plan).stream()).toList();
        Optional<EndedLogin> end = seen.source().stream()
                .flatMap(source -> EndedLogin.of(
                        source,
                        seen.assignment().policy(),
                        fixed,
                        login.user().orElse("root"),
                        !login.passwordSettings().isEmpty())
                        .stream())
                .map(found -> login.host().access().isSecret("ansible_user") && found.byPassword()
                        ? new EndedLogin("USER", true, found.from())
                        : found)
                .findFirst();
        Optional<String> problem =
                edit.isPresent() ? afterEdit(login, edit.get()) : end.map(found -> withoutEdit(login, found, node));
        problem.ifPresent(text -> add(problems, text, login));
        if (edit.isPresent() || end.isPresent()) {
            addKey(login, node);
        }
        end.ifPresent(found -> ended.computeIfAbsent(node.policy().sshd().exceptions(), first -> new ArrayList<>())
                .add(found));
        edit.filter(variables -> !variables.written().isEmpty())
                .ifPresent(variables -> add(
                        effects,
                        "everyone who uses this inventory logs in as %s, even with -u. Colleagues and CI jobs with their own account need: -e ansible_user=NAME"
                                .formatted(variables.login()),
                        login));
        if (edit.isPresent()
                || end.filter(found -> !found.user().equals(account(login, node)))
                        .isPresent()) {
            add(
                    effects,
                    "ansible_become overrides 'become: false', so a task with 'connection: local' runs sudo on the controller. Add to such tasks: vars: { ansible_become: false }",
                    login);
        } else if (plans.getFirst().stage() == Stage.ACCOUNT && login.user().equals(Optional.of("root"))) {
            add(
                    effects,
                    "the inventory is not changed, and Ansible still logs in as root. To use an administrator account: -e ansible_user=NAME -b",
                    login);
        }
    }

    /** An entry without a user works for holdfast only through a setting that Ansible does not read. */
    private static Optional<String> afterEdit(AnsibleLogin login, Variables edit) {
        Optional<String> fallback = login.config().remoteUser();
        if (!edit.written().isEmpty() || fallback.equals(Optional.of(edit.login()))) {
            return Optional.empty();
        }
        return Optional.of(
                "Ansible does not read holdfast's user setting, and %s. Each administrator sets their own name, which applies to all hosts without ansible_user:\nexport ANSIBLE_REMOTE_USER=%s"
                        .formatted(
                                fallback.map(user -> "falls back to %s from %s, %s"
                                                .formatted(
                                                        user,
                                                        login.config().source(),
                                                        user.equals("root")
                                                                ? "whose login the policy ends"
                                                                : "whose login is not verified"))
                                        .orElse("falls back to SSH's default user"),
                                edit.login()));
    }

    /** Returns an account whose login with a key the fix verifies. */
    private static String account(AnsibleLogin login, Assignment node) {
        return Stream.concat(node.target().user().stream(), node.policy().sshd().breakGlass().stream())
                .filter(user -> !user.equals("root") && !login.host().access().isSecret("ansible_user"))
                .findFirst()
                .orElse("USER");
    }

    private static String withoutEdit(AnsibleLogin login, EndedLogin end, Assignment node) {
        String account = account(login, node);
        List<String> steps = new ArrayList<>();
        if (end.byPassword()) {
            steps.add("remove " + String.join(" and ", login.passwordSettings()));
        }
        if (!account.equals(end.user())) {
            steps.add("set the host variables %s=%s and ansible_become=true in %s"
                    .formatted(login.userVariable(), account, login.file()));
        }
        return "the fix ends Ansible's %slogin as %s%s. To log in as %s with your key, %s"
                .formatted(
                        end.byPassword() ? "password " : "",
                        end.user(),
                        login.user().isEmpty() ? ", if a playbook or the SSH configuration selects that user" : "",
                        account,
                        String.join(", and ", steps));
    }

    /** Reports that holdfast verifies the account with a key that Ansible is not configured with. */
    private void addKey(AnsibleLogin login, Assignment node) {
        Optional<String> key = node.target()
                .privateKey()
                .map(file -> file.toAbsolutePath().normalize())
                .filter(file -> !login.key()
                        .map(own -> own.toAbsolutePath().normalize())
                        .equals(Optional.of(file)))
                .map(file -> Shell.word(file.toString()));
        key.ifPresent(file -> add(
                problems,
                "Ansible is not configured with the key that holdfast verifies the account with. To use that key:\n"
                        + (login.host().access().privateKey().isPresent()
                                ? "-e ansible_ssh_private_key_file="
                                : "export ANSIBLE_PRIVATE_KEY_FILE=")
                        + file,
                login));
    }

    /** A list in a policy replaces the earlier one, so the entry repeats the present items. */
    private static String policyEntry(LoginExceptions present, List<EndedLogin> logins) {
        List<String> keys = new ArrayList<>();
        if (logins.stream().anyMatch(login -> !login.byPassword())) {
            keys.add("root_login_from: "
                    + addresses(Stream.concat(
                            present.rootFrom().stream(),
                            logins.stream().filter(login -> !login.byPassword()).map(EndedLogin::from))));
        }
        if (logins.stream().anyMatch(EndedLogin::byPassword)) {
            keys.add("password_logins: "
                    + Stream.concat(
                                    present.passwords().stream(),
                                    logins.stream()
                                            .filter(EndedLogin::byPassword)
                                            .map(login ->
                                                    new LoginExceptions.Password(login.user(), List.of(login.from()))))
                            .distinct()
                            .map(entry ->
                                    "{ user: %s, from: %s }".formatted(entry.user(), addresses(entry.from().stream())))
                            .toList());
        }
        return String.join("\n", keys);
    }

    private static List<String> addresses(Stream<Cidr> sources) {
        return sources.distinct()
                .map(source -> (source.isIpv6() ? "'%s'" : "%s").formatted(source.shortest()))
                .toList();
    }

    private static void add(Map<String, List<String>> sentences, String text, AnsibleLogin login) {
        sentences
                .computeIfAbsent(text, first -> new ArrayList<>())
                .add(login.host().name());
    }

    private static Stream<String> sentences(Map<String, List<String>> hosts) {
        return hosts.entrySet().stream().map(entry -> Plural.list(entry.getValue(), 3) + ": " + entry.getKey());
    }
}
