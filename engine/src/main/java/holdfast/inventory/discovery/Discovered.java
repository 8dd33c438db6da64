package holdfast.inventory.discovery;

import holdfast.base.problem.ExitCode;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.remote.node.HostKey;
import holdfast.remote.node.HostKeyScanner;
import holdfast.remote.node.JumpRoute;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A discovered cluster: the member list from one member, and the host keys that each member presented.
 *
 * @param roster the member list
 * @param address the address of the member that was queried, such as {@code 192.0.2.1:22}
 * @param user the login user on that member
 * @param members in roster order
 * @param privateKey the key file of that login, if the SSH configuration names it only for the alias that the user gave
 */
public record Discovered(
        Roster roster, String address, String user, List<Member> members, Optional<String> privateKey) {

    public Discovered(Roster roster, String address, String user, List<Member> members) {
        this(roster, address, user, members, Optional.empty());
    }

    public Discovered {
        members = List.copyOf(members);
    }

    /**
     * A member after host key verification.
     *
     * @param entry the cluster's information about it
     * @param host the name or address to pass to ssh
     * @param endpoint the resolved endpoint; empty if its address is unknown
     * @param check the result of the verification
     * @param route the jump hosts that the inventory is to name for it
     */
    public record Member(
            Roster.Entry entry,
            String host,
            Optional<HostKeyScanner.Endpoint> endpoint,
            KeyCheck check,
            Optional<JumpRoute> route) {

        /** Creates a member that is reached as the user's SSH configuration says. */
        public Member(Roster.Entry entry, String host, Optional<HostKeyScanner.Endpoint> endpoint, KeyCheck check) {
            this(entry, host, endpoint, check, Optional.empty());
        }

        /** The name of the node. */
        public String name() {
            return entry.name();
        }

        /** Whether it did not respond, and the cluster reports it offline. */
        public boolean isOffline() {
            return check.state() == KeyCheck.State.UNANSWERED && entry.isOffline();
        }

        /**
         * The trusted keys as lines of {@code known_hosts}. An offline member gets the keys that the cluster has stored,
         * and must present one of them at its first login.
         */
        public List<String> keyLines() {
            return check.state() == KeyCheck.State.VERIFIED || (isOffline() && endpoint.isPresent())
                    ? check.keys().stream().map(this::line).toList()
                    : List.of();
        }

        /** Returns the variables of its inventory entry that say where it is, with their values as YAML scalars. */
        public Map<String, String> addresses() {
            Map<String, String> variables = new LinkedHashMap<>();
            variables.put("ansible_host", scalar(host));
            for (int ring = 0; ring < entry.rings().size(); ring++) {
                if (!entry.rings().get(ring).isEmpty()) {
                    variables.put(
                            "ring%d_addr".formatted(ring), scalar(entry.rings().get(ring)));
                }
            }
            return variables;
        }

        private String line(HostKey key) {
            return "%s %s %s %s"
                    .formatted(
                            endpoint.map(HostKeyScanner.Endpoint::knownAs).orElse(name()),
                            key.type(),
                            key.base64(),
                            name());
        }
    }

    /**
     * Returns the exit code: 3 if anything could not be determined, 1 for a key mismatch, 0 if all keys were verified.
     */
    public int exitCode() {
        boolean unknown = !roster.warnings().isEmpty()
                || members.stream()
                        .anyMatch(member -> member.check().state() == KeyCheck.State.UNVERIFIED
                                || member.check().state() == KeyCheck.State.UNANSWERED);
        boolean wrong = members.stream().anyMatch(member -> member.check().state() == KeyCheck.State.MISMATCH);
        return unknown ? ExitCode.INCOMPLETE : wrong ? ExitCode.NEGATIVE : ExitCode.OK;
    }

    /** Whether nothing is undetermined except the keys of offline members. */
    public boolean lacksOnlyOfflineMembers() {
        List<Member> others =
                members.stream().filter(member -> !member.isOffline()).toList();
        return new Discovered(roster, address, user, others).exitCode() != ExitCode.INCOMPLETE;
    }

    /** How many members are in a state. */
    public long count(KeyCheck.State state) {
        return members.stream()
                .filter(member -> member.check().state() == state)
                .count();
    }

    /** The route of the members that are behind a jump host. */
    public Optional<JumpRoute> route() {
        return members.stream().flatMap(member -> member.route().stream()).findFirst();
    }

    /** The verified keys of the members and their jump hosts, as lines of {@code known_hosts}. */
    public List<String> keyLines() {
        Stream<String> ofMembers = members.stream().flatMap(member -> member.keyLines().stream());
        Stream<String> ofJumpHosts = route().stream().flatMap(route -> route.keyLines().stream());
        return Stream.concat(ofMembers, ofJumpHosts).distinct().toList();
    }

    /** Returns a complete {@code known_hosts} file: the verified keys, with comments on what was omitted and why. */
    public String knownHosts(Instant now, String version) {
        StringBuilder text = new StringBuilder();
        text.append("# Host keys of %s, written by holdfast %s on %s.\n".formatted(title(), version, time(now)));
        text.append("# Each key was presented by the node and verified against a trusted copy.\n");
        for (Member member : members) {
            switch (member.check().state()) {
                case VERIFIED ->
                    member.check()
                            .keys()
                            .forEach(key -> text.append(member.line(key)).append('\n'));
                case UNANSWERED -> {
                    if (!member.keyLines().isEmpty()) {
                        text.append("# %s was offline. Its key as stored in the cluster:\n".formatted(member.name()));
                        member.keyLines().forEach(line -> text.append(line).append('\n'));
                        continue;
                    }
                    text.append("# %s did not respond. Its key as stored in the cluster could not be verified:\n"
                            .formatted(member.name()));
                    member.check()
                            .keys()
                            .forEach(key ->
                                    text.append("# ").append(member.line(key)).append('\n'));
                }
                case MISMATCH ->
                    text.append("# %s presented an unexpected host key: all of its keys are omitted.\n"
                            .formatted(member.name()));
                case UNVERIFIED ->
                    text.append("# %s presented host keys that could not be verified: all are omitted.\n"
                            .formatted(member.name()));
            }
        }
        route().ifPresent(route ->
                route.keyLines().forEach(line -> text.append(line).append(" jump-host\n")));
        return text.toString();
    }

    private String title() {
        return roster.cluster()
                .map(name ->
                        "the cluster " + (name.isEmpty() ? "of " + roster.self() : Clean.line(name, TextSize.NAME)))
                .orElse("the node " + roster.self());
    }

    private static String time(Instant now) {
        return now.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    // ------------------------------------------------------------------ the inventory

    /** Values that need no quotes in YAML 1.1, except for the words below. */
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z][A-Za-z0-9_.-]*|(\\d{1,3}\\.){3}\\d{1,3}");

    private static final Set<String> NO_TEXT = Set.of("y", "n", "yes", "no", "true", "false", "on", "off", "null");

    /**
     * Returns the inventory in Ansible's YAML format.
     *
     * @param become whether to become root with sudo
     * @param keysIn the file with the verified keys; empty if they are not saved
     */
    public String inventory(Instant now, String version, boolean become, Optional<String> keysIn) {
        return header(now, version, keysIn, " as " + Clean.line(user, TextSize.NAME))
                + document(body(name -> name, Optional.of(user), Optional.empty(), become));
    }

    /**
     * Returns an inventory for several users, which names no user but root. Root is set on each host, because a fix
     * replaces that login host by host.
     */
    public String sharedInventory(Instant now, String version, boolean become, String keysIn) {
        return header(now, version, Optional.of(keysIn), "")
                + document(body(name -> name, Optional.empty(), root(), become));
    }

    /**
     * What a cluster or standalone node adds to a shared inventory.
     *
     * @param name its group, or the host's name
     * @param path the keys that the YAML belongs below
     */
    public record Addition(String name, List<String> path, String yaml) {}

    /**
     * Returns the entry for an existing shared inventory. Names that are taken get a number, because many nodes are named pve.
     *
     * @param login the user of these hosts, if the project's setting names another one
     */
    public Addition addition(
            Instant now, String version, boolean become, String keysIn, Set<String> taken, Optional<String> login) {
        List<String> names = Stream.concat(
                        roster.cluster().map(cluster -> group()).stream(),
                        members.stream().map(Member::name))
                .toList();
        Map<String, String> free = new LinkedHashMap<>();
        for (String wanted : names) {
            String separator = roster.cluster().isPresent() && free.isEmpty() ? "_" : "-";
            String name = wanted;
            for (int number = 2; taken.contains(name) || free.containsValue(name); number++) {
                name = wanted + separator + number;
            }
            free.put(wanted, name);
        }
        UnaryOperator<String> renamed = name -> free.getOrDefault(name, name);
        return new Addition(
                renamed.apply(names.getFirst()),
                List.of("all", section()),
                header(now, version, Optional.of(keysIn), "")
                        + body(renamed, Optional.empty(), login.or(this::root), become));
    }

    private Optional<String> root() {
        return Optional.of(user).filter("root"::equals);
    }

    private String section() {
        return roster.cluster().isEmpty() ? "hosts" : "children";
    }

    private String document(String body) {
        return "all:\n  " + section() + ":\n" + body.indent(4);
    }

    private String header(Instant now, String version, Optional<String> keysIn, String login) {
        StringBuilder text = new StringBuilder();
        comment(
                text,
                "",
                "%s, as reported by %s: %s."
                        .formatted(capital(title()), roster.self(), Plural.count(members.size(), "member")));
        comment(
                text,
                "",
                "Written by holdfast %s on %s, read from %s%s."
                        .formatted(version, time(now), Clean.line(address, TextSize.NAME), login));
        roster.authority().ifPresent(id -> comment(text, "", "SHA-256 fingerprint of the CA certificate: " + id));
        comment(
                text,
                "",
                "Host keys: %d of %d verified%s."
                        .formatted(
                                count(KeyCheck.State.VERIFIED),
                                members.size(),
                                keysIn.map(file -> ", saved in " + Clean.line(file, TextSize.VALUE))
                                        .orElse(", not saved")));
        roster.warnings().forEach(warning -> comment(text, "", "Warning: " + warning));
        return text.toString();
    }

    private String body(
            UnaryOperator<String> renamed, Optional<String> groupUser, Optional<String> hostUser, boolean become) {
        StringBuilder text = new StringBuilder();
        if (roster.cluster().isEmpty()) {
            // Variables of the "all" group would also apply to other files of the same inventory.
            members.forEach(member ->
                    host(text, member, renamed.apply(member.name()), 22, hostUser.or(() -> groupUser), become));
            return text.toString();
        }
        int port = commonPort();
        String variables = groupUser
                        .map(name -> "    ansible_user: %s\n".formatted(scalar(name)))
                        .orElse("")
                + (port == 22 ? "" : "    ansible_port: %d\n".formatted(port))
                + (become ? "    ansible_become: true\n" : "")
                + commonRoute().map(route -> "    " + variable(route)).orElse("");
        text.append(scalar(renamed.apply(group()))).append(":\n");
        text.append(variables.isEmpty() ? "" : "  vars:\n" + variables).append("  hosts:\n");
        members.forEach(member -> host(text, member, renamed.apply(member.name()), port, hostUser, false));
        return text.toString();
    }

    /** Returns the route that is set once in the group's variables, so that it also applies to later members. */
    private Optional<JumpRoute> commonRoute() {
        boolean isCommon = roster.cluster().isPresent()
                && members.stream().allMatch(member -> member.route().isPresent());
        return route().filter(_ -> isCommon);
    }

    private static String variable(JumpRoute route) {
        return "ansible_ssh_common_args: %s\n".formatted(scalar(route.sshArguments()));
    }

    /** Returns the port of most members, which is set once in the group's variables. */
    private int commonPort() {
        Map<Integer, Long> counts = members.stream()
                .flatMap(member -> member.endpoint().stream())
                .collect(Collectors.groupingBy(
                        HostKeyScanner.Endpoint::port, LinkedHashMap::new, Collectors.counting()));
        return counts.entrySet().stream()
                .filter(entry -> 2 * entry.getValue() > members.size())
                .findFirst()
                .map(Map.Entry::getKey)
                .orElse(22);
    }

    /**
     * Appends one host.
     *
     * @param common the port already set in the group's variables
     */
    private void host(
            StringBuilder text, Member member, String name, int common, Optional<String> login, boolean become) {
        String indent = roster.cluster().isEmpty() ? "" : "    ";
        KeyCheck check = member.check();
        String keys = check.keys().stream().map(HostKey::toString).collect(Collectors.joining(", "));
        comment(
                text,
                indent,
                switch (check.state()) {
                    case VERIFIED -> "verified: " + keys;
                    case MISMATCH -> "HOST KEY MISMATCH, do not log in until you know the cause:";
                    case UNVERIFIED -> "host key not verified:";
                    case UNANSWERED ->
                        keys.isEmpty()
                                ? "did not respond:"
                                : "did not respond; unverified key stored in the cluster: " + keys;
                });
        check.remarks().forEach(remark -> comment(text, indent, "  " + remark));
        text.append(indent).append(scalar(name)).append(":\n");
        String deeper = indent + "  ";
        text.append(deeper)
                .append("ansible_host: ")
                .append(scalar(member.host()))
                .append('\n');
        int port = member.endpoint().map(HostKeyScanner.Endpoint::port).orElse(common);
        if (port != common) {
            text.append(deeper).append("ansible_port: ").append(port).append('\n');
        }
        if (login.isPresent()) {
            text.append(deeper)
                    .append("ansible_user: ")
                    .append(scalar(login.get()))
                    .append('\n');
        }
        if (become) {
            text.append(deeper).append("ansible_become: true\n");
        }
        if (commonRoute().isEmpty()) {
            member.route().ifPresent(route -> text.append(deeper).append(variable(route)));
        }
        for (int ring = 0; ring < member.entry().rings().size(); ring++) {
            String address = member.entry().rings().get(ring);
            if (!address.isEmpty()) {
                text.append(deeper)
                        .append("ring%d_addr: ".formatted(ring))
                        .append(scalar(address))
                        .append('\n');
            }
        }
    }

    /**
     * Returns a group name that Ansible accepts without a warning: letters, digits and underscores, not starting with a
     * digit, and neither a host's name nor a reserved one.
     */
    String group() {
        String name = roster.cluster().orElse("").replaceAll("[^A-Za-z0-9_]", "_");
        name = name.substring(0, Math.min(60, name.length()));
        if (name.isEmpty()) {
            name = "cluster";
        }
        if (!name.matches("[A-Za-z_].*") || Set.of("all", "ungrouped").contains(name.toLowerCase(Locale.ROOT))) {
            name = "cluster_" + name;
        }
        String free = name;
        return members.stream().anyMatch(member -> member.name().equals(free)) ? name + "_cluster" : name;
    }

    private static void comment(StringBuilder text, String indent, String line) {
        text.append(indent)
                .append("# ")
                .append(Clean.line(line, TextSize.MESSAGE))
                .append('\n');
    }

    /** Quotes a value if needed so that every YAML parser reads it as a string. */
    public static String scalar(String value) {
        return PLAIN.matcher(value).matches() && !NO_TEXT.contains(value.toLowerCase(Locale.ROOT))
                ? value
                : "'" + value.replace("'", "''") + "'";
    }

    private static String capital(String text) {
        return Character.toUpperCase(text.charAt(0)) + text.substring(1);
    }
}
