package holdfast.cli.token;

import holdfast.base.text.Plural;
import holdfast.cli.console.UsageError;
import holdfast.model.access.AccessList;
import holdfast.model.access.ClusterAccess;
import holdfast.model.access.ConfigEdit;
import holdfast.model.access.Principal;
import holdfast.model.access.RotationSchedule;
import holdfast.model.access.UserConfig;
import holdfast.model.access.UserConfig.Token;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.operation.token.Rotation;
import holdfast.remote.probe.Reading;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The plan of {@code token rotate --due}.
 *
 * @param undated the tokens whose age is unknown
 * @param after the configuration if every step is carried out
 */
record DueRotations(List<Step> steps, List<String> undated, UserConfig after) {

    /**
     * One half of a rotation.
     *
     * @param started whether the successor exists, so that the old token is to be revoked
     */
    record Step(Principal token, Principal successor, boolean started, String description) {}

    static DueRotations of(ClusterAccess access, Policy policy, Instant now) {
        Optional<AccessList> list = switch (policy.accessList(access)) {
            case Reading.Known<Optional<AccessList>>(var known) -> known;
            case Reading.Unknown<Optional<AccessList>>(var why) -> throw new UsageError("no token was rotated: " + why);
        };
        return of(
                access.files().config(),
                new RotationSchedule(list, policy.get(PolicyKeys.ACCESS_TOKEN_ROTATION_DAYS)),
                now);
    }

    static DueRotations of(UserConfig config, RotationSchedule schedule, Instant now) {
        List<Step> steps = new ArrayList<>();
        List<String> undated = new ArrayList<>();
        UserConfig after = config;
        for (Token token : config.tokens().values()) {
            // Rotating an expired token would restore access that was meant to end.
            if (token.isExpired(now.getEpochSecond())
                    || config.user(token.user())
                            .filter(user -> user.isActive(now.getEpochSecond()))
                            .isEmpty()) {
                continue;
            }
            Optional<Long> age = schedule.age(token, LocalDate.ofInstant(now, ZoneOffset.UTC));
            if (age.isEmpty()) {
                undated.add(token.id());
            } else if (age.get() >= Math.max(1, schedule.days(token))) {
                Principal old = Principal.token(token.id());
                Optional<Principal> pending =
                        Rotation.pendingSuccessor(config, token).map(next -> Principal.token(next.id()));
                Principal next = pending.orElse(Rotation.successor(after, token));
                ConfigEdit edit = new ConfigEdit(after);
                String description;
                if (pending.isPresent()) {
                    edit.remove(old);
                    description = "revoke %s if the access logs show that %s has replaced it; this cannot be undone"
                            .formatted(old, next);
                } else {
                    edit.token(next, token.separated(), token.expires());
                    config.grants().stream()
                            .filter(grant -> grant.subject().equals(old))
                            .forEach(grant -> edit.grant(grant.path(), next, grant.role(), grant.propagate()));
                    description = "create %s to replace %s, whose secret is %s old (limit: %d)"
                            .formatted(next, old, Plural.count(age.get(), "day"), schedule.days(token));
                }
                steps.add(new Step(old, next, pending.isPresent(), description));
                after = edit.result();
            }
        }
        return new DueRotations(steps, undated, after);
    }
}
