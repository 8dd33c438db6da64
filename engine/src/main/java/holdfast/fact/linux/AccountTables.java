package holdfast.fact.linux;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import holdfast.fact.Observation;
import holdfast.fact.Rows;
import holdfast.fact.ValueType;
import holdfast.probe.Reading;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** The output of {@code accounts.pl} as observations. */
public record AccountTables(List<Observation> users, List<Observation> groups) {

    private static final Pattern NO_LOGIN = Pattern.compile("/(usr/)?s?bin/(nologin|false|true|sync|shutdown|halt)");
    private static final long NOBODY = 65_534;

    public AccountTables {
        users = List.copyOf(users);
        groups = List.copyOf(groups);
    }

    /** A user or group. {@code rest} holds the fields that only one of them has. */
    private record Entry(String line, String name, long id, List<String> password, List<String> rest) {
        static List<Entry> all(List<List<String>> rows, String kind) {
            return rows.stream()
                    .filter(row -> row.getFirst().equals(kind))
                    .map(row -> new Entry(
                            row.get(1),
                            row.get(2),
                            Long.parseLong(row.get(3)),
                            row.subList(4, 7),
                            row.subList(7, row.size())))
                    .toList();
        }

        long primaryGroup() {
            return Long.parseLong(rest.getFirst());
        }
    }

    static Reading<AccountTables> parse(Rows output) {
        Map<String, List<String>> homes = new HashMap<>();
        if (output.of("homes") instanceof Reading.Known<List<List<String>>>(var rows)) {
            rows.forEach(row -> homes.put(row.getFirst(), row));
        }
        return output.of("tables").then(rows -> Reading.known(of(rows, homes)));
    }

    private static AccountTables of(List<List<String>> rows, Map<String, List<String>> homes) {
        List<Long> limits = rows.getFirst().stream().skip(1).map(Long::valueOf).toList();
        List<Entry> users = Entry.all(rows, "user");
        List<Entry> groups = Entry.all(rows, "group");
        if (users.isEmpty() || users.size() + groups.size() + 1 != rows.size()) {
            throw new IllegalArgumentException("the list of accounts is empty or has an unrecognized row");
        }
        Map<Long, List<Entry>> byPrimaryGroup = users.stream().collect(groupingBy(Entry::primaryGroup));
        Map<String, Set<String>> groupsOfUser = new HashMap<>();
        List<Map<String, String>> groupValues = common(groups, limits.get(1));
        List<Observation> foundGroups = new ArrayList<>();
        for (int i = 0; i < groups.size(); i++) {
            Entry group = groups.get(i);
            Set<String> members = new TreeSet<>(ValueType.words(group.rest().getFirst()));
            byPrimaryGroup.getOrDefault(group.id(), List.of()).forEach(user -> members.add(user.name()));
            members.forEach(user ->
                    groupsOfUser.computeIfAbsent(user, name -> new TreeSet<>()).add(group.name()));
            Map<String, String> values = groupValues.get(i);
            values.put("gid", Long.toString(group.id()));
            values.put("members", String.join(" ", members));
            values.put("member_count", Integer.toString(members.size()));
            foundGroups.add(Observation.of("group " + group.name(), values).from("/etc/group:" + group.line()));
        }
        Set<Long> groupIds = Set.copyOf(groups.stream().map(Entry::id).toList());
        List<Map<String, String>> userValues = common(users, limits.get(0));
        List<Observation> foundUsers = new ArrayList<>();
        for (int i = 0; i < users.size(); i++) {
            Entry user = users.get(i);
            Map<String, String> values = userValues.get(i);
            values.put("groups", String.join(" ", groupsOfUser.getOrDefault(user.name(), Set.of())));
            values.put("primary_group_exists", Boolean.toString(groupIds.contains(user.primaryGroup())));
            addLogin(values, user);
            addAging(values, user.rest().subList(3, 9), limits.get(2));
            addHome(values, user, homes.getOrDefault(user.line(), List.of()));
            foundUsers.add(Observation.of("user " + user.name(), values).from("/etc/passwd:" + user.line()));
        }
        return new AccountTables(foundUsers, foundGroups);
    }

    private static List<Map<String, String>> common(List<Entry> entries, long firstId) {
        Map<String, Long> names = entries.stream().collect(groupingBy(Entry::name, counting()));
        Map<Long, Long> ids = entries.stream().collect(groupingBy(Entry::id, counting()));
        List<Map<String, String>> all = new ArrayList<>();
        for (Entry entry : entries) {
            Map<String, String> values = new HashMap<>();
            values.put("name", entry.name());
            values.put("system", Boolean.toString(entry.id() < firstId || entry.id() == NOBODY));
            values.put("shadowed", entry.password().get(0));
            values.put("password", entry.password().get(1));
            values.put("password_algorithm", entry.password().get(2));
            values.put("duplicate_name", Boolean.toString(names.getOrDefault(entry.name(), 0L) > 1));
            values.put("duplicate_id", Boolean.toString(ids.getOrDefault(entry.id(), 0L) > 1));
            all.add(values);
        }
        return all;
    }

    private static void addLogin(Map<String, String> values, Entry user) {
        String shell = user.rest().get(2).isEmpty() ? "/bin/sh" : user.rest().get(2);
        values.put("uid", Long.toString(user.id()));
        values.put("gid", Long.toString(user.primaryGroup()));
        values.put("home", user.rest().get(1));
        values.put("shell", shell);
        values.put("login_shell", Boolean.toString(!NO_LOGIN.matcher(shell).matches()));
    }

    /** An empty field and a negative number both turn a limit off (shadow(5)). */
    private static void addAging(Map<String, String> values, List<String> fields, long today) {
        List<Long> days = fields.stream()
                .map(field -> field.isEmpty() ? -1 : Long.parseLong(field))
                .toList();
        long changed = Math.max(0, days.get(0));
        values.put("password_age", Long.toString(Math.max(0, today - changed) * 86_400));
        values.put("password_changed_in_future", Boolean.toString(changed > today));
        values.put("password_min_days", Long.toString(Math.max(0, days.get(1))));
        values.put("password_max_days", limit(days.get(2)));
        values.put("password_warn_days", Long.toString(Math.max(0, days.get(3))));
        values.put("password_inactive_days", limit(days.get(4)));
        values.put("expired", Boolean.toString(days.get(5) >= 0 && days.get(5) <= today));
    }

    private static String limit(long days) {
        return days < 0 ? ValueType.UNLIMITED : Long.toString(days);
    }

    /** Without a row, the directory could not be read, and its attributes are unknown. */
    private static void addHome(Map<String, String> values, Entry user, List<String> row) {
        boolean exists = row.size() == 3;
        if (!row.isEmpty()) {
            values.put("home_exists", Boolean.toString(exists));
            values.put("home_owned", Boolean.toString(exists && Long.parseLong(row.get(1)) == user.id()));
            values.put("home_mode", ValueType.mode(exists ? Integer.parseInt(row.get(2)) : 0));
        }
    }
}
