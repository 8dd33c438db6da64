package holdfast.checks.access;

import holdfast.model.policy.Policy;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.util.List;

/**
 * The API accounts that {@code init} prompts for.
 *
 * @param administrators the users, groups and tokens with administrator privileges that the policy does not approve
 * @param longLivedTokens the tokens that a fix gives an expiry date
 */
public record ApiAccounts(List<Administrator> administrators, List<String> longLivedTokens) {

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
        return new ApiAccounts(
                Administrators.violations(access, policy).entrySet().stream()
                        .map(one -> new Administrator(
                                one.getKey().toString(),
                                one.getValue().name(),
                                one.getValue().evidence()))
                        .toList(),
                TokenExpiry.longLived(access, policy.access().tokenMaxDays()).stream()
                        .map(token -> token.id())
                        .toList());
    }
}
