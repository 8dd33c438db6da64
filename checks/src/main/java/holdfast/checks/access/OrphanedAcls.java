package holdfast.checks.access;

import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;
import static holdfast.base.text.Plural.count;
import static holdfast.checks.access.common.Access.failFor;
import static holdfast.checks.access.common.Access.line;
import static holdfast.checks.access.common.Access.violation;

import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.checks.access.common.Access;
import holdfast.checks.access.common.Access.Violation;
import holdfast.checks.access.common.AccessCheck;
import holdfast.checks.access.common.Observed;
import holdfast.checks.access.common.PveumAdvice;
import holdfast.checks.access.common.ViolationId;
import holdfast.checks.access.fix.AdvisedRemedy;
import holdfast.checks.access.fix.PveumFix;
import holdfast.model.access.Principal;
import holdfast.model.access.UserConfig;
import holdfast.model.access.UserConfig.Dropped;
import holdfast.model.access.UserConfig.Grant;
import holdfast.model.access.UserConfig.Group;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.Guest;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;

/** An object that is later created with the same name inherits the orphaned permissions. */
@CheckInfo(
        id = "access.orphaned-acls",
        title = "No orphaned ACL entries or group memberships",
        problem = "ACL entries or group memberships refer to nonexistent objects",
        severity = Severity.LOW,
        tags = {"acl", "hygiene"},
        references = {
            "pve-access-control src/PVE/AccessControl.pm, parse_user_config(), check_path()",
            "Proxmox VE Administration Guide, User Management, Permission Management"
        },
        headlines = {
            @Headline(subject = "member-without-user", text = "A group has a member that does not exist"),
            @Headline(subject = "acl-without-object", text = "An ACL entry is for a path that does not exist"),
            @Headline(
                    subject = "acl-without-subject|unknown-acl-\\w+",
                    text = "An ACL entry is for an account that does not exist")
        })
