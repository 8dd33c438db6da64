package holdfast.checks.sshd;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.OwnFile;
import holdfast.audit.check.PresentFiles;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.template.Snippet;
import holdfast.base.text.Plural;
import holdfast.model.accounts.AccessEffect;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.Probe;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Checks that sshd closes a connection after a few failed password or key attempts. */
@CheckInfo(
        id = "sshd.max-auth-tries",
        title = "SSH limits login attempts per connection",
        problem = "SSH allows too many login attempts per connection",
        severity = Severity.LOW,
        proxmoxOnly = false,
        tags = {"access"},
        references = {"sshd_config(5) MaxAuthTries"})
public final class MaxAuthTries implements Check.WithFiles<Sshd> {

    private static final String KEYWORD = "maxauthtries";
    public static final String DROP_IN = "/etc/ssh/sshd_config.d/00-holdfast-max-auth-tries.conf";

    public record DropIn(int maxAuthTries) {}

    @Override
    public List<Snippet> templates() {
        return List.of(new Snippet("sshd/max-auth-tries.conf", DROP_IN, id(), DropIn.class));
    }

    @Override
    public Probe<Sshd> probe(Policy policy) {
        return Sshd.probe(policy);
    }

    @Override
    public Verdict evaluate(Sshd facts, Policy policy) {
        return facts.ifLoaded(evaluateWritten(facts, policy));
    }

    @Override
    public Verdict evaluateWritten(Sshd facts, Policy policy) {
        int limit = policy.get(PolicyKeys.SSHD_MAX_AUTH_TRIES);
        List<Sshd.Caller> failing = facts.callers().stream()
                .filter(caller -> tries(caller) > limit)
                .sorted(Comparator.comparingInt(MaxAuthTries::tries).reversed())
                .toList();
        if (failing.isEmpty()) {
            return facts.otherServer().isPresent()
                    ? unknown("%s", facts.otherServer().get())
                    : pass("sshd allows at most %s per connection", Plural.count(limit, "login attempt"))
                            .evidence("MaxAuthTries " + most(facts), "sshd -T");
        }
        Sshd.Caller first = failing.get(0);
        return FaultId.addTo(
                        fail(
                                "sshd allows %s per connection instead of %d: %s",
                                Plural.count(tries(first), "login attempt"),
                                limit,
                                facts.written().explain(KEYWORD, first)),
                        facts.ids(failing, KEYWORD, KEYWORD))
                .comparedOn("too-many-attempts", limit)
                .expected("max_auth_tries: %d".formatted(limit))
                .actual("MaxAuthTries %d".formatted(tries(first)))
                .evidence(Sshd.evidence(failing, KEYWORD))
                .remedy(remedy(facts, failing, limit));
    }

    private static int tries(Sshd.Caller caller) {
        return Integer.parseInt(caller.setting(KEYWORD));
    }

    private static Remedy remedy(Sshd facts, List<Sshd.Caller> failing, int limit) {
        List<DropInFix.Cause> causes = failing.stream()
                .map(caller -> new DropInFix.Cause(KEYWORD, caller))
                .toList();
        return DropInFix.refusal(facts, DROP_IN, causes)
                // Overriding every block would raise the limit for those that set a lower one.
                .or(() -> DropInFix.laterMatch(facts, DROP_IN, causes)
                        .map(line -> Remedy.refused(
                                "MaxAuthTries %s in %s is in the block 'Match %s', which a drop-in file does not override"
                                        .formatted(line.value(), line.place(), line.match()),
                                "edit that line manually")))
                .orElseGet(() -> general(facts) < limit
                        ? steps(facts, general(facts)).describing(new Change.KeepsStricter())
                        : steps(facts, limit));
    }

    /** Returns the limit outside the Match blocks. */
    private static int general(Sshd facts) {
        return facts.callers().stream()
                .filter(caller -> new DropInFix.Cause(KEYWORD, caller)
                        .winner(facts.written())
                        .filter(line -> !line.match().isEmpty())
                        .isEmpty())
                .mapToInt(MaxAuthTries::tries)
                .max()
                .orElseGet(() -> most(facts));
    }

    private static Remedy.Steps steps(Sshd facts, int limit) {
        return DropInFix.steps(
                        facts,
                        new Change.WriteFile(DROP_IN, "sshd/max-auth-tries.conf", new DropIn(limit)),
                        List.of(KEYWORD))
                .noting("an SSH client that offers more than %d keys needs 'IdentitiesOnly yes' for this node", limit);
    }

    @Override
    public List<OwnFile> ownFiles() {
        return List.of(OwnFile.of(DROP_IN, "MaxAuthTries .*"));
    }

    @Override
    public Optional<Remedy> reconcile(Sshd facts, Policy policy, PresentFiles present) {
        if (!present.has(DROP_IN)) {
            return Optional.empty();
        }
        int limit = policy.get(PolicyKeys.SSHD_MAX_AUTH_TRIES);
        WithoutDropIn without = new WithoutDropIn(facts, DROP_IN);
        int ofOtherFiles = most(without.sshd());
        boolean isObsolete =
                !without.sets(KEYWORD, Integer.toString(limit)) && without.isCertain(KEYWORD) && ofOtherFiles <= limit;
        int then = isObsolete ? ofOtherFiles : limit;
        Remedy.Steps steps = isObsolete
                ? DropInFix.removal(
                        facts,
                        DROP_IN,
                        "remove the limit of %d login attempts, because sshd's own limit of %d meets the policy"
                                .formatted(most(facts), then))
                : steps(facts, limit);
        int now = general(facts);
        return Optional.of(
                then > now
                        ? steps.describing(AccessEffect.granting(
                                        "%d SSH login attempts per connection instead of %d".formatted(then, now)))
                                .given(Change.Precondition.ends(
                                        "the limit of %s per connection"
                                                .formatted(Plural.count(now, "SSH login attempt")),
                                        ""))
                        : steps);
    }

    private static int most(Sshd facts) {
        return facts.callers().stream().mapToInt(MaxAuthTries::tries).max().orElse(0);
    }
}
