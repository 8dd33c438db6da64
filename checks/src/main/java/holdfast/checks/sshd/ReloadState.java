package holdfast.checks.sshd;

import holdfast.model.proxmox.UnitProperties;
import holdfast.remote.probe.Sections;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Determines whether the running daemon has loaded its files since they last changed. {@code sshd -T} reads the files,
 * but the daemon uses what it read at its start or last reload.
 */
final class ReloadState {

    /** On Debian, a reload starts with "sshd -t". If that fails, no signal is sent and nothing is loaded. */
    private static final Pattern RELOAD = Pattern.compile("path=\\S*/kill ;[^}]*start_time=\\[@(\\d+)");

    private static final Pattern FILE = Pattern.compile("(?m)^(\\d{1,12}) (/.*)$");

    private ReloadState() {}

    /**
     * Returns a message if the daemon may not have loaded its current files; empty if it has, or if systemd does not
     * manage it.
     */
    static Optional<String> staleReason(Sections sections) {
        Optional<Sections.Section> loaded = sections.section("loaded");
        if (loaded.isEmpty() || !loaded.get().ok()) {
            // A machine without systemd has nothing to report. If systemd did not respond, the state is unknown.
            return loaded.map(Sections.Section::text)
                            .filter(text -> text.contains("not been booted with systemd") || text.contains("not found"))
                            .isPresent()
                    ? Optional.empty()
                    : Optional.of("systemd did not report when sshd last loaded its configuration");
        }
        String unit = loaded.get().text();
        UnitProperties properties = UnitProperties.of(unit);
        String state = properties.get("ActiveState");
        String start = properties.get("ExecMainStartTimestampMonotonic");
        Optional<Double> uptime = sections.section("uptime")
                .flatMap(section -> number(section.text().split(" ")[0]));
        Optional<Double> now =
                sections.section("now").flatMap(section -> number(section.text().strip()));
        if (state.matches("inactive|failed|activating|deactivating")) {
            // A socket-activated sshd reads its files when it starts; an unmanaged one cannot be dated.
            return Optional.empty();
        }
        if (!state.matches("active|reloading|refreshing") || !start.matches("\\d+")) {
            return Optional.of("systemd did not report a recognized state and start time for ssh.service");
        }
        Optional<Sections.Section> changed = sections.section("changed")
                .filter(section -> section.ok()
                        && !section.text().isEmpty()
                        && section.text().lines().allMatch(FILE.asMatchPredicate()));
        if (uptime.isEmpty() || now.isEmpty() || changed.isEmpty()) {
            return Optional.of(
                    "the node did not report when the sshd configuration changed, or whether sshd has loaded it since");
        }
        // The monotonic start time is unaffected by clock steps. Convert it with the node's current uptime and wall
        // clock.
        double started = now.get() - (uptime.get() - Long.parseLong(start) / 1e6);
        // systemd discards the reload times at each daemon-reload, but the listener's PID file retains them.
        double read = Math.max(
                RELOAD.matcher(unit)
                        .results()
                        .mapToDouble(reload -> Double.parseDouble(reload.group(1)))
                        .reduce(started, Math::max),
                sections.section("read")
                        .flatMap(section -> number(section.text().strip()))
                        .orElse(started));
        Optional<MatchResult> newest = FILE.matcher(changed.get().text())
                .results()
                .max((one, other) -> Long.compare(Long.parseLong(one.group(1)), Long.parseLong(other.group(1))));
        // File times are in full seconds, so allow a tolerance of one second.
        return newest.filter(file -> Long.parseLong(file.group(1)) > read + 1)
                .map(file -> "%s was changed after sshd last loaded its configuration".formatted(file.group(2)));
    }

    private static Optional<Double> number(String text) {
        return text.matches("\\d{1,12}(\\.\\d{1,9})?") ? Optional.of(Double.parseDouble(text)) : Optional.empty();
    }
}