public final class OrphanedAcls implements AccessCheck {

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluate(members, List.of(Observed.ACL), access -> evaluate(access));
    }

    private static final Set<String> ROOTS = Set.of("access", "mapping", "nodes", "pool", "sdn", "storage", "vms");

    private static Verdict evaluate(Access access) {
        UserConfig config = access.config();
        List<Violation> orphans = new ArrayList<>();
        Set<Change> changes = new LinkedHashSet<>();
        Set<String> touched = new LinkedHashSet<>();
        Optional<String> unread = Optional.empty();
        AbsentObjects absent = new AbsentObjects(config);
        List<Grant> withBackups = new ArrayList<>();
        for (Grant grant : config.grants()) {
            Optional<String> gone = config.exists(grant.subject())
                    ? missingObject(access, grant.path()).filter(why -> !absent.decidesCreation(grant))
                    : Optional.of("%s %s does not exist"
                            .formatted(
                                    grant.subject().kind().label(),
                                    grant.subject().id()));
            if (gone.isPresent()) {
                orphans.add(violation(
                        ViolationId.of(
                                config.exists(grant.subject()) ? "acl-without-object" : "acl-without-subject", grant),
                        grant.description(),
                        line(grant.line(), "%s: %s".formatted(grant.description(), gone.get())),
                        removalCommand(config, grant)));
                if (config.exists(grant.subject()) && absent.opensBackups(grant)) {
                    withBackups.add(grant);
                } else {
                    changes.add(change(config, grant));
                    touched.add(grant.subject().id());
                }
            }
            unread = unread.or(() -> unread(access, grant.path()));
        }
        for (Group group : config.groups().values()) {
            for (String member : group.members()) {
                if (config.user(member).isEmpty()) {
                    orphans.add(violation(
                            ViolationId.of("member-without-user", member).with("group", group.name()),
                            "%s in @%s".formatted(member, group.name()),
                            line(group.line(), "group %s: user %s does not exist".formatted(group.name(), member)),
                            purgeUser(member)));
                    changes.add(PveumFix.purgeUser(member));
                    touched.add(member);
                }
            }
        }
        for (Dropped dropped : config.dropped()) {
            if (dropped.kind() == Dropped.Kind.ENTRY_OF_NO_TOKEN) {
                orphans.add(violation(
                        ViolationId.of(dropped.key(), String.join(":", dropped.values())),
                        dropped.why(),
                        line(dropped.line(), dropped.why()),
                        "make Proxmox VE rewrite user.cfg, which drops the entry: pveum user modify root@pam"));
            }
        }
        if (!orphans.isEmpty()) {
            if (changes.isEmpty() && orphans.size() > withBackups.size()) {
                changes.add(PveumFix.rewriteConfig("without the entries for nonexistent tokens"));
            }
            return AdvisedRemedy.of(remedy(access, List.copyOf(changes), List.copyOf(touched), withBackups))
                    .on(failFor("permissions that refer to nonexistent objects", orphans)
                            .expected("ACL entries only for existing users, groups, tokens and paths"));
        }
        return unread.<Verdict>map(why -> unknown("%s", why))
                .orElseGet(() -> pass("%s, none orphaned", count(config.grants().size(), "ACL entry", "ACL entries")));
    }

    /**
     * Returns the fix.
     *
     * @param withBackups the entries that it leaves for a decision
     */
    private static Remedy remedy(Access access, List<Change> changes, List<String> touched, List<Grant> withBackups) {
        Remedy removal = PveumFix.remedy(
                access,
                PveumFix.unsafeNames(touched),
                changes,
                "undo restores entries on deleted paths, but not entries for nonexistent users, groups and tokens, which have no effect");
        if (withBackups.isEmpty()) {
            return removal;
        }
        Remedy.Refused decision = Remedy.refused(
                "these entries still give access to the backups of a deleted guest: "
                        + Access.names(
                                withBackups.stream().map(Grant::description).toList()),
                withBackups.stream()
                        .map(grant -> "if those backups are no longer needed, remove the entry: "
                                + PveumAdvice.deleteAcl(grant))
                        .toArray(CharSequence[]::new));
        if (changes.isEmpty()) {
            return decision;
        }
        return removal instanceof Remedy.Steps steps ? steps.leaving(decision) : removal;
    }

    /** Returns why the path refers to nothing. */
    private static Optional<String> missingObject(Access access, String path) {
        String[] part = path.split("/", -1);
        if (path.equals("/")) {
            return Optional.empty();
        }
        if (!ROOTS.contains(part[1])) {
            return Optional.of("the path is not valid in Proxmox VE");
        }
        if (part.length < 3) {
            return Optional.empty();
        }
        return switch (part[1]) {
            case "vms" ->
                part[2].matches("\\d{1,9}") && !access.files().mayHaveGuest(Integer.parseInt(part[2]))
                        ? Optional.of("guest %s does not exist".formatted(part[2]))
                        : Optional.empty();
            case "pool" ->
                access.config().pools().containsKey(path.substring("/pool/".length()))
                        ? Optional.empty()
                        : Optional.of("pool %s does not exist".formatted(path.substring("/pool/".length())));
            case "storage" ->
                access.files().storages().matches(storages -> !storages.contains(part[2]))
                        ? Optional.of("storage %s does not exist".formatted(part[2]))
                        : Optional.empty();
            case "access" -> missingAccessObject(access, part);
            case "nodes" ->
                access.nodes().isEmpty() || access.nodes().contains(part[2])
                        ? Optional.empty()
                        : Optional.of("node %s does not exist".formatted(part[2]));
            default ->
                part.length > 3
                                && access.files()
                                        .resources()
                                        .matches(known -> isListed(part)
                                                && !known.contains("/%s/%s/%s".formatted(part[1], part[2], part[3])))
                        ? Optional.of("%s %s does not exist"
                                .formatted(part[2].equals("zones") ? "SDN zone" : part[1] + " " + part[2], part[3]))
                        : Optional.empty();
        };
    }

    /**
     * Whether all objects of this kind are known: mapped devices, and SDN objects that have their own file and are not
     * built in.
     */
    private static boolean isListed(String[] part) {
        return part[1].equals("mapping")
                || (SDN.contains(part[2]) && !part[3].equals("localnetwork") && !part[3].equals("pve"));
    }

    private static final Set<String> SDN = Set.of("controllers", "dns", "ipams", "zones");

    private static Optional<String> missingAccessObject(Access access, String[] part) {
        if (part[2].equals("groups")) {
            return part.length < 4 || access.config().groups().containsKey(part[3])
                    ? Optional.empty()
                    : Optional.of("group %s does not exist".formatted(part[3]));
        }
        if (part[2].equals("realm")) {
            return part.length < 4 || access.files().realm(part[3]).isPresent()
                    ? Optional.empty()
                    : Optional.of("realm %s does not exist".formatted(part[3]));
        }
        return Optional.of("the path is not valid in Proxmox VE");
    }

    /** Returns why it is unknown whether the object at the path exists. */
    private static Optional<String> unread(Access access, String path) {
        if (path.startsWith("/vms/") && access.files().guests() instanceof Reading.Unknown<List<Guest>>(var why)) {
            return Optional.of("the list of guests could not be read: " + why);
        }
        if (path.startsWith("/storage/")
                && access.files().storages() instanceof Reading.Unknown<SortedSet<String>>(var why)) {
            return Optional.of("the list of storages could not be read: " + why);
        }
        String[] part = path.split("/", -1);
        if (part.length > 3
                && Set.of("mapping", "sdn").contains(part[1])
                && isListed(part)
                && access.files().resources() instanceof Reading.Unknown<SortedSet<String>>(var why)) {
            return Optional.of("the mapped devices and SDN zones could not be read: " + why);
        }
        return Optional.empty();
    }

    /**
     * pveum refuses to change an entry whose user or group does not exist, but deleting a user or group removes its
     * entries.
     */
    private static String removalCommand(UserConfig config, Grant grant) {
        if (config.exists(grant.subject())) {
            return PveumAdvice.deleteAcl(grant);
        }
        return grant.subject().kind() == Principal.Kind.GROUP
                ? "pveum group add %1$s && pveum group delete %1$s"
                        .formatted(PveumAdvice.quote(grant.subject().id()))
                : purgeUser(grant.subject().id());
    }

    private static Change change(UserConfig config, Grant grant) {
        if (config.exists(grant.subject())) {
            // pveum cannot add an entry on an invalid path.
            String root = grant.path().split("/", -1)[1];
            return PveumFix.deleteEntry(
                    grant, ROOTS.contains(root) && !grant.path().matches("/access/(?!groups|realm(/|$)).*"));
        }
        return grant.subject().kind() == Principal.Kind.GROUP
                ? PveumFix.purgeGroup(grant.subject().id())
                : PveumFix.purgeUser(grant.subject().id());
    }

    private static String purgeUser(String user) {
        return "%s --enable 0 && %s".formatted(PveumAdvice.user("add", user), PveumAdvice.user("delete", user));
    }
}
