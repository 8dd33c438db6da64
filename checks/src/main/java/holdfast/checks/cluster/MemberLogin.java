package holdfast.checks.cluster;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.nothingToExamine;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;
import static holdfast.remote.remedy.Remedy.refused;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.FaultMessage;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.base.text.Names;
import holdfast.base.text.Plural;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.MemberLogins;
import holdfast.model.proxmox.MigrationTunnel;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks that root on each member can log in to every other member with a key, as Proxmox VE does. */
@CheckInfo(
        id = "cluster.member-login",
        title = "Online cluster members can log in to each other over SSH",
        problem = "SSH login between cluster members fails",
        severity = Severity.HIGH,
        tags = {"availability"},
        references = {
            "pve-cluster src/PVE/SSHInfo.pm, src/PVE/Cluster/Setup.pm",
            "Proxmox VE Administration Guide, Cluster Manager, Role of SSH in Proxmox VE Clusters"
        },
        headlines = {
            @Headline(
                    subject = "login-denied|host-key-rejected|connection-refused|(?:network-)?login-failed",
                    text = "SSH login between cluster members fails"),
            @Headline(
                    subject = "migration-tunnel-failed",
                    text = "A live migration between cluster members would fail"),
            @Headline(subject = "console-failed", text = "Consoles or shells fail between cluster members")
        })
public final class MemberLogin implements Check.OfCluster<MemberLogins> {

    /** Without quorum, the command waits 80 s before it fails. */
    private static final Duration UPDATECERTS = Duration.ofSeconds(100);

    /** A failed login, with the members' names in the cluster. */
    private record FailedLogin(String from, String to, String network, String why, boolean isAmbiguous) {
        /** The kind of fault is taken from the error message of ssh. */
        FaultId id() {
            if (!network.isEmpty()) {
                return FaultId.of(MemberLogins.NETWORK_FAULT, from, to, network);
            }
            String key = why.contains("Permission denied")
                    ? "login-denied"
                    : why.contains("Host key verification failed")
                            ? "host-key-rejected"
                            : why.contains("Connection refused") ? "connection-refused" : "login-failed";
            return FaultId.of(key, from, to);
        }

        String describe() {
            return "%s to %s%s: %s"
                    .formatted(Clean.line(from, 64), Clean.line(to, 64), through(network), Clean.line(why, 200));
        }
    }

    private static String through(String network) {
        return network.isEmpty() ? "" : " through " + Clean.line(network, 64);
    }

    /** A member whose keys the cluster does not know. */
    private record UnknownKeyMember(String node, MemberLogins logins) {}

    @Override
    public Probe<MemberLogins> probe(Policy policy) {
        return MemberLogins.PROBE;
    }

    @Override
    public Verdict evaluate(List<Member<MemberLogins>> members, Policy policy) {
        return evaluate(members, true);
    }

    /** A fix that has restored the logins must not be rolled back because a tunnel or a console fails. */
    @Override
    public Verdict evaluateFixed(List<Member<MemberLogins>> members, Policy policy) {
        return evaluate(members, false);
    }

