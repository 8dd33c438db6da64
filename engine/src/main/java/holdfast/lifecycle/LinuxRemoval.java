package holdfast.lifecycle;

import holdfast.access.Principal;
import holdfast.fix.DirectPlans;
import holdfast.fix.PlannedCommand;
import holdfast.fix.PlannedFile;
import holdfast.lifecycle.WritableCluster.Member;
import holdfast.policy.Policy;
import holdfast.probe.LoginUsed;
import holdfast.probe.Probe;
import holdfast.probe.Reading;
import holdfast.session.Sessions;
import holdfast.text.PublicKeyLine;
import holdfast.text.Shell;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Expires Linux accounts, and removes SSH keys from the key files of all other accounts. */
public record LinuxRemoval(List<String> accounts, List<PublicKeyLine> keys) {

    private static final int FIRST_PERSONAL_UID = 1000;

    Probe<Traces> probe(Principal user) {
        return Traces.probe(user.id(), accounts, blobs());
    }

    private List<String> blobs() {
        return keys.stream().map(key -> key.text().split(" ", 3)[1]).toList();
    }

    /**
     * Plans the changes to one node. Key files in {@code /etc/pve} are part of a node's change too, so that a failed
     * health check cannot roll back the disabling of the user.
     *
     * @param shared the files in {@code /etc/pve} that another member edits; receives those of this member
     */
    void plan(Principal user, Member member, Traces traces, Set<String> shared, Sessions sessions, AccessPlan plan) {
        plan.refusals().addAll(objections(member, traces));
        traces.gaps()
                .forEach(
                        gap -> plan.manual().add("look for the keys on %s manually: %s".formatted(member.name(), gap)));
        if (keys.stream()
                .anyMatch(key -> member.node().policy().host().adminKeys().stream()
                        .anyMatch(listed -> listed.fingerprint().equals(key.fingerprint())))) {
            plan.manual().add("remove the key from host.admin_keys in the policy, or a fix will add it again");
        }
        List<PlannedCommand> steps = new ArrayList<>();
        for (Traces.Account account : traces.accounts()) {
            String name = account.name();
            if (!account.isLocal()) {
                plan.manual().add("disable the Linux account %s in its directory service".formatted(name));
                continue;
            }
            if (!account.isExpired(sessions.time().instant().getEpochSecond())) {
                steps.add(WritableCluster.step(
                        "expire the Linux account %s; its files stay".formatted(name),
                        "chage -E 1 -- " + Shell.quote(name),
                        "restore the expiry date of the Linux account " + name,
                        "chage -E %s -- %s".formatted(account.expiry(), Shell.quote(name))));
            }
            plan.verifications()
                    .add(new Verification(
                            member.node(),
                            "PAM refuses the Linux account " + name,
                            login(name, accounts.indexOf(name))));
        }
        List<PlannedFile> edits = new ArrayList<>();
        Set<String> failed = new TreeSet<>();
        for (String path : keyFiles(traces)) {
            if (shared.contains(path)) {
                continue;
            }
            switch (DirectPlans.edit(sessions, member.node(), Set.of(path), this::withoutKeys)) {
                case Reading.Known<List<PlannedFile>>(var files) -> {
                    edits.addAll(files);
                    if (path.startsWith("/etc/pve/")) {
                        shared.add(path);
                    }
                }
                case Reading.Unknown<List<PlannedFile>>(var why) -> {
                    failed.add(path);
                    plan.manual().add("remove the keys from %s on %s manually: %s".formatted(path, member.name(), why));
                }
            }
        }
        if (!steps.isEmpty() || !edits.isEmpty()) {
            plan.targets()
                    .add(DirectPlans.onNode(
                            member.node(), member.membership(), new DirectPlans.Steps(steps, edits, List.of(), true)));
        }
        if (!keys.isEmpty()) {
            plan.verifications()
                    .add(Verification.of(
                            member.node(),
                            "no key file of a remaining account lists the SSH keys"
                                    + (failed.isEmpty() ? "" : ", except " + String.join(", ", failed)),
                            probe(user),
                            left -> keyFiles(left).stream()
                                    .filter(path -> !failed.contains(path))
                                    .findFirst()
                                    .map(path -> path + " still does")));
        }
    }

