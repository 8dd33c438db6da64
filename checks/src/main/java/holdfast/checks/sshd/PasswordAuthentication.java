package holdfast.checks.sshd;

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
import holdfast.base.text.Cidr;
import holdfast.base.text.MatchCriteria;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.Probe;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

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
            List<String> missing = new ArrayList<>();
            for (MatchCriteria login : logins) {
                for (Cidr source : login.from()) {
                    if (!ConfigLines.sets(text, login.user().text(), source, "passwordauthentication", "yes")) {
                        missing.add("%s with a password from %s".formatted(login.user(), source.text()));
                    }
                }
            }
            return missing;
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
        return WrapperRefusals.addTo(evaluateFixed(facts, policy), facts.sshd(), facts.sources());
    }

    @Override
    public Verdict evaluateFixed(PasswordSources facts, Policy policy) {
        Verdict written = evaluateWritten(facts, policy);
        boolean isAnySettingAllowed =
                allowsAllPasswords(policy) && facts.sources().isEmpty();
        return isAnySettingAllowed ? written : facts.sshd().unknownIfNotLoaded(written);
    }

    @Override
    public Verdict evaluateWritten(PasswordSources facts, Policy policy) {
        List<Sshd.Caller> open = allowsAllPasswords(policy) ? List.of() : facts.tooOpen();
        List<Sshd.Caller> blocked = facts.blocked();
        List<PasswordFault> faults = new ArrayList<>();
        if (!open.isEmpty()) {
            faults.add(new PasswordFault.TooOpen(facts.sshd(), open));
        }
        if (!blocked.isEmpty()) {
            faults.add(new PasswordFault.Blocked(facts, blocked));
        }
        Optional<Verdict> combined =
                faults.stream().<Verdict>map(PasswordFault::failure).reduce(FaultId::withFurther);
        if (combined.orElse(null) instanceof Verdict.Fail failure) {
            return failure.remedy(new PasswordFix(facts, policy).remedy(open, blocked));
        }
        if (allowsAllPasswords(policy)) {
            return pass("the policy allows SSH password authentication")
                    .evidence("sshd.password_authentication true", "the policy")
                    .exempting(PolicyKeys.SSHD_PASSWORD_AUTHENTICATION, List.of(true));
        }
        return facts.sshd().unknownIfOtherServer(passed(facts));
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
        return Optional.of(allowsAllPasswords(policy) ? fix.removal() : fix.remedy(List.of(), List.of()));
    }

    private static boolean allowsAllPasswords(Policy policy) {
        return policy.get(PolicyKeys.SSHD_PASSWORD_AUTHENTICATION);
    }

    private static Verdict passed(PasswordSources facts) {
        Sshd sshd = facts.sshd();
        int addresses = sshd.addresses().size();
        List<String> settings = sshd.callers().stream()
                .map(PasswordAuthentication::describeSettings)
                .distinct()
                .toList();
        List<String> exemptions = facts.exceptions().passwords().stream()
                .map(entry -> entry + (facts.hasAccount(entry.user()) ? "" : " (no such account on this node)"))
                .toList();
        Verdict.Pass pass = pass(
                        "SSH password logins are disabled for all %d source addresses that were checked", addresses)
                .evidence("settings for the clients that were checked", settings, "sshd -T -C user=NAME,addr=ADDRESS");
        return sshd.withSourceWarnings(pass, facts.sources()).exempting(PolicyKeys.SSHD_PASSWORD_LOGINS, exemptions);
    }

    private static String describeSettings(Sshd.Caller caller) {
        return "PasswordAuthentication %s with KbdInteractiveAuthentication %s"
                .formatted(caller.setting("passwordauthentication"), caller.setting("kbdinteractiveauthentication"));
    }
}
