package holdfast.operation.grant;

import holdfast.audit.query.AccessPoll;
import holdfast.base.text.Shell;
import holdfast.model.access.AccessEdits;
import holdfast.model.access.AccessFiles;
import holdfast.model.access.AccessImpact;
import holdfast.model.access.ConfigEdit;
import holdfast.model.access.Privileges;
import holdfast.model.access.Pveum;
import holdfast.model.access.TemporaryRole;
import holdfast.model.access.UserConfig;
import holdfast.model.quorum.MemberState;
import holdfast.operation.fix.plan.PlannedCommand;
import holdfast.operation.fix.planning.DirectPlans;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.Sessions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Ends a temporary grant early. Its timers are removed last, so that a rollback can restore the grant with its end.
 *
 * @param id as in {@link TemporaryRole#id}
 */
public record GrantRevocation(String id) implements AccessChange {

    @Override
    public List<Probe<?>> probes() {
        return List.of(MemberState.PROBE);
    }

    @Override
    public AccessPlan plan(AccessPoll.Result polled, Sessions sessions) {
        AccessPlan plan = new AccessPlan();
        Map<String, String> unread = new LinkedHashMap<>(polled.unplaced());
        for (AccessPoll.OfCluster one : polled.clusters()) {
            switch (WritableCluster.of(one, polled)) {
                case Reading.Unknown<WritableCluster>(var why) -> one.members().forEach(node -> unread.put(node, why));
                case Reading.Known<WritableCluster>(var cluster) ->
                    TemporaryRole.all(cluster.access().files().config()).stream()
                            // The name is part of commands.
                            .filter(role -> role.id().equals(id) && role.name().matches("[\\w.-]+"))
                            .findFirst()
                            .ifPresent(role -> plan(
                                    cluster, role, sessions.time().instant().getEpochSecond(), plan));
            }
        }
        if (plan.targets().isEmpty()) {
            plan.skipped().putAll(unread);
        }
        return plan.targets().isEmpty() && unread.isEmpty()
                ? plan.refused("no selected cluster has the grant %s; to list the active ones: holdfast access grants"
                        .formatted(id))
                : plan;
    }

    private void plan(WritableCluster cluster, TemporaryRole role, long now, AccessPlan plan) {
        UserConfig config = cluster.access().files().config();
        Set<String> privileges = config.role(role.name()).orElseThrow().privileges();
        List<String> notes = new ArrayList<>(List.of("the grant would have ended at " + role.end()));
        cluster.absent()
                .forEach(node -> notes.add("a timer on %s stays until then, and has no effect".formatted(node)));
        GrantTimer timer = new GrantTimer(role, id);
        if (Privileges.areAdministrative(privileges)) {
            notes.add("access that was created with these privileges does not end; to review it: holdfast access log");
        }
        plan.previews()
                .add(new AccessPlan.Preview(
                        cluster.name(),
                        Optional.of(AccessImpact.between(
                                config,
                                new ConfigEdit(config).removeRole(role.name()).result(),
                                now)),
                        notes));
        String exists = WritableCluster.has("role", role.name());
        List<String> restore = new ArrayList<>(List.of(
                "%s && exit".formatted(exists),
                "if ! (%s); then echo '@note the grant is not restored, because nothing would end it'; exit; fi"
                        .formatted(timer.precondition(30)),
                "pveum role add %s --privs %s || exit"
                        .formatted(role.name(), Shell.quote(String.join(",", privileges)))));
        role.entries(config)
                .forEach(entry -> restore.add(
                        Pveum.grant(entry.path(), config.nativeForm(entry.subject()), role.name(), entry.propagate())
                                + " || exit"));
        PlannedCommand step = WritableCluster.step(
                        "end the grant: delete role %s and its ACL entries".formatted(role.name()),
                        "! %s || { %s; } || exit\nlogger -t holdfast %s || :"
                                .formatted(
                                        exists,
                                        role.endCommand(),
                                        Shell.quote("revoked the temporary grant " + role.name())),
                        "restore the grant until " + role.end(),
                        String.join("\n", restore))
                .declaring(AccessEdits.role(role.name(), privileges).reversed());
        plan.targets().add(cluster.plan(new DirectPlans.Steps(List.of(step), List.of(), List.of(), false)));
        DirectPlans.Steps removal = new DirectPlans.Steps(List.of(timer.remove(30)), List.of(), List.of(), false);
        cluster.members()
                .forEach(member -> plan.targets().add(DirectPlans.onNode(member.node(), member.membership(), removal)));
        cluster.members()
                .forEach(member -> plan.verifications()
                        .add(GrantVerification.of(
                                member.node(),
                                "the grant %s has ended".formatted(id),
                                AccessFiles.PROBE,
                                files -> files.config().role(role.name()).map(left -> "its role still exists"))));
    }
}
