package holdfast.operation.fix;

import holdfast.base.text.Digests;
import holdfast.base.text.Shell;
import holdfast.model.accounts.AdminSudoRule;
import holdfast.model.proxmox.ClusterFiles;
import holdfast.model.proxmox.ConfigFiles;
import holdfast.model.proxmox.Membership;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.cached.ConfigSnapshot;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.Probe;
import holdfast.remote.session.RootSession;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads the files of {@code config.drift} before and after a plan, and keeps the changes that the plan accounts for. The
 * time of a change proves nothing, because other administrators can work during a fix. What cannot be read stays drift.
 *
 * @param cluster the cluster's key in the history
 */
record ConfigWatch(TargetPlan plan, String cluster, Map<String, String> before) {

    /** Other plans are spared the queries. */
    private static final Pattern RELEVANT = Pattern.compile(
            "pveum |apt-get|dpkg|/etc/(sudoers|cron|network/|pve/(user|storage)\\.cfg)|/var/spool/cron/|\\.fw$");

    private static final Pattern HOST_FIREWALL = Pattern.compile("/etc/pve/nodes/([^/]+)/host\\.fw");
    private static final Pattern INSTALLATION =
            Pattern.compile("(?:\\binstall_package '| -y (?:--\\S+ )*install )([a-z0-9][a-z0-9.+-]+)");

    /** Tests whether a file is an unmodified configuration file of these packages or their dependencies. */
    private static final String PACKAGED = """
            needed=$(apt-cache depends --recurse --important --installed $packages | grep '^[a-z0-9]')
            dpkg-query -W -f '${Conffiles}\\n' $packages $needed | grep -qxF " $file $(md5sum <"$file" | cut -c 1-32)"
            """;

    static Optional<ConfigWatch> start(TargetPlan plan, RootSession session) {
        if (!RELEVANT.matcher(commands(plan)).find()
                && plan.files().stream().map(PlannedFile::named).noneMatch(RELEVANT.asPredicate())) {
            return Optional.empty();
        }
        Probe<String> key = Probe.both(
                ClusterFiles.PROBE,
                Membership.PROBE,
                (files, node) -> files.authority().orThrow() + " "
                        + (node.clustered() ? node.clusterName().orElse("") : node.nodeName()));
        return read(
                session,
                Probe.both(
                        key,
                        ConfigFiles.PROBE,
                        (cluster, files) -> new ConfigWatch(
                                plan,
                                cluster,
                                ConfigFiles.snapshot(List.of(files)).items())));
    }

    /** Returns the changes of the confirmed plan. The check itself limits those of an undo to earlier texts. */
    List<ConfigChange> finish(String run, RootSession session) {
        List<ConfigChange> changes = new ArrayList<>();
        // One member writes these for the entire cluster, but its probe reads only its own.
        for (PlannedFile file : plan.files()) {
            Matcher host = HOST_FIREWALL.matcher(file.path());
            if (host.matches() && file.changes()) {
                changes.add(new ConfigChange(
                        cluster,
                        run,
                        plan.isUndo(),
                        host.group(1) + ":/etc/pve/local/host.fw",
                        ConfigChange.digest(
                                file.before().map(ConfigFiles::firewall).orElse(null)),
                        file.after().map(ConfigFiles::firewall)));
            }
        }
        read(session, ConfigFiles.PROBE).ifPresent(files -> {
            ConfigSnapshot now = ConfigFiles.snapshot(List.of(files));
            for (String item : now.changedSince(before)) {
                Optional<String> after = Optional.ofNullable(now.items().get(item));
                if (!item.endsWith("/local/host.fw") && (plan.isUndo() || isPlanned(item, after, session))) {
                    changes.add(new ConfigChange(
                            cluster, run, plan.isUndo(), item, ConfigChange.digest(before.get(item)), after));
                }
            }
        });
        return changes;
    }

    private boolean isPlanned(String item, Optional<String> after, RootSession session) {
        String path = item.replaceFirst("^[^/]*:/", "/");
        for (PlannedFile file : plan.files()) {
            if (file.changes() && (file.named().equals(path) || file.path().equals(path))) {
                return file.after().isEmpty()
                        ? after.isEmpty()
                        : hasText(session, path, file.after().get());
            }
        }
        if (path.equals("/etc/pve/user.cfg")) {
            return PlannedUsers.explains(commands(plan), before.getOrDefault(item, ""), after.orElse(""));
        }
        if (before.containsKey(item)) {
            return false;
        }
        if (path.startsWith(AdminSudoRule.FILE)) {
            String user = path.substring(AdminSudoRule.FILE.length());
            return plan.commands().stream()
                            .map(PlannedCommand::command)
                            .anyMatch(command -> command.startsWith("user=" + Shell.quote(user))
                                    && command.contains(AdminSudoRule.FILE))
                    && hasText(session, path, AdminSudoRule.text(user));
        }
        String packages = INSTALLATION
                .matcher(commands(plan))
                .results()
                .map(name -> name.group(1))
                .collect(Collectors.joining(" "));
        return !packages.isEmpty()
                && succeeds(
                        session,
                        "file=%s packages=%s\n%s".formatted(Shell.quote(path), Shell.quote(packages), PACKAGED));
    }

    private static String commands(TargetPlan plan) {
        return plan.commands().stream().map(PlannedCommand::command).collect(Collectors.joining("\n"));
    }

    private static boolean hasText(RootSession session, String path, String text) {
        return succeeds(session, "sha256sum <%s | grep -q ^%s".formatted(Shell.quote(path), Digests.sha256(text)));
    }

    private static boolean succeeds(RootSession session, String test) {
        try {
            return session.query(test, Attempt.STEP_LIMIT, Attempt.OUTPUT_LIMIT).ok();
        } catch (NodeException e) {
            return false;
        }
    }

    private static <T> Optional<T> read(RootSession session, Probe<T> probe) {
        try {
            return probe.read(session.read(probe.commands().distinct().toList()))
                    .toOptional();
        } catch (NodeException e) {
            return Optional.empty();
        }
    }
}
