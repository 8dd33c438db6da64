package holdfast.audit.query;

import holdfast.model.access.AccessImpact;
import holdfast.model.access.ClusterAccess;
import holdfast.model.access.UserConfig;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The clusters as they would be after a change.
 *
 * @param run the changed data; a cluster to which the change does not apply is unknown
 * @param impacts who gains and who loses what, in the order of the clusters
 */
public record WhatIf(AccessRun run, List<AccessImpact> impacts) {

    /** Applies a change, which throws {@link IllegalArgumentException} if it does not apply to a cluster. */
    public static WhatIf of(AccessRun present, Function<ClusterAccess, UserConfig> change) {
        return withPolicy(present, (known, _) -> change.apply(known));
    }

    /** Like {@link #of}, for a change that depends on a cluster's policy. */
    public static WhatIf withPolicy(AccessRun present, BiFunction<ClusterAccess, Policy, UserConfig> change) {
        List<AccessPoll.OfCluster> clusters = new ArrayList<>();
        List<AccessImpact> impacts = new ArrayList<>();
        for (AccessPoll.OfCluster cluster : present.polled().clusters()) {
            Reading<ClusterAccess> changed = cluster.access().then(known -> apply(known, cluster.policy(), change));
            impacts.add(
                    cluster.access() instanceof Reading.Known<ClusterAccess>(var before)
                                    && changed instanceof Reading.Known<ClusterAccess>(var after)
                            ? AccessImpact.between(
                                    before.files().config(),
                                    after.files().config(),
                                    present.queriedAt().getEpochSecond())
                            : new AccessImpact(List.of()));
            clusters.add(cluster.with(changed));
        }
        AccessPoll.Result result =
                new AccessPoll.Result(clusters, present.polled().unplaced());
        return new WhatIf(new AccessRun(present.queriedAt(), present.millis(), result), List.copyOf(impacts));
    }

    private static Reading<ClusterAccess> apply(
            ClusterAccess known, Policy policy, BiFunction<ClusterAccess, Policy, UserConfig> change) {
        try {
            return Reading.known(known.with(change.apply(known, policy)));
        } catch (IllegalArgumentException e) {
            return Reading.unknown("--if does not apply here: %s", String.valueOf(e.getMessage()));
        }
    }
}