    private List<String> objections(Member member, Traces traces) {
        List<String> against = new ArrayList<>();
        Policy policy = member.node().policy();
        if (member.read(new Probe.Login()) instanceof Reading.Known<LoginUsed>(var login)) {
            if (accounts.contains(login.user())) {
                against.add(
                        "holdfast is using the account %s; connect as another user with -u".formatted(login.user()));
            }
            keys.stream()
                    .filter(key -> login.key().equals(Optional.of(key.fingerprint())))
                    .forEach(key -> against.add(
                            "holdfast is using the key %s; connect with another key".formatted(key.fingerprint())));
        }
        for (String name : policy.loginUsers()) {
            List<Traces.KeyFile> files = traces.keyFiles().stream()
                    .filter(file -> file.account().equals(name))
                    .toList();
            if (accounts.contains(name)) {
                against.add("%s is a break-glass user; replace it in sshd.break_glass or host.admin_user first"
                        .formatted(name));
            } else if (!files.isEmpty() && files.stream().allMatch(file -> file.others() == 0)) {
                against.add("the break-glass user %s would lose its last key; add another key first".formatted(name));
            }
        }
        traces.accounts().stream()
                .filter(account -> account.uid() < FIRST_PERSONAL_UID)
                .forEach(account ->
                        against.add("%s is a system account (UID %d); only personal accounts can be offboarded"
                                .formatted(account.name(), account.uid())));
        if (traces.uses().contains(new Traces.Use("node-key", "root"))) {
            against.add("the cluster needs the key of root on %s; replace that key first".formatted(member.name()));
        }
        return against;
    }

    /** Names the accounts that no member has, which may be typing errors. */
    List<String> notFound(Principal user, WritableCluster cluster) {
        List<String> left = new ArrayList<>(accounts);
        boolean hasKeys = keys.isEmpty();
        for (Member member : cluster.members()) {
            if (!(member.read(probe(user)) instanceof Reading.Known<Traces>(var traces))) {
                return List.of();
            }
            traces.accounts().forEach(account -> left.remove(account.name()));
            hasKeys |= !traces.keyFiles().isEmpty();
        }
        return Stream.concat(
                        left.stream().map("no member has the Linux account "::concat),
                        hasKeys ? Stream.empty() : Stream.of("no key file on any member lists the SSH keys"))
                .toList();
    }

    /** Omits the accounts to be expired: their keys stop working anyway, and their owner can replace the files. */
    static List<String> keyFiles(Traces traces) {
        return traces.keyFiles().stream()
                .filter(file -> traces.accounts().stream()
                        .noneMatch(
                                account -> account.isLocal() && account.name().equals(file.account())))
                .map(Traces.KeyFile::path)
                .distinct()
                .sorted()
                .toList();
    }

    private String withoutKeys(String text) {
        List<String> blobs = blobs();
        return Stream.of(text.split("(?<=\n)"))
                .filter(line -> line.strip().startsWith("#")
                        || Stream.of(line.split("\\s+")).noneMatch(blobs::contains))
                .collect(Collectors.joining());
    }

    /** su applies PAM's account rules even for root, as sshd, the console and the API do. */
    private static Probe<Optional<String>> login(String account, int number) {
        return Probe.any(
                "access.linux-login-" + number,
                "su -s /bin/true -- %s 2>&1".formatted(Shell.quote(account)),
                Duration.ofSeconds(20),
                output -> output.ok()
                        ? Reading.known(Optional.of("su succeeded"))
                        : output.stdout().contains("expired")
                                ? Reading.known(Optional.empty())
                                : Reading.unknown(
                                        "su failed for another reason: %s",
                                        output.stdout().strip()));
    }
}
