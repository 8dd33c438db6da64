package holdfast.checks.access;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.model.access.AccessFiles;
import holdfast.model.access.TokenPolicy;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.NodeFacts;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks that Proxmox VE itself refuses the tokens that the policy does not accept. */
@CheckInfo(
        id = "access.token-policy",
        since = 2,
        title = "Proxmox VE enforces expiry and privilege separation for new tokens",
        problem = "Proxmox VE accepts new tokens that violate the policy",
        severity = Severity.LOW,
        tags = {"tokens"},
        references = {"datacenter.cfg(5) token-policy"})
public final class EnforcedTokenPolicy implements Check.OfCluster<EnforcedTokenPolicy.Facts> {

    record Facts(boolean isSupported, Reading<TokenPolicy> enforced) {}

    private static final Pattern VERSION = Pattern.compile("(\\d{1,3})\\.(\\d{1,3})\\b");

    private static final Probe<Facts> PROBE = Probe.both(NodeFacts.PROBE, AccessFiles.PROBE, (node, files) -> {
        Matcher version = VERSION.matcher(node.pveVersion().orElse(""));
        if (!version.lookingAt()) {
            throw new IllegalArgumentException("the version of pve-manager is not recognized");
        }
        int major = Integer.parseInt(version.group(1));
        return new Facts(major > 9 || (major == 9 && Integer.parseInt(version.group(2)) >= 3), files.tokenPolicy());
    });

    @Override
    public Probe<Facts> probe(Policy policy) {
        return PROBE;
    }

    @Override
    public boolean appliesToStandalone() {
        return true;
    }

    @Override
    public Verdict evaluate(List<Member<Facts>> members, Policy policy) {
        Collection<Facts> read = Member.known(members).values();
        if (read.isEmpty()) {
            return Member.unread(members).orElseThrow();
        }
        // An older member would accept any token.
        if (!read.stream().allMatch(Facts::isSupported)) {
            return Verdict.notApplicable("needs Proxmox VE 9.3 or later on every member");
        }
        return switch (read.iterator().next().enforced()) {
            case Reading.Unknown<TokenPolicy>(var why) -> new Verdict.Unknown(why);
            case Reading.Known<TokenPolicy>(var enforced) ->
                evaluate(enforced, policy.get(PolicyKeys.ACCESS_TOKEN_MAX_DAYS));
        };
    }

    private static Verdict evaluate(TokenPolicy enforced, int days) {
        long seconds = Duration.ofDays(Math.max(1, days)).toSeconds();
        String advice =
                "set token-policy in /etc/pve/datacenter.cfg to require-expiry=1,max-lifetime=%d,require-privilege-separation=1"
                        .formatted(seconds);
        Faults faults = new Faults();
        if (enforced.maxLifetime() == 0 || enforced.maxLifetime() > seconds) {
            faults.add(
                    FaultId.of("lifetime"),
                    "a new token can be valid for more than " + Plural.count(days, "day"),
                    advice);
        }
        if (!enforced.requireSeparation()) {
            faults.add(FaultId.of("separation"), "a new token can lack privilege separation", advice);
        }
        return faults.failure("a token-policy with max-lifetime and require-privilege-separation")
                .orElseGet(() -> Verdict.pass(
                                "new tokens need privilege separation and expire within %s", Plural.count(days, "day"))
                        .evidence(
                                "token-policy max-lifetime=%d, require-privilege-separation=1"
                                        .formatted(enforced.maxLifetime()),
                                "/etc/pve/datacenter.cfg"));
    }
}