    private static Verdict evaluate(List<Member<MemberLogins>> members, boolean includesFeatures) {
        List<MemberLogins> examined = new ArrayList<>();
        LoginCauses causes = new LoginCauses();
        Map<List<String>, FailedLogin> refused = new LinkedHashMap<>();
        Set<List<String>> tried = new HashSet<>();
        List<UnknownKeyMember> suspects = new ArrayList<>();
        List<String> unread = new ArrayList<>();
        TunnelFaults tunnels = new TunnelFaults();
        for (Member<MemberLogins> member : members) {
            switch (member.reading()) {
                case Reading.Unknown<MemberLogins>(var why) -> unread.add("%s: %s".formatted(member.node(), why));
                case Reading.Known<MemberLogins>(var logins) -> {
                    causes.add(logins);
                    if (includesFeatures) {
                        examined.add(logins);
                        tunnels.add(logins);
                    }
                    // Both members of a pair test its login. Only a success can come from the cache, so a failure takes
                    // precedence.
                    for (MemberLogins.Login login : logins.logins()) {
                        List<String> pair = List.of(login.from(), login.to(), login.network());
                        tried.add(pair);
                        if (login.timedOut()) {
                            unread.add("the login from %s to %s%s timed out"
                                    .formatted(
                                            Clean.line(login.from(), 64),
                                            Clean.line(login.to(), 64),
                                            through(login.network())));
                        } else {
                            login.error()
                                    .ifPresent(why -> refused.putIfAbsent(
                                            pair,
                                            new FailedLogin(
                                                    login.from(),
                                                    login.to(),
                                                    login.network(),
                                                    why,
                                                    login.isAmbiguous())));
                        }
                    }
                    if (!logins.isRootKeyKnown() || !logins.isHostKeyKnown() || !logins.isLinked()) {
                        suspects.add(new UnknownKeyMember(member.node(), logins));
                    }
                }
            }
        }
        List<FailedLogin> refusals = refused.values().stream()
                .sorted(Comparator.comparing(FailedLogin::from).thenComparing(FailedLogin::to))
                .toList();
        List<ConsoleFaults.Fault> consoles = ConsoleFaults.find(examined, causes);
        unread.addAll(tunnels.unknown());
        // A maintenance ignores consoles, so they must not hide a login whose result is unknown.
        if (!refusals.isEmpty() || !tunnels.failed().isEmpty() || (!consoles.isEmpty() && unread.isEmpty())) {
            return failure(new Failures(refusals, tried.size(), tunnels, consoles), suspects, causes);
        }
        for (MemberLogins member : examined) {
            if (!member.settings().unread().isEmpty()) {
                unread.add("sshd on %s did not report whether it permits terminals"
                        .formatted(Clean.line(member.name(), 64)));
            }
        }
        if (!unread.isEmpty()) {
            return unknown("%s", String.join("; ", unread));
        }
        if (tried.isEmpty()) {
            return nothingToExamine("no other member is online");
        }
        long online = tried.stream()
                .flatMap(login -> login.stream().limit(2))
                .distinct()
                .count();
        long all = online
                * (online - 1)
                * tried.stream().map(List::getLast).distinct().count();
        String opened = tunnels.tested() == 0
                ? ""
                : ", and so did %s for live migrations".formatted(Plural.count(tunnels.tested(), "tunnel"));
        return (tried.size() < all
                        ? pass(
                                "%d of the %d SSH logins between members were tested and succeeded%s",
                                tried.size(), all, opened)
                        : pass("all %d SSH logins between members succeeded%s", tried.size(), opened))
                .evidence(
                        "successful logins as root",
                        tried.stream()
                                .map(login -> login.get(0) + " to " + login.get(1) + through(login.get(2)))
                                .sorted()
                                .toList(),
                        "ssh -o BatchMode=yes MEMBER true");
    }

    private record Failures(
            List<FailedLogin> refusals, int tried, TunnelFaults tunnels, List<ConsoleFaults.Fault> consoles) {}

    private static Verdict failure(Failures failures, List<UnknownKeyMember> suspects, LoginCauses causes) {
        List<FailedLogin> refusals = failures.refusals();
        TunnelFaults tunnels = failures.tunnels();
        Set<LoginCauses.Cause> settings = new LinkedHashSet<>();
        List<FailedLogin> unexplained = new ArrayList<>();
        for (FailedLogin login : refusals) {
            List<LoginCauses.Cause> found = causes.ofLogin(login.from(), login.to(), login.why());
            settings.addAll(found);
            if (found.isEmpty()) {
                unexplained.add(login);
            }
        }
        List<FailedLogin> main =
                refusals.stream().filter(login -> login.network().isEmpty()).toList();
        List<FaultId> faults =
                new ArrayList<>(refusals.stream().map(FailedLogin::id).toList());
        List<String> evidence =
                new ArrayList<>(refusals.stream().map(FailedLogin::describe).toList());
        List<String> summaries = new ArrayList<>();
        List<String> counts = new ArrayList<>();
        if (!refusals.isEmpty()) {
            summaries.add(main.isEmpty() ? networkSummary(refusals) : summary(main));
            counts.add("%d of %d logins fail".formatted(refusals.size(), failures.tried()));
        }
        List<Advice> repairs = new ArrayList<>();
        for (LoginCauses.Cause cause : settings) {
            evidence.add(cause.description());
            repairs.add(cause.repair());
        }
        if (!settings.isEmpty()) {
            summaries.add(settings.iterator().next().description() + Plural.moreClauses(settings.size(), 1));
        }
        List<MigrationTunnel> failed = tunnels.failed();
        if (!failed.isEmpty()) {
            failed.forEach(tunnel -> faults.add(TunnelFaults.id(tunnel)));
            failed.forEach(tunnel -> evidence.add(TunnelFaults.describe(tunnel)));
            summaries.add(tunnels.summary());
            counts.add("%d of %d tunnels for live migrations fail".formatted(failed.size(), tunnels.tested()));
        }
        repairs.addAll(tunnels.advice());
        Set<String> consoles = new LinkedHashSet<>();
        for (ConsoleFaults.Fault fault : failures.consoles()) {
            faults.add(fault.id());
            consoles.add(fault.description());
            repairs.add(fault.repair());
        }
        if (!consoles.isEmpty()) {
            evidence.addAll(consoles);
            summaries.add(consoles.iterator().next() + Plural.moreClauses(consoles.size(), 1));
            counts.add("consoles or shells fail");
        }
        Verdict.Fail fail = FaultId.addTo(
                        fail("%s", String.join("; ", summaries)),
                        faults.stream().distinct())
                .expected("key-based SSH login from each member to every other member"
                        + (failed.isEmpty() ? "" : ", with a tunnel for live migrations")
                        + (consoles.isEmpty() ? "" : ", with consoles and shells"))
                .actual(String.join(", and ", counts))
                .evidence(evidence);
        List<FailedLogin> unexplainedMain =
                unexplained.stream().filter(login -> login.network().isEmpty()).toList();
        if (!unexplainedMain.isEmpty()) {
            Remedy remedy = remedy(unexplainedMain, suspects, causes);
            if (!settings.isEmpty()) {
                remedy = refused(
                        "the logins fail for more than one reason",
                        remedy.advice().toArray(CharSequence[]::new));
            }
            return fail.remedy(remedy.advising(Stream.concat(remedy.advice().stream(), repairs.stream())
                    .distinct()
                    .toList()));
        }
        CharSequence[] steps = Stream.concat(networkAdvice(unexplained).stream(), repairs.stream())
                .distinct()
                .toArray(CharSequence[]::new);
        boolean onlyConsolesFail = refusals.isEmpty() && failed.isEmpty();
        return (onlyConsolesFail ? fail.severity(Severity.MEDIUM) : fail).advice(steps);
    }

