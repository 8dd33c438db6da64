package holdfast.checks.sshd;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.pass;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Headline;
import holdfast.audit.check.OwnFile;
import holdfast.audit.check.PresentFiles;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.template.Snippet;
import holdfast.base.text.MatchCriteria;
import holdfast.base.text.Plural;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.Probe;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks that SSH accepts no password logins, including those through PAM's keyboard-interactive method. */
@CheckInfo(
        id = "sshd.password-authentication",
        title = "SSH password authentication is disabled",
        problem = "SSH password authentication does not comply with the policy",
        severity = Severity.HIGH,
        proxmoxOnly = false,
        tags = {"access"},
        references = {
            "sshd_config(5) PasswordAuthentication, KbdInteractiveAuthentication, AuthenticationMethods",
            "HomeSecExplorer Proxmox Hardening Guide 1.1.1"
        },
        headlines = {
            @Headline(
                    subject = "setting .*(password|kbdinteractive)authentication yes",
                    text = "SSH accepts passwords"),
            @Headline(subject = "login-blocked", text = "SSH blocks an approved password login"),
            @Headline(subject = "refused-client", text = "TCP wrappers refuse an approved password login"),
            @Headline(subject = "setting")
        })
public final class PasswordAuthentication implements Check.WithFiles<PasswordSources> {

    /** sshd uses the first value that it reads, so this name must sort before all others. */
    public static final String DROP_IN = "/etc/ssh/sshd_config.d/00-holdfast-password-authentication.conf";

    /**
     * The model of the drop-in template.
     *
     * @param overrulesLaterBlocks whether it overrides the password settings of a Match block in a later file
     * @param logins the users and addresses that keep their password login
     */
    public record DropIn(boolean overrulesLaterBlocks, List<MatchCriteria> logins) implements Change.Admitting {
        @Override
        public List<String> notAdmittedBy(String text) {
            return logins.stream()
                    .flatMap(login -> login.from().stream()
                            .filter(source -> !ConfigLines.sets(
                                    text, login.user().text(), source, "passwordauthentication", "yes"))
                            .map(source -> "%s with a password from %s".formatted(login.user(), source.text())))
                    .toList();
        }
    }

    @Override
    public List<Snippet> templates() {
        return List.of(new Snippet("sshd/password-authentication.conf", DROP_IN, id(), DropIn.class));
    }

    @Override
    public Probe<PasswordSources> probe(Policy policy) {
        return PasswordSources.probe(policy);
    }

    @Override
    public Verdict evaluate(PasswordSources facts, Policy policy) {
        return facts.sshd().admitting(evaluateFixed(facts, policy), facts.sources());
    }

    @Override
    public Verdict evaluateFixed(PasswordSources facts, Policy policy) {
        Verdict written = evaluateWritten(facts, policy);
        return policy.get(PolicyKeys.SSHD_PASSWORD_AUTHENTICATION)
                        && facts.sources().isEmpty()
                ? written
                : facts.sshd().ifLoaded(written);
    }

    @Override
    public Verdict evaluateWritten(PasswordSources facts, Policy policy) {
        List<Sshd.Caller> open = policy.get(PolicyKeys.SSHD_PASSWORD_AUTHENTICATION) ? List.of() : facts.tooOpen();
        List<Sshd.Caller> blocked = facts.blocked();
        List<Verdict> faults = new ArrayList<>();
        if (!open.isEmpty()) {
            faults.add(tooOpen(facts.sshd(), open));
        }
        if (!blocked.isEmpty()) {
            faults.add(blocked(facts, blocked));
        }
        if (faults.stream().reduce(FaultId::withFurther).orElse(null) instanceof Verdict.Fail fail) {
            return fail.remedy(new PasswordFix(facts, policy).remedy(open, blocked));
        }
        return policy.get(PolicyKeys.SSHD_PASSWORD_AUTHENTICATION)
                ? pass("the policy allows SSH password authentication")
                        .evidence("sshd.password_authentication true", "the policy")
                        .exempting(PolicyKeys.SSHD_PASSWORD_AUTHENTICATION, List.of(true))
                : facts.sshd().ofOnlyServer(passed(facts));
    }

    @Override
    public List<OwnFile> ownFiles() {
        return List.of(OwnFile.of(DROP_IN, "Match User .*"));
    }

