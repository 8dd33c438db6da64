package holdfast.checks.sshd;

import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.model.proxmox.UnitProperties;
import holdfast.remote.probe.Sections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Determines whether the running daemon has loaded its files since they last changed. {@code sshd -T} reads the files,
 * but the daemon uses what it read at its start or last reload.
 */
final class ReloadState {

    /** On Debian, a reload starts with "sshd -t". If that fails, no signal is sent and nothing is loaded. */
    private static final Pattern RELOAD = Pattern.compile("path=\\S*/kill ;[^}]*start_time=\\[@(\\d+)");

    private static final Pattern FILE = Pattern.compile("(?m)^(\\d{1,12}) (/.*)$");

    /**
     * Why the daemon may differ from its files.
     *
     * @param future the files whose date is in the future, which no reload can catch up with
     * @param isEdit whether the cause is an ordinary edit, which the next reload loads
     */
    record Stale(String why, List<String> future, boolean isEdit) {

        Stale(String why, List<String> future) {
            this(why, future, false);
        }

        String command(String reload) {
            return future.isEmpty()
                    ? reload
                    : "touch %s && %s"
                            .formatted(future.stream().map(Shell::word).collect(Collectors.joining(" ")), reload);
        }
    }

    private ReloadState() {}

    /**
     * Returns the reason if the daemon may not have loaded its current files; empty if it has, or if systemd does not
     * manage it.
     */
    static Optional<Stale> stale(Sections sections) {
        Optional<Sections.Section> loaded = sections.section("loaded");
        if (loaded.isEmpty() || !loaded.get().ok()) {
            // A machine without systemd has nothing to report. If systemd did not respond, the state is unknown.
            return loaded.map(Sections.Section::text)
                            .filter(text -> text.contains("not been booted with systemd") || text.contains("not found"))
                            .isPresent()
                    ? Optional.empty()
                    : Optional.of(
                            new Stale("systemd did not report when sshd last loaded its configuration", List.of()));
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
            return Optional.of(
                    new Stale("systemd did not report a recognized state and start time for ssh.service", List.of()));
        }
        Optional<Sections.Section> changed = sections.section("changed")
                .filter(section -> section.ok()
                        && !section.text().isEmpty()
                        && section.text().lines().allMatch(FILE.asMatchPredicate()));
        if (uptime.isEmpty() || now.isEmpty() || changed.isEmpty()) {
            return Optional.of(new Stale(
                    "the node did not report when the sshd configuration changed, or whether sshd has loaded it since",
                    List.of()));
        }
        // The monotonic start time is unaffected by clock steps. Convert it with the node's current uptime and wall
        // clock.
        double started = now.get() - (uptime.get() - Long.parseLong(start) / 1e6);
        // systemd discards the reload times at each daemon-reload, but the listener's PID file retains them.
        List<Double> loads = Stream.concat(
                        RELOAD.matcher(unit).results().map(reload -> Double.valueOf(reload.group(1))),
                        sections
                                .section("read")
                                .flatMap(section -> number(section.text().strip()))
                                .stream())
                .toList();
        // A file's last line has its ctime. Any program can set the mtime, which therefore counts only in the past.
        Map<String, Long> times = new TreeMap<>();
        double present = now.get() + 1;
        FILE.matcher(changed.get().text())
                .results()
                .forEach(file -> times.merge(
                        file.group(2),
                        Long.parseLong(file.group(1)),
                        (mtime, ctime) -> mtime > present ? ctime : Math.max(mtime, ctime)));
        // Times in the future are from before the clock was set back, and can be compared only with each other. File
        // times are in full seconds, so allow a tolerance of one second.
        double latest = loads.stream().reduce(started, Math::max);
        List<String> future = times.entrySet().stream()
                .filter(file -> file.getValue() > Math.max(present, latest + 1))
                .map(Map.Entry::getKey)
                .toList();
        if (!future.isEmpty()) {
            return Optional.of(new Stale(
                    "the date of %s is in the future, so sshd may not have loaded it".formatted(Plural.list(future, 5)),
                    future));
        }
        double read = loads.stream().filter(time -> time <= present).reduce(started, Math::max);
        return times.entrySet().stream()
                .filter(file -> file.getValue() > read + 1 && file.getValue() <= present)
                // A new file has the same time as its directory.
                .max(Map.Entry.<String, Long>comparingByValue().thenComparing(Map.Entry.comparingByKey()))
                .map(file -> new Stale(
                        "%s was changed after sshd last loaded its configuration".formatted(file.getKey()),
                        List.of(),
                        true));
    }

    private static Optional<Double> number(String text) {
        return text.matches("\\d{1,12}(\\.\\d{1,9})?") ? Optional.of(Double.parseDouble(text)) : Optional.empty();
    }
}