    private static List<Advice> networkAdvice(List<FailedLogin> refusals) {
        Set<Advice> steps = new LinkedHashSet<>();
        for (FailedLogin login : refusals) {
            if (login.isAmbiguous()) {
                steps.add(Advice.of(
                        "Proxmox VE needs exactly one address of %s in %s; move the others out of that network, or set a narrower network in /etc/pve/datacenter.cfg"
                                .formatted(Clean.line(login.to(), 64), Clean.line(login.network(), 64))));
            } else {
                steps.add(Advice.of("make sure that each member has an address in that network"));
                steps.add(Advice.holdfast(
                        "allow those addresses in sshd and the firewall",
                        "fix --checks sshd.root-login,firewall.admin-networks"));
            }
        }
        return List.copyOf(steps);
    }

    private static String networkSummary(List<FailedLogin> refusals) {
        return "root cannot log in through a migration or replication network: %s%s"
                .formatted(refusals.getFirst().describe(), Plural.moreClauses(refusals.size(), 1));
    }

    /** Summarizes the failures. If all of them involve one member, only that member is named. */
    private static String summary(List<FailedLogin> refusals) {
        FailedLogin first = refusals.get(0);
        String why = Clean.line(first.why(), 200);
        if (refusals.size() == 1) {
            return "root on %s cannot log in to %s: %s"
                    .formatted(Clean.line(first.from(), 64), Clean.line(first.to(), 64), why);
        }
        Set<String> from = refusals.stream().map(FailedLogin::from).collect(Collectors.toSet());
        Set<String> to = refusals.stream().map(FailedLogin::to).collect(Collectors.toSet());
        if (to.size() == 1) {
            return "%d members cannot log in to %s: %s".formatted(from.size(), Clean.line(first.to(), 64), why);
        }
        return from.size() == 1
                ? "root on %s cannot log in to %d members: %s".formatted(Clean.line(first.from(), 64), to.size(), why)
                : Faults.of(refusals.stream().map(one -> new FaultMessage(one.id(), one.describe())))
                        .because();
    }

    /** Returns the repairs for the causes that ssh or PAM has named. */
    private static List<Advice> namedRepairs(List<FailedLogin> refusals) {
        Set<Advice> steps = new LinkedHashSet<>();
        for (FailedLogin login : refusals) {
            if (login.why().matches("(?i).*(?:password change required|(?:password|account) has expired).*")) {
                String node = Clean.line(login.to(), 64);
                steps.add(Advice.onNode(
                        "on %s, root's password or account has expired, which blocks keys too; remove the expiry"
                                .formatted(node),
                        "chage -M -1 -E -1 root"));
                steps.add(Advice.onNode(
                        "on %s, if root's password is marked for a change, also set a new one".formatted(node),
                        "passwd root"));
            } else if (login.why().startsWith(MemberLogins.UNUSABLE_KEY)
                    && login.why().contains("bad permissions")) {
                steps.add(Advice.onNode(
                        "on %s, make root's key private".formatted(Clean.line(login.from(), 64)),
                        "chmod 600 /root/.ssh/id_rsa"));
            } else if (login.why().startsWith(MemberLogins.UNUSABLE_KEY)) {
                // Without the key of the cluster CA, the command would replace that CA.
                steps.add(
                        Advice.onNode(
                                "on %s, restore root's key from a backup, or revoke it and let Proxmox VE create and publish a new one"
                                        .formatted(Clean.line(login.from(), 64)),
                                "test -e /etc/pve/priv/pve-root-ca.key && grep -vxFf /root/.ssh/id_rsa.pub /etc/pve/priv/authorized_keys > /root/.ssh/other-keys && cat /root/.ssh/other-keys > /etc/pve/priv/authorized_keys && rm /root/.ssh/other-keys && mv /root/.ssh/id_rsa /root/.ssh/id_rsa.damaged && rm /root/.ssh/id_rsa.pub && pvecm updatecerts"));
            }
        }
        return List.copyOf(steps);
    }