    @Override
    public Optional<Remedy> reconcile(PasswordSources facts, Policy policy, PresentFiles present) {
        if (!present.has(DROP_IN)) {
            return Optional.empty();
        }
        PasswordFix fix = new PasswordFix(facts, policy);
        return Optional.of(
                policy.get(PolicyKeys.SSHD_PASSWORD_AUTHENTICATION) ? fix.removal() : fix.remedy(List.of(), List.of()));
    }

    private static Verdict passed(PasswordSources facts) {
        Sshd sshd = facts.sshd();
        Verdict.Pass pass = pass(
                        "SSH password logins are disabled for all %d source addresses that were checked",
                        addresses(sshd).size())
                .evidence(
                        "settings for the clients that were checked",
                        sshd.callers().stream()
                                .map(caller -> "PasswordAuthentication " + caller.setting("passwordauthentication")
                                        + " with KbdInteractiveAuthentication "
                                        + caller.setting("kbdinteractiveauthentication"))
                                .distinct()
                                .toList(),
                        "sshd -T -C user=NAME,addr=ADDRESS");
        return sshd.warning(pass, facts.sources())
                .exempting(
                        PolicyKeys.SSHD_PASSWORD_LOGINS,
                        facts.exceptions().passwords().stream()
                                .map(entry -> entry
                                        + (facts.groups().containsKey(entry.user())
                                                ? ""
                                                : " (no such account on this node)"))
                                .toList());
    }

    private static Verdict blocked(PasswordSources facts, List<Sshd.Caller> blocked) {
        List<String> entries =
                facts.entriesOf(blocked).stream().map(Object::toString).toList();
        Sshd.Caller first = blocked.getFirst();
        return fail(
                        "sshd blocks the password login of %s, which the policy lists: %s",
                        String.join(" and ", entries),
                        facts.restrictions(first).stream()
                                .findFirst()
                                .map(restriction -> restriction.describe(facts.sshd()))
                                .orElseGet(() -> facts.sshd().written().explain("passwordauthentication", first)))
                .comparedOn(
                        "login-blocked",
                        facts.entriesOf(blocked).stream()
                                .flatMap(entry ->
                                        entry.from().stream().map(source -> entry.user() + " " + source.text()))
                                .toList())
                .severity(Severity.MEDIUM)
                .expected("a password login for " + String.join(" and ", entries))
                .actual("blocked")
                .evidence(Sshd.evidence(blocked, "passwordauthentication", "kbdinteractiveauthentication"));
    }

    private static Verdict tooOpen(Sshd facts, List<Sshd.Caller> open) {
        Sshd.Caller first = open.get(0);
        boolean everywhere = addresses(facts).stream()
                .allMatch(address ->
                        open.stream().anyMatch(caller -> caller.address().equals(address)));
        return FaultId.addTo(
                        fail(
                                "%s can log in with %s from %s: %s",
                                describeUsers(open),
                                open.stream().allMatch(Sshd.Caller::hasOnlyMethodNone)
                                        ? "an empty password"
                                        : "a password",
                                everywhere
                                        ? "any address"
                                        : open.stream()
                                                .map(Sshd.Caller::from)
                                                .distinct()
                                                .limit(3)
                                                .collect(Collectors.joining(", ")),
                                facts.written().explain(first.passwordSetting(), first)),
                        facts.ids(
                                open,
                                first.passwordSetting(),
                                "passwordauthentication",
                                "kbdinteractiveauthentication"))
                .expected("password_authentication: no")
                .actual(
                        first.passwordSetting().equals("passwordauthentication")
                                ? "PasswordAuthentication yes"
                                : "KbdInteractiveAuthentication yes with UsePAM yes")
                .evidence(Sshd.evidence(open, "passwordauthentication", "kbdinteractiveauthentication"));
    }

    private static Set<String> addresses(Sshd facts) {
        return facts.callers().stream().map(Sshd.Caller::address).collect(Collectors.toSet());
    }

    /** The user "nobody" represents every user that no Match block names. */
    private static String describeUsers(List<Sshd.Caller> open) {
        List<String> users =
                open.stream().map(Sshd.Caller::user).distinct().sorted().toList();
        if (!users.contains("nobody")) {
            return Plural.list(users, 3);
        }
        for (String keyword : List.of("allowgroups", "allowusers")) {
            if (open.stream().allMatch(caller -> caller.settings().containsKey(keyword))) {
                return "users that %s admits".formatted(ConfigLines.canonicalName(keyword));
            }
        }
        return "any user";
    }
}
