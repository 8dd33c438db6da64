package holdfast.model.fact.linux;

import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.model.fact.Condition;
import holdfast.model.fact.Deviation;
import holdfast.model.fact.Observation;
import holdfast.model.fact.ValueType;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Lockout;
import holdfast.remote.remedy.UndoScript;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Collects changes to the modes and owners of files, and builds one command for them and one to undo them. */
final class FilePermissions {

    private static final int MAX_FILES = 500;
    private static final int READ = 4;
    private static final int SETUID_OR_SETGID = 06000;

    /**
     * Arguments for each file: path, the mode bits to keep, the bits to set, owner and group. chown(1) and chmod(1)
     * would follow a link that a user has put into the path since the scan. 010000000 is O_PATH.
     */
    private static final String SCRIPT = "perl -e " + Shell.quote("""
            while (my ($path, $keep, $set, $user, $group) = splice @ARGV, 0, 5) {
                sysopen(my $handle, $path, 010000000) or ($! == 2 ? next : die "$path: $!\\n");
                my $file = "/proc/self/fd/" . fileno $handle;
                readlink($file) eq $path or die "$path has become a symbolic link\\n";
                $user = getpwnam($user) // die "no such user: $user\\n" if $user !~ /^-?\\d+$/;
                $group = getgrnam($group) // die "no such group: $group\\n" if $group !~ /^-?\\d+$/;
                chown($user, $group, $file) or die "$path: $!\\n" if $user >= 0 || $group >= 0;
                chmod((stat $handle)[2] & oct($keep) | oct($set), $file) or die "$path: $!\\n";
            }""") + " --";

    private static final String UNCHANGED = "-1";

    private final StringBuilder apply = new StringBuilder(SCRIPT);
    private final StringBuilder undo = new StringBuilder(SCRIPT);
    private final List<String> manual = new ArrayList<>();
    private final List<String> changed = new ArrayList<>();
    private final Map<String, List<String>> losses = new TreeMap<>();
    private final List<String> madePrivate = new ArrayList<>();
    private boolean restores;
    private String ending = Lockout.NO_EFFECT;

    /** Adds what a deviation needs, or returns why that is not possible. */
    Optional<String> add(String path, Deviation deviation) {
        Optional<String> owner = deviation.wanted("owner").or(() -> deviation.wanted("uid"));
        Optional<String> group =
                deviation.wanted("group").or(() -> deviation.wanted("gid")).or(() -> readingGroup(deviation));
        // A new file is created with its mode.
        Optional<String> mode = deviation.found().flatMap(file -> deviation.wanted("mode"));
        if (owner.isEmpty() && group.isEmpty() && mode.isEmpty()) {
            return Optional.empty();
        }
        if ((path + "/").matches("/(etc/pve|proc|sys)/.*")) {
            return Optional.of("the file system sets the owner and mode of " + path);
        }
        if (!path.equals(Clean.line(path)) || path.indexOf('\uFFFD') >= 0) {
            return Optional.of("the name of %s is not printable UTF-8 text".formatted(path));
        }
        if (changed.size() >= MAX_FILES) {
            return Optional.of("more than %d files would be changed".formatted(MAX_FILES));
        }
        int before = deviation
                .found()
                .map(file -> Integer.parseInt(value(file, "mode"), 8))
                .orElse(0);
        int after = mode.map(wanted -> Integer.parseInt(wanted, 8)).orElse(before);
        if ((owner.isPresent() || group.isPresent())
                && (before & after & SETUID_OR_SETGID) != 0
                && !value(deviation.found().orElseThrow(), "type").equals("directory")) {
            return Optional.of("a new owner or group would clear the setuid or setgid bit of " + path);
        }
        // Only the bits that differ are changed, so that the fixes of several checks add up.
        append(apply, path, ~(before & ~after), after & ~before, owner, group);
        deviation.found().ifPresent(file -> {
            restores = true;
            if ((before & ~after & READ) != 0) {
                madePrivate.add(path);
            }
            addLosses(path, file, before, after, owner.isPresent(), group.isPresent());
            append(undo, path, 0, before, owner.map(any -> value(file, "uid")), group.map(any -> value(file, "gid")));
        });
        ending = Lockout.byFile(path) ? "" : ending;
        owner.ifPresent(name -> manual.add("chown %s %s".formatted(Shell.word(name), Shell.word(path))));
        group.ifPresent(name -> manual.add("chgrp %s %s".formatted(Shell.word(name), Shell.word(path))));
        mode.ifPresent(bits -> manual.add("chmod %s %s".formatted(bits, Shell.word(path))));
        changed.add(Stream.of(owner.map("owner "::concat), group.map("group "::concat), mode.map("mode "::concat))
                .flatMap(Optional::stream)
                .collect(Collectors.joining(" and ", "", " on " + path)));
        return Optional.empty();
    }