    private static Remedy remedy(List<FailedLogin> refusals, List<UnknownKeyMember> suspects, LoginCauses settings) {
        List<Advice> named = namedRepairs(refusals);
        if (!named.isEmpty()) {
            return refused(
                    "holdfast changes neither root's password nor root's key", named.toArray(CharSequence[]::new));
        }
        List<UnknownKeyMember> causes = suspects.stream()
                .filter(suspect -> refusals.stream().anyMatch(refusal -> explains(suspect.logins(), refusal)))
                .toList();
        String unlinked = causes.stream()
                .filter(suspect -> !suspect.logins().isLinked())
                .map(UnknownKeyMember::node)
                .collect(Collectors.joining(", "));
        if (!unlinked.isEmpty()) {
            return refused(
                    "/root/.ssh/authorized_keys on %s is a local file instead of a link to the cluster's file, so its keys could be lost"
                            .formatted(unlinked),
                    "back up the file on %s: cp -L /root/.ssh/authorized_keys /root/authorized_keys.kept"
                            .formatted(unlinked),
                    "then merge its keys into the cluster's file and restore the link: pvecm updatecerts");
        }
        if (causes.size() == 1
                && refusals.stream().allMatch(refusal -> explains(causes.get(0).logins(), refusal))
                && Names.isNodeName(causes.get(0).logins().name())) {
            UnknownKeyMember suspect = causes.get(0);
            return Remedy.steps(
                            new Change.Run(
                                    "pvecm updatecerts",
                                    "publish the SSH keys of %s to the cluster"
                                            .formatted(suspect.logins().name()),
                                    "",
                                    List.of(
                                            "/etc/pve/priv/authorized_keys",
                                            "/etc/pve/nodes/%s/ssh_known_hosts"
                                                    .formatted(suspect.logins().name())),
                                    UPDATECERTS),
                            new Change.Gain("root access on all members for the SSH key of root on "
                                    + suspect.logins().name()))
                    .guarded()
                    .needing(Remedy.Need.EVERY_MEMBER)
                    .on(suspect.node())
                    .given(new Change.Precondition(
                            "test -e /etc/pve/priv/pve-root-ca.key",
                            "the key of the cluster CA is missing, so 'pvecm updatecerts' would replace the CA",
                            "restore that key first: see certificate.expiry"))
                    .advising(List.of("on %s: pvecm updatecerts".formatted(suspect.node())));
        }
        return refused(
                causes.isEmpty()
                        ? "the cluster already has the keys of all members, so the logins fail for another reason"
                        : "the logins fail for more than one reason",
                Stream.concat(
                                causes.stream().map(suspect -> "on %s: pvecm updatecerts".formatted(suspect.node())),
                                Stream.of(diagnosis(refusals.getFirst(), settings)))
                        .toArray(CharSequence[]::new));
    }

    /** Returns the step that shows the cause of a login for which no setting was found. */
    private static Advice diagnosis(FailedLogin login, LoginCauses settings) {
        String target = Clean.line(login.to(), 64);
        if (settings.limitsUsers(login.from(), login.to())) {
            return Advice.holdfast(
                    "sshd on %s admits only certain users or groups; check that these include root from the members"
                            .formatted(target),
                    "scan --checks sshd.root-login");
        }
        return Advice.onNode(
                "on %s, read why sshd has rejected the login; if it has logged none, sshd is stopped or a firewall blocks it"
                        .formatted(target),
                "journalctl -u ssh -n 30");
    }

    /** Whether a login fails because the cluster does not know a member's key. */
    private static boolean explains(MemberLogins suspect, FailedLogin refusal) {
        return (refusal.from().equals(suspect.name()) && !suspect.isRootKeyKnown())
                || (refusal.to().equals(suspect.name()) && (!suspect.isHostKeyKnown() || !suspect.isLinked()));
    }
}
