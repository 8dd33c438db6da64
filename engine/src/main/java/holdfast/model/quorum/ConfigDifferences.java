package holdfast.model.quorum;

import holdfast.model.proxmox.CorosyncConf;
import holdfast.model.quorum.ClusterState.ConfigView;
import holdfast.model.quorum.ClusterState.Copy;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Describes the differences between the members' running, local and shared corosync configurations. */
final class ConfigDifferences {

    private ConfigDifferences() {}

    static List<String> describe(List<ConfigView> members) {
        List<String> sentences = new ArrayList<>();
        betweenRunningVersions(members).ifPresent(sentences::add);
        for (ConfigView member : members) {
            withinMember(member).ifPresent(why -> sentences.add(member.node() + ": " + why));
        }
        // Report this only if no earlier message explains it.
        if (sentences.isEmpty()) {
            betweenLocalFiles(members).ifPresent(sentences::add);
        }
        return sentences;
    }

    private static Optional<String> betweenRunningVersions(List<ConfigView> members) {
        Map<Long, List<String>> byVersion = new TreeMap<>();
        for (ConfigView member : members) {
            if (member.running() instanceof Reading.Known(var conf)) {
                byVersion
                        .computeIfAbsent(conf.configVersion(), _ -> new ArrayList<>())
                        .add(member.node());
            }
        }
        if (byVersion.size() < 2) {
            return Optional.empty();
        }
        String groups = byVersion.entrySet().stream()
                .map(entry -> "%s with %d".formatted(String.join(", ", entry.getValue()), entry.getKey()))
                .collect(Collectors.joining("; "));
        return Optional.of("members are running different corosync configuration versions: " + groups);
    }

    private static Optional<String> betweenLocalFiles(List<ConfigView> members) {
        Map<String, List<String>> byText = new LinkedHashMap<>();
        for (ConfigView member : members) {
            Optional<String> text = member.local()
                    .orElse(Optional.empty())
                    .map(copy -> copy.text().strip());
            if (text.isPresent()) {
                byText.computeIfAbsent(text.get(), _ -> new ArrayList<>()).add(member.node());
            }
        }
        if (byText.size() < 2) {
            return Optional.empty();
        }
        String groups =
                byText.values().stream().map(nodes -> String.join(", ", nodes)).collect(Collectors.joining(" vs. "));
        return Optional.of("/etc/corosync/corosync.conf differs between members: " + groups);
    }

    private static Optional<String> withinMember(ConfigView member) {
        // The text of the local file is always known, so only parsing can have failed.
        if (member.local() instanceof Reading.Unknown(var why)) {
            return Optional.of(why);
        }
        Optional<CorosyncConf> running = member.running().toOptional();
        Optional<Copy> local = member.local().orThrow();
        if (local.isEmpty()) {
            return running.map(ConfigDifferences::withoutLocalFile);
        }
        return running.flatMap(conf -> betweenRunningAndLocal(conf, local.get().conf()))
                .or(() -> member.shared().toOptional().flatMap(shared -> betweenLocalAndShared(local.get(), shared)));
    }

    private static String withoutLocalFile(CorosyncConf running) {
        return "corosync is running configuration version %d, but /etc/corosync/corosync.conf does not exist: corosync would fail to restart"
                .formatted(running.configVersion());
    }

    private static Optional<String> betweenRunningAndLocal(CorosyncConf running, CorosyncConf local) {
        if (running.configVersion() != local.configVersion()) {
            return Optional.of(
                    "corosync is running configuration version %d, but /etc/corosync/corosync.conf is version %d: a restart would load a different configuration"
                            .formatted(running.configVersion(), local.configVersion()));
        }
        if (!running.equals(local)) {
            return Optional.of(
                    "/etc/corosync/corosync.conf differs from the running configuration, although both are version %d: it was edited without incrementing the version, or has settings that require a restart"
                            .formatted(local.configVersion()));
        }
        return Optional.empty();
    }

    private static Optional<String> betweenLocalAndShared(Copy local, Optional<Copy> shared) {
        if (shared.isEmpty()) {
            return Optional.of("/etc/pve/corosync.conf does not exist");
        }
        if (shared.get().sameAs(local)) {
            return Optional.empty();
        }
        long localVersion = local.conf().configVersion();
        long sharedVersion = shared.get().conf().configVersion();
        String effect = sharedVersion < localVersion
                ? "pmxcfs does not apply an older version"
                : "a restart would load a different configuration";
        return Optional.of(
                "/etc/corosync/corosync.conf (version %d) differs from /etc/pve/corosync.conf (version %d): %s"
                        .formatted(localVersion, sharedVersion, effect));
    }
}