    /**
     * A setgid program such as crontab reads a file of the group root only as long as every user can. If the fix ends
     * that, and the check also accepts another group, the file gets that group.
     */
    private static Optional<String> readingGroup(Deviation deviation) {
        boolean becomesPrivate = deviation
                .found()
                .filter(file ->
                        value(file, "gid").equals("0") && (Integer.parseInt(value(file, "mode"), 8) & READ) != 0)
                .flatMap(file -> deviation.wanted("mode"))
                .filter(mode -> (Integer.parseInt(mode, 8) & READ) == 0)
                .isPresent();
        List<Condition> onGroup = deviation.conditions().stream()
                .filter(condition -> condition.attribute().name().equals("group"))
                .toList();
        return becomesPrivate
                ? Condition.target(onGroup, Optional.empty()).filter(name -> !name.equals("root"))
                : Optional.empty();
    }

    /** Names the owner and group, other than root, that will have fewer permissions. */
    private void addLosses(String path, Observation file, int before, int after, boolean newOwner, boolean newGroup) {
        List<String> users = new ArrayList<>();
        if (!value(file, "uid").equals("0") && (before >> 6 & 7 & ~(newOwner ? after : after >> 6)) != 0) {
            users.add("the user " + value(file, "owner"));
        }
        if (!value(file, "gid").equals("0") && (before >> 3 & 7 & ~(newGroup ? after : after >> 3)) != 0) {
            users.add("the group " + value(file, "group"));
        }
        users.forEach(
                user -> losses.computeIfAbsent(user, any -> new ArrayList<>()).add(path));
    }

    List<Change> changes() {
        List<Change> changes = new ArrayList<>();
        losses.forEach((user, paths) ->
                changes.add(Change.Precondition.ends("permissions on " + Plural.list(paths, 3), List.of(user))));
        if (!madePrivate.isEmpty()) {
            String paths = madePrivate.stream()
                    .map(path -> path.replaceAll("[\\p{Punct} ]", "\\\\$0"))
                    .collect(Collectors.joining("|"));
            changes.add(Change.Precondition.unused(
                    "unprivileged_jobs " + Shell.quote("(?:%s)(?![\\w.-])".formatted(paths)),
                    "cron jobs that do not run as root use " + Plural.list(madePrivate, 3),
                    "run those jobs as root or change them, or waive the check for this node"));
        }
        change().ifPresent(changes::add);
        return changes;
    }

    private Optional<Change> change() {
        return changed.isEmpty()
                ? Optional.empty()
                : Optional.of(new Change.Run(
                        apply + ending,
                        "set " + Plural.list(changed, 5),
                        restores
                                ? new UndoScript(
                                                "restore the permissions from before setting "
                                                        + Plural.list(changed, 5),
                                                undo + ending)
                                        .text()
                                : "",
                        List.of(),
                        Duration.ofSeconds(10),
                        String.join(" && ", manual)));
    }

    private static void append(
            StringBuilder command, String path, int keep, int set, Optional<String> owner, Optional<String> group) {
        Stream.of(path, ValueType.mode(keep), ValueType.mode(set), owner.orElse(UNCHANGED), group.orElse(UNCHANGED))
                .forEach(word -> command.append(' ').append(Shell.word(word)));
    }

    private static String value(Observation file, String attribute) {
        if (file.value(attribute) instanceof Reading.Known<String>(var value)) {
            return value;
        }
        throw new IllegalArgumentException("the %s of %s is unknown".formatted(attribute, file.name()));
    }
}
