package holdfast.checks.host;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.notConfigured;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.model.access.AccessFiles;
import holdfast.model.access.UserConfig;
import holdfast.model.accounts.Account;
import holdfast.model.accounts.Accounts;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.NodeFacts;
import holdfast.model.record.NodeRecord;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the administrator accounts that a fix set up and that the policy no longer lists. */
@CheckInfo(
        id = "host.former-admins",
        since = 3,
        title = "Administrators that were removed from the policy have no active account",
        problem = "An administrator account is no longer in the policy",
        severity = Severity.HIGH,
        proxmoxOnly = false,
        tags = {"access"},
        references = {"chage(1)", "holdfast access offboard"},
        sources = "The accounts that holdfast created: `/etc/passwd`, `/etc/shadow`, `/etc/sudoers.d` and"
                + " `/etc/pve/user.cfg`")
public final class FormerAdmins implements Check.OfNode<Optional<FormerAdmins.Facts>> {

    record Facts(Accounts accounts, ManagedAccounts managed, Reading<Set<String>> activeUsers, List<NodeRecord> runs) {}

    /** The Proxmox VE users that are enabled and have not expired. */
    private static final Probe<Set<String>> ACTIVE_USERS = Probe.both(
            AccessFiles.PROBE,
            new Probe.Now(),
            (files, now) -> files.config().users().values().stream()
                    .filter(user -> user.isActive(now.getEpochSecond()))
                    .map(UserConfig.User::id)
                    .collect(Collectors.toSet()));

    private static final Probe<Reading<Set<String>>> ACTIVE_USERS_IF_PROXMOX = Probe.both(
            Probe.attempt(NodeFacts.SOFTWARE),
            Probe.attempt(ACTIVE_USERS),
            (node, users) -> node.map(NodeFacts::isProxmox).orElse(true) ? users : Reading.known(Set.of()));

    @Override
    public Probe<Optional<Facts>> probe(Policy policy) {
        return policy.get(PolicyKeys.HOST_ADMINS).isEmpty()
                ? Probe.constant(Optional.empty())
                : Probe.both(
                        Probe.both(Accounts.probe(policy), ManagedAccounts.PROBE, Map::entry),
                        Probe.both(ACTIVE_USERS_IF_PROXMOX, Probe.attempt(NodeRecord.RECENT), Map::entry),
                        (linux, more) -> Optional.of(new Facts(
                                linux.getKey(),
                                linux.getValue(),
                                more.getKey(),
                                // The records only name the author of an account.
                                more.getValue().orElse(List.of()))));
    }

    @Override
    public Verdict evaluate(Optional<Facts> read, Policy policy) {
        if (read.isEmpty()) {
            return notConfigured("the policy lists no host.admins");
        }
        Facts facts = read.get();
        List<String> active = facts.accounts().all().stream()
                .filter(account -> !account.isExpired())
                .map(Account::name)
                .filter(facts.managed()::contains)
                .toList();
        List<String> unlisted = Stream.concat(facts.managed().created().stream(), facts.managed().withRule().stream())
                .filter(name -> policy.adminAccounts().stream()
                        .noneMatch(admin -> admin.name().equals(name)))
                .distinct()
                .sorted()
                .toList();
        // The API tokens of a pam user still work after its Linux account has expired.
        List<String> former = unlisted.stream()
                .filter(name -> active.contains(name)
                        || facts.activeUsers().orElse(Set.of()).contains(name + "@pam"))
                .toList();
        if (former.isEmpty()) {
            if (!unlisted.isEmpty() && facts.activeUsers() instanceof Reading.Unknown<Set<String>>(var why)) {
                return unknown("the Proxmox VE users could not be read: %s", why);
            }
            return facts.accounts().isComplete()
                    ? pass("every active account that holdfast set up is in host.admins")
                            .evidence("accounts", active, "/etc/passwd, /etc/sudoers.d/holdfast-*")
                    : unknown("the list of accounts is incomplete");
        }
        return fail(
                        "active, but no longer in host.admins: %s",
                        Plural.list(
                                former.stream()
                                        .map(name -> (active.contains(name) ? name : name + "@pam")
                                                + origin(name, facts.runs()))
                                        .toList(),
                                8))
                .comparedOn("former-admin", former)
                .expected("an expired account, and no active pam user")
                .actual(Plural.count(former.size(), "active account"))
                .advice(advice(former));
    }

    /** Names the run that wrote the account's sudo rule, if the node has a record of it. */
    private static String origin(String name, List<NodeRecord> runs) {
        return runs.stream()
                .filter(run -> run.state() == NodeRecord.State.CONFIRMED)
                .filter(run -> run.lastChanged().contains("/etc/sudoers.d/holdfast-" + name))
                .findFirst()
                .map(run -> " (added in run %s by %s on %s)".formatted(run.run(), run.operator(), run.controller()))
                .orElse("");
    }

    /** An outdated clone lacks a new colleague, just as a current one lacks a former administrator. */
    static CharSequence[] advice(List<String> former) {
        Stream<Advice> offboarding = former.stream()
                .map(name -> Advice.holdfast(
                        "if %s has left, end the access, with the person's Proxmox VE user if it differs"
                                .formatted(Clean.line(name, TextSize.NAME)),
                        "access offboard %s --linux-user %s".formatted(Shell.word(name + "@pam"), Shell.word(name))));
        return Stream.concat(
                        Stream.of(
                                "if a team shares this project, first update your clone (git pull) and scan again, because a colleague may have added the account"),
                        offboarding)
                .toArray(CharSequence[]::new);
    }
}
