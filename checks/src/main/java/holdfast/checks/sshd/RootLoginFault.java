package holdfast.checks.sshd;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.checks.sshd.PermitRootLogin.KEYWORD;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Cidr;
import holdfast.base.text.Plural;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.RootLogin;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** A difference between the root logins that sshd accepts and those that the policy allows or the cluster needs. */
sealed interface RootLoginFault {

    Verdict.Fail failure();

    /** Returns the faults, the most important first. */
    static List<RootLoginFault> find(Sshd sshd, Policy policy, RootSources sources) {
        List<RootLoginFault> faults = new ArrayList<>();
        List<Sshd.Caller> tooOpen = sources.tooOpen();
        if (!tooOpen.isEmpty()) {
            faults.add(new TooOpen(sshd, policy, tooOpen));
        }
        List<Sshd.Caller> members = sources.blockedMembers();
        if (!members.isEmpty()) {
            faults.add(new MemberBlocked(sshd, policy, sources, members.getFirst()));
        }
        List<Sshd.Caller> listed = sources.blockedSources();
        if (!listed.isEmpty()) {
            faults.add(new SourcesBlocked(sshd, policy, sources, listed));
        }
        return faults;
    }

    /** These connections have more access than the policy allows. */
    record TooOpen(Sshd sshd, Policy policy, List<Sshd.Caller> callers) implements RootLoginFault {

        private static final String[] SETTINGS = {KEYWORD, "passwordauthentication", "kbdinteractiveauthentication"};

        @Override
        public Verdict.Fail failure() {
            RootLogin allowed = policy.get(PolicyKeys.SSHD_ROOT_LOGIN);
            RootLogin allowedFromMembers = policy.get(PolicyKeys.SSHD_ROOT_LOGIN_FROM_PEERS);
            Verdict.Fail failure = FaultId.addTo(fail("%s", text()), sshd.faultIds(callers, KEYWORD, SETTINGS))
                    .comparedOn("root-login", worst().rootLogin().name())
                    .comparedOn("allowed", allowed.name())
                    .comparedOn("allowed-from-members", allowedFromMembers.name())
                    .expected("%s; from cluster members: %s".formatted(allowed.label(), allowedFromMembers.label()))
                    .actual(actual())
                    .evidence(Sshd.evidence(callers, SETTINGS));
            return acceptsPassword() ? failure : failure.severity(Severity.MEDIUM);
        }

        private Sshd.Caller worst() {
            return Collections.max(callers, Comparator.comparing(Sshd.Caller::rootLogin));
        }

        private boolean acceptsPassword() {
            return worst().rootLogin() == RootLogin.YES;
        }

        private String text() {
            String method = acceptsPassword() ? "a password" : "a key";
            String cause = sshd.written().explain(KEYWORD, worst());
            return "root can log in with %s from %s: %s".formatted(method, worstSources(), cause);
        }

        private String worstSources() {
            RootLogin access = worst().rootLogin();
            List<Sshd.Caller> worst = callers.stream()
                    .filter(caller -> caller.rootLogin() == access)
                    .toList();
            if (worst.stream().anyMatch(caller -> caller.kind() == Sshd.Kind.OUTSIDE)) {
                return "any address";
            }
            return Plural.list(worst.stream().map(Sshd.Caller::from).toList(), 3);
        }

        private String actual() {
            String passwords = acceptsPassword() ? ", and passwords are accepted" : "";
            return "PermitRootLogin " + worst().setting(KEYWORD) + passwords;
        }
    }

    /** A cluster member cannot log in from this address. */
    record MemberBlocked(Sshd sshd, Policy policy, RootSources sources, Sshd.Caller caller) implements RootLoginFault {

        @Override
        public Verdict.Fail failure() {
            RootLogin required = policy.get(PolicyKeys.SSHD_ROOT_LOGIN_FROM_PEERS);
            Stream<FaultId> settings = sshd.faultIds(List.of(caller), KEYWORD, KEYWORD, "pubkeyauthentication");
            return FaultId.addTo(fail("%s", text()), settings)
                    .comparedOn(caller.isRootAllowed() ? "member-locked-out" : "member-not-allowed", required.name())
                    .expected("root login from cluster members: " + required.label())
                    .actual("PermitRootLogin " + caller.setting(KEYWORD))
                    .evidence(Sshd.evidence(List.of(caller), KEYWORD, "pubkeyauthentication"));
        }

        private String text() {
            return "root cannot log in from %s; %s".formatted(sourceAndEffect(), blockReason(sshd, sources, caller));
        }

        private String sourceAndEffect() {
            return switch (caller.kind()) {
                case SELF ->
                    "the node's own address %s, so 'pvecm qdevice setup' and 'pvecm qdevice remove' fail partway through"
                            .formatted(caller.address());
                case PEER ->
                    "cluster member %s, which breaks migration, replication and shells between nodes"
                            .formatted(caller.address());
                default ->
                    "the members in %s, which breaks migration or replication over that network"
                            .formatted(sources.networkOf(caller).map(Cidr::text).orElse(caller.address()));
            };
        }
    }

    /** These connections are blocked, although the policy lists their sources. */
    record SourcesBlocked(Sshd sshd, Policy policy, RootSources sources, List<Sshd.Caller> callers)
            implements RootLoginFault {

        @Override
        public Verdict.Fail failure() {
            List<Cidr> listed = Sshd.sourcesOf(callers, policy.loginExceptions().rootSources());
            String cause = blockReason(sshd, sources, callers.getFirst());
            return fail("root cannot log in from %s as the policy requires: %s", Cidr.list(listed), cause)
                    .comparedOn(
                            "source-blocked", listed.stream().map(Cidr::text).toList())
                    .severity(Severity.MEDIUM)
                    .expected("root login from " + Cidr.list(listed))
                    .actual("PermitRootLogin " + callers.getFirst().setting(KEYWORD))
                    .evidence(Sshd.evidence(callers, KEYWORD, "pubkeyauthentication"));
        }
    }

    /** Explains why root cannot log in. PermitRootLogin is not the only possible cause. */
    private static String blockReason(Sshd sshd, RootSources sources, Sshd.Caller caller) {
        List<Restriction> restrictions = sources.restrictions(caller);
        return restrictions.isEmpty()
                ? sshd.written().explain(KEYWORD, caller)
                : restrictions.getFirst().describe(sshd);
    }
}
