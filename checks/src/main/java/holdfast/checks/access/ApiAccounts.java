package holdfast.checks.access;

import holdfast.checks.access.common.Access;
import holdfast.model.access.Principal;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.util.List;
import java.util.Map;

/**
 * The API accounts that {@code init} prompts for.
 *
 * @param administrators the users, groups and tokens with administrator privileges that the policy does not approve
 * @param longLivedTokens the tokens that a fix gives an expiry date
 * @param named the personal accounts of administrators
 */
public record ApiAccounts(List<Administrator> administrators, List<String> longLivedTokens, List<String> named) {

    /**
     * An account.
     *
     * @param name the ID with a group's members, or with the state of an inactive account
     */
    public record Administrator(String id, String name, String roles) {}

    public static Probe<Reading<ApiAccounts>> probe(Policy policy) {
        return Probe.both(
                Access.FILES,
                new Probe.Login(),
                (facts, login) -> Access.of(facts).map(access -> of(access, policy)));
    }

    private static ApiAccounts of(Access access, Policy policy) {
        Map<Principal, Access.Violation> unapproved = Administrators.violations(access, policy);
        SelfElevation.administrators(access, policy).forEach(unapproved::putIfAbsent);
        return new ApiAccounts(
                unapproved.entrySet().stream()
                        .map(one -> new Administrator(
                                one.getKey().toString(),
                                one.getValue().name(),
                                one.getValue().evidence()))
                        .toList(),
                TokenExpiry.longLived(access, policy.get(PolicyKeys.ACCESS_TOKEN_MAX_DAYS)).stream()
                        .map(token -> token.id())
                        .toList(),
                NamedAdministrators.of(access, policy));
    }
}
