package holdfast.operation.fix.guard;

import holdfast.audit.scan.FixObstacles;
import holdfast.base.text.Cidr;
import holdfast.base.text.Plural;
import holdfast.inventory.Assignment;
import holdfast.model.accounts.AccessComparison;
import holdfast.model.accounts.AccessEffect;
import holdfast.model.accounts.AccessPath;
import holdfast.model.accounts.AccessRule;
import holdfast.model.accounts.RecentClient;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.service.SshdAdmission;
import holdfast.operation.fix.plan.PlanException.RefusalReason;
import holdfast.operation.fix.plan.PlannedCheck;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.operation.operator.AdminLogins;
import holdfast.operation.operator.LocalRun;
import holdfast.operation.operator.OperatorSession;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Lockout;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds how one target would lock the operator out of one node of holdfast's own cluster. */
public record Lockouts(LocalRun run, TargetPlan target, Assignment node) {

    /**
     * A reason to refuse a change.
     *
     * @param checks the checks whose fixes cause it; empty if it concerns the entire target
     */
    public record Objection(String target, Set<String> checks, RefusalReason reason) {
        public boolean concerns(String otherTarget, String check) {
            return target.equals(otherTarget) && (checks.isEmpty() || checks.contains(check));
        }
    }

    /** Objects if the target ends a login, and leaves none that the operator can be expected to have. */
    Optional<Objection> ofLogins(AdminLogins before) {
        LoginForecast forecast = new LoginForecast(target, node, before);
        List<SshdAdmission> ended = forecast.ended();
        if (ended.isEmpty() || !forecast.after().counted(target.isUndo()).isEmpty()) {
            return Optional.empty();
        }
        String why =
                "no administrator could log in to %s with SSH from %s afterward, only holdfast from the cluster itself"
                        .formatted(
                                node.target().name(),
                                run.session()
                                        .source()
                                        .map(source -> "your address " + source.shortest())
                                        .orElse("outside the cluster"));
        return Optional.of(objection(
                check -> ended.stream().anyMatch(login -> forecast.isEndedBy(check, login)), why, newLogin(before)));
    }

    private CharSequence newLogin(AdminLogins logins) {
        if (target.isUndo()) {
            return "first give another administrator account your key, and verify its login from your own computer";
        }
        boolean namesOperator = node.policy().allAdminKeys().stream()
                .anyMatch(key -> !logins.nodeKeys().contains(key.fingerprint()));
        return namesOperator
                ? Advice.holdfast("set up the accounts of host.admins first", "fix --checks " + AdminHandover.CHECK)
                : FixObstacles.ADD_OUTSIDE_LOGIN;
    }

    /** What could not be read is no evidence of a remaining login. */
    Objection ofUnknownLogins(String why) {
        return objection(
                check -> check.guarded() && check.changes().stream().anyMatch(Lockout::isPossible),
                "could not determine whether an administrator can still log in to %s from outside the cluster: %s"
                        .formatted(node.target().name(), why),
                "resolve that error, and try again");
    }

    /** Objects if the firewall blocks the operator's address, or may do so because that address is not known. */
    Optional<Objection> ofFirewall() {
        AccessEffect effect = LoginForecast.effect(target, node);
        String firewall = "the firewall of " + node.target().name();
        Optional<Cidr> source = run.session().source();
        if (source.isPresent()) {
            return source.filter(address -> blocks(effect, address))
                    .map(address -> blocking(
                            "%s would block %s, the address of your session".formatted(firewall, address.shortest()),
                            List.of(address.shortest())));
        }
        List<Cidr> networks = AdminLogins.adminAddresses(run, node.policy());
        if (effect.restricts(AccessPath.SSH) && networks.stream().allMatch(address -> blocks(effect, address))) {
            return Optional.of(blocking(
                    "your address is not known, and %s would admit no admin network outside the cluster"
                            .formatted(firewall),
                    List.of(PolicyEntry.Placeholder.NETWORK.name())));
        }
        List<String> open = run.session().kind() == OperatorSession.Kind.CONSOLE ? List.of() : blockedSessions();
        return open.isEmpty()
                ? Optional.empty()
                : Optional.of(blocking(
                        "%s would block the open session from %s, which may be yours"
                                .formatted(firewall, Plural.list(open, 5)),
                        open));
    }

    private List<String> blockedSessions() {
        List<String> addresses = new ArrayList<>();
        for (AccessComparison compared : target.access().nodes()) {
            if (compared.node().equals(node.target().name())) {
                compared.blockedSessions()
                        .forEach(open -> addresses.add(open.from().shortest()));
            }
        }
        return addresses.stream().distinct().toList();
    }

    private static boolean blocks(AccessEffect effect, Cidr address) {
        return Stream.of(AccessPath.SSH, AccessPath.API)
                .map(service -> new RecentClient(new AccessPath("", service, ""), address, Optional.empty(), false))
                .anyMatch(effect::ends);
    }

    private Objection blocking(String why, List<String> networks) {
        return objection(
                check -> AccessEffect.in(check.changes().stream()).has(AccessRule.Layer.FIREWALL),
                why,
                target.isUndo()
                        ? "run the undo in an SSH session from an address that had access before that run"
                        : PolicyEntry.addAll(PolicyKeys.FIREWALL_ADMIN_NETWORKS, networks)
                                .step("list the network from which you connect in the policy"));
    }

    private Objection objection(Predicate<PlannedCheck> isCause, String why, CharSequence instead) {
        Set<String> checks = target.checks().stream()
                .filter(isCause)
                .map(planned -> planned.check().id())
                .collect(Collectors.toSet());
        return new Objection(
                target.target(), checks, new RefusalReason(why, List.of(instead, FixObstacles.CONSOLE_ONLY)));
    }
}
