package holdfast.fix;

import holdfast.change.FixRisk;
import holdfast.change.Remedy;
import holdfast.fix.Drafts.Draft;
import holdfast.fix.Drafts.Proposal;
import holdfast.fix.PlanException.Trouble;
import holdfast.node.Target;
import holdfast.policy.Policy;
import holdfast.probe.LoginUsed;
import holdfast.probe.Reading;
import holdfast.probe.Source;
import holdfast.proxmox.Membership;
import holdfast.run.Scan;
import holdfast.session.Sessions;
import holdfast.text.Clean;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks what a remedy needs before it may be planned: a break-glass login, and a connection to every member. */
final class Preconditions {

    private final Logins logins;

    Preconditions(Sessions sessions) {
        this.logins = new Logins(sessions);
    }

    /** Returns the proposals whose preconditions are met, and adds a refusal for each of the others. */
    List<Proposal> met(Draft draft, List<Refusal> refusals) {
        List<Proposal> kept = new ArrayList<>();
        Map<Remedy.Need, Optional<Trouble>> needs = new HashMap<>();
        for (Proposal proposal : draft.proposals()) {
            Optional<Trouble> trouble = proposal.steps().needs().stream()
                    .sorted()
                    .map(need -> needs.computeIfAbsent(need, wanted -> missing(wanted, draft)))
                    .flatMap(Optional::stream)
                    .findFirst();
            if (trouble.isPresent()) {
                refusals.add(draft.refusal(proposal, trouble.get()));
            } else {
                kept.add(proposal);
            }
        }
        // From a console or by a local process nobody can tell who is kept out.
        Optional<Scan.Seen> local = draft.verifiedOn().stream()
                .filter(seen -> seen.assignment().target().local())
                .findFirst();
        if (local.isPresent()) {
            kept.removeIf(proposal -> {
                boolean guarded = proposal.steps().risk() == FixRisk.GUARDED;
                if (guarded) {
                    refusals.add(draft.refusal(
                            proposal, isLocal(local.get().assignment().target())));
                }
                return guarded;
            });
        }
        return kept;
    }

    private static Trouble isLocal(Target target) {
        return new Trouble(
                "%s is this machine, reached without SSH: a new login cannot be proved".formatted(target.name()),
                List.of("run holdfast from another machine, over SSH"));
    }

    private Optional<Trouble> missing(Remedy.Need need, Draft draft) {
        return switch (need) {
            case BREAK_GLASS ->
                draft.verifiedOn().stream()
                        .map(this::breakGlass)
                        .flatMap(Optional::stream)
                        .findFirst();
            case EVERY_MEMBER -> everyMember(draft);
        };
    }

    /** The users that must still get in afterwards: the policy's, or this run's own where it names none. */
    private static List<String> breakGlassUsers(Policy policy, String self) {
        return policy.sshd().breakGlass().isEmpty()
                ? List.of(self)
                : policy.sshd().breakGlass();
    }

    private Optional<Trouble> breakGlass(Scan.Seen seen) {
        Target target = seen.assignment().target();
        String self = login(seen).user();
        if (target.local()) {
            return Optional.of(isLocal(target));
        }
        Policy policy = seen.assignment().policy();
        List<String> users = breakGlassUsers(policy, self);
        if (users.stream().allMatch("root"::equals)) {
            return Optional.of(new Trouble(
                    "no break-glass login was proved on %s: root is the only way in, and root's authorized_keys lives on /etc/pve, which a stopped or hung pve-cluster takes away"
                            .formatted(target.name()),
                    List.of(
                            "make a user with an own key in /home and the right to become root: adduser ops; put the key into ~ops/.ssh/authorized_keys; echo 'ops ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ops",
                            "name the user in the policy: sshd: { break_glass: [ops] }")));
        }
        for (String user : users) {
            if (user.equals("root")) {
                continue;
            }
            Optional<String> trouble;
            try {
                trouble = logins.breakGlass(target, user, self, System.nanoTime());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                trouble = Optional.of("interrupted");
            }
            if (trouble.isPresent()) {
                return Optional.of(new Trouble(
                        "no break-glass login was proved on %s: %s cannot log in by key and become root there: %s"
                                .formatted(target.name(), user, Clean.line(trouble.get(), 400)),
                        List.of("let %s in by a key that this machine has, with NOPASSWD in sudoers, then try again"
                                .formatted(user))));
            }
        }
        return Optional.empty();
    }

    private static LoginUsed login(Scan.Seen seen) {
        return seen.source() instanceof Reading.Known<Source>(var source)
                ? source.login()
                : new LoginUsed("root", false);
    }

    /** A change of the whole cluster is proved on every member; one that cannot be asked may be cut off unseen. */
    private static Optional<Trouble> everyMember(Draft draft) {
        Set<String> read = new HashSet<>();
        Set<String> wanted = new LinkedHashSet<>();
        for (Scan.Seen seen : draft.verifiedOn()) {
            if (seen.membership() instanceof Reading.Known<Membership>(var membership)
                    && seen.source() instanceof Reading.Known<Source>) {
                read.add(membership.nodeName());
                wanted.addAll(membership.memberNames());
            }
        }
        wanted.removeAll(read);
        return wanted.isEmpty()
                ? Optional.empty()
                : Optional.of(new Trouble(
                        "it would take effect on %s too, where this run cannot prove that access holds"
                                .formatted(String.join(", ", wanted)),
                        List.of("select every member of the cluster, and make sure that each can be reached")));
    }
}
