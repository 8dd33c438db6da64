package holdfast.checks.sshd;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.pass;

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
import java.util.stream.Stream;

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

    /** The connections with more attempts than the policy's limit, the worst first. */
    private record TooManyAttempts(Sshd sshd, List<Sshd.Caller> callers, int limit) {

        int attempts() {
            return tries(callers.getFirst());
        }

        Stream<FaultId> ids() {
            return Stream.concat(
                    sshd.faultIds(callers, KEYWORD, KEYWORD), Stream.of(FaultId.of("too-many-attempts", limit)));
        }

        String text() {
            String cause = sshd.written().explain(KEYWORD, callers.getFirst());
            return "sshd allows %s per connection instead of %d: %s"
                    .formatted(Plural.count(attempts(), "login attempt"), limit, cause);
        }

        List<String> evidence() {
            return Sshd.evidence(callers, KEYWORD);
        }
    }

    @Override
    public List<Snippet> templates() {
        return List.of(new Snippet("sshd/max-auth-tries.conf", DROP_IN, id(), DropIn.class));
    }

    @Override
    public Probe<Sshd> probe(Policy policy) {
        return Sshd.probe(policy);
    }

    @Override
    public Verdict evaluate(Sshd sshd, Policy policy) {
        return sshd.unknownIfNotLoaded(evaluateWritten(sshd, policy));
    }

    @Override
    public Verdict evaluateWritten(Sshd sshd, Policy policy) {
        int limit = policy.get(PolicyKeys.SSHD_MAX_AUTH_TRIES);
        List<Sshd.Caller> failing = sshd.callers().stream()
                .filter(caller -> tries(caller) > limit)
                .sorted(Comparator.comparingInt(MaxAuthTries::tries).reversed())
                .toList();
        if (failing.isEmpty()) {
            Verdict pass = pass("sshd allows at most %s per connection", Plural.count(limit, "login attempt"))
                    .evidence("MaxAuthTries " + highestLimit(sshd), "sshd -T");
            return sshd.unknownIfOtherServer(pass);
        }
        TooManyAttempts fault = new TooManyAttempts(sshd, failing, limit);
        return FaultId.addTo(fail("%s", fault.text()), fault.ids())
                .expected("max_auth_tries: %d".formatted(limit))
                .actual("MaxAuthTries %d".formatted(fault.attempts()))
                .evidence(fault.evidence())
                .remedy(remedy(sshd, failing, limit));
    }

    private static int tries(Sshd.Caller caller) {
        return Integer.parseInt(caller.setting(KEYWORD));
    }

    private static Remedy remedy(Sshd sshd, List<Sshd.Caller> failing, int limit) {
        List<DropInFix.Cause> causes = DropInFix.Cause.of(KEYWORD, failing);
        Optional<Remedy> refusal = DropInFix.refusal(sshd, DROP_IN, causes)
                // Overriding every block would raise the limit for those that set a lower one.
                .or(() -> DropInFix.laterMatch(sshd, DROP_IN, causes).map(line -> DropInFix.notOverridden(sshd, line)));
        if (refusal.isPresent()) {
            return refusal.get();
        }
        int present = globalLimit(sshd);
        return present < limit ? steps(sshd, present).describing(new Change.KeepsStricter()) : steps(sshd, limit);
    }

    /** Returns the limit outside the Match blocks. */
    private static int globalLimit(Sshd sshd) {
        return sshd.callers().stream()
                .filter(caller -> !new DropInFix.Cause(KEYWORD, caller).isInMatchBlock(sshd.written()))
                .mapToInt(MaxAuthTries::tries)
                .max()
                .orElseGet(() -> highestLimit(sshd));
    }

    private static Remedy.Steps steps(Sshd sshd, int limit) {
        Change dropIn = new Change.WriteFile(DROP_IN, "sshd/max-auth-tries.conf", new DropIn(limit));
        return DropInFix.steps(sshd, dropIn, List.of(KEYWORD))
                .noting("an SSH client that offers more than %d keys needs 'IdentitiesOnly yes' for this node", limit);
    }

    @Override
    public List<OwnFile> ownFiles() {
        return List.of(OwnFile.of(DROP_IN, "MaxAuthTries .*"));
    }

    @Override
    public Optional<Remedy> reconcile(Sshd sshd, Policy policy, PresentFiles present) {
        if (!present.has(DROP_IN)) {
            return Optional.empty();
        }
        int limit = policy.get(PolicyKeys.SSHD_MAX_AUTH_TRIES);
        WithoutDropIn without = new WithoutDropIn(sshd, DROP_IN);
        int ofOtherFiles = highestLimit(without.sshd());
        boolean isObsolete =
                !without.sets(KEYWORD, Integer.toString(limit)) && without.isCertain(KEYWORD) && ofOtherFiles <= limit;
        if (!isObsolete) {
            return Optional.of(notingRaise(steps(sshd, limit), globalLimit(sshd), limit));
        }
        String purpose = "remove the limit of %d login attempts, because sshd's own limit of %d meets the policy"
                .formatted(highestLimit(sshd), ofOtherFiles);
        return Optional.of(notingRaise(DropInFix.removal(sshd, DROP_IN, purpose), globalLimit(sshd), ofOtherFiles));
    }

    /** The plan shows a higher limit as a grant of access. */
    private static Remedy notingRaise(Remedy.Steps steps, int before, int after) {
        if (after <= before) {
            return steps;
        }
        String granted = "%d SSH login attempts per connection instead of %d".formatted(after, before);
        String ended = "the limit of %s per connection".formatted(Plural.count(before, "SSH login attempt"));
        return steps.describing(AccessEffect.granting(granted)).given(Change.Precondition.ends(ended, ""));
    }

    private static int highestLimit(Sshd sshd) {
        return sshd.callers().stream().mapToInt(MaxAuthTries::tries).max().orElse(0);
    }
}
