package holdfast.checks.sshd;

import static holdfast.testkit.SectionOutput.section;

import holdfast.testkit.FakeSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds the output of the sshd probe. The default is a hardened standalone node. */
final class SshdNode {

    static final String SELF = "10.0.0.11";
    static final String PEER = "10.0.0.12";
    static final String CLIENT = "192.0.2.7";
    static final String OUTSIDE = "203.0.113.77";

    private final Map<String, String> defaults = new LinkedHashMap<>(Map.of(
            "maxauthtries", "6",
            "permitrootlogin", "no",
            "passwordauthentication", "no",
            "kbdinteractiveauthentication", "no",
            "usepam", "yes",
            "pubkeyauthentication", "yes",
            "authenticationmethods", "any"));
    private final Map<String, String> forLogins = new LinkedHashMap<>(Map.of(
            "pubkeyacceptedalgorithms", "ssh-ed25519,ecdsa-sha2-nistp256,rsa-sha2-512",
            "requiredrsasize", "1024",
            "maxsessions", "10",
            "forcecommand", "none",
            "chrootdirectory", "none",
            "revokedkeys", "none",
            "authorizedkeyscommand", "none",
            "authorizedprincipalscommand", "none",
            "principals", "root ops"));
    private final Map<String, Map<String, String>> special = new LinkedHashMap<>();
    private final List<String> addresses = new ArrayList<>(List.of("CLIENT/" + CLIENT));
    private final List<String> users = new ArrayList<>(List.of("root", "nobody"));
    private final List<String> obstacles = new ArrayList<>();
    private final List<String> written = new ArrayList<>();
    private final Map<String, String> accounts =
            new LinkedHashMap<>(Map.of("root", "root\t0\t/bin/bash\tset\t0\t0\t1\t\t\troot\t-1"));
    private final Map<String, String> sudo = new LinkedHashMap<>();
    private final List<String> admins = new ArrayList<>();
    private final Map<String, String> keys = new LinkedHashMap<>();
    private final Map<String, String> algorithms = new LinkedHashMap<>(Map.of(
            "kexalgorithms",
            "kexalgorithms curve25519-sha256",
            "hostkeyalgorithms",
            "hostkeyalgorithms ssh-ed25519,rsa-sha2-512",
            "ciphers",
            "ciphers aes256-gcm@openssh.com",
            "macs",
            "macs hmac-sha2-256-etm@openssh.com"));
    private String socket = "";
    private String timedOutUser = "";
    private String keygenError = "";
    private String pam = "";
    private int hostKeyBits = 3072;
    private boolean match;
    private String missingPeers = "";

    private String wrappers = "";
    private String unloaded = section("unloaded", "");

    /** Makes the node a cluster member with one peer. */
    SshdNode clustered() {
        addresses.add(0, "PEER/" + PEER);
        return this;
    }

    /** Adds the node's own cluster address. */
    SshdNode self() {
        addresses.add(0, "SELF/" + SELF);
        return this;
    }

    SshdNode socketActivated() {
        socket = "yes";
        return this;
    }

    /** The probe then lists the address only as that of the member. */
    SshdNode reachedFromAMember() {
        addresses.remove("CLIENT/" + CLIENT);
        return this;
    }

    SshdNode peersUnknown() {
        missingPeers = "/etc/pve/.members could not be read";
        return this;
    }

    SshdNode admin(String address) {
        addresses.add("ADMIN/" + address);
        admins.add(address);
        return this;
    }

    /** Sets an effective setting for all connections. */
    SshdNode setting(String keyword, String value) {
        defaults.put(keyword, value);
        return this;
    }

    SshdNode withoutSetting(String keyword) {
        defaults.remove(keyword);
        return this;
    }

    /** Adds an address that is listed in a Match block. */
    SshdNode matched(String address) {
        match = true;
        addresses.add("MATCH/" + address);
        return this;
    }

    /** Adds a user who is listed in a Match block. */
    SshdNode matchedUser(String user) {
        match = true;
        users.add(user);
        return this;
    }

    /** Sets an effective setting for one user and address, which implies a Match block. */
    SshdNode setting(String user, String address, String keyword, String value) {
        match = true;
        special.computeIfAbsent(user + " " + address, key -> new LinkedHashMap<>())
                .put(keyword, value);
        return this;
    }

    /** Adds a configuration line, in the order in which sshd reads it. */
    SshdNode line(String file, int number, String text) {
        written.add("%s\t%d\t%s".formatted(file, number, text));
        return this;
    }

    /** Adds a line that the probe reports for break-glass users only. */
    SshdNode obstacle(String file, int number, String keyword, String block) {
        obstacles.add("%s\t%d\t%s\t%s".formatted(file, number, keyword, block));
        return this;
    }

    SshdNode end(String file) {
        return line(file, 0, "end");
    }

    /** Marks the configuration as changed after sshd started. */
    SshdNode changedAfterStart() {
        unloaded = section("unloaded", "edited /etc/ssh/sshd_config");
        return this;
    }

    /** Adds a user with a shell, a locked password and passwordless sudo. */
    SshdNode user(String user) {
        return user(user, 1, "locked", "0\t0", "free");
    }

    /**
     * Adds a user.
     *
     * @param password a state such as {@code set}
     * @param expired the account and password expiry flags, separated by a tab
     * @param sudo a state such as {@code asked}
     */
    SshdNode user(String user, int shell, String password, String expired, String sudo) {
        accounts.put(
                user,
                "%1$s\t1000\t%2$s\t%3$s\t%4$s\t0\t\t\t%1$s sudo\t-1"
                        .formatted(user, shell == 1 ? "/bin/bash" : "", password, expired));
        this.sudo.put(user, sudo);
        return this;
    }

    /** Makes the lookup of this user time out. */
    SshdNode lookupTimesOut(String user) {
        timedOutUser = user;
        return this;
    }

    /** Adds an authorized keys file. */
    SshdNode keys(String user, String path, String state, String... lines) {
        keys.merge(
                user,
                "file\t%s\t%s\t%s\t@LOGINS@\n%s"
                        .formatted(
                                path, path.startsWith("/etc/pve/") ? "shared" : "own", state, String.join("\n", lines)),
                (one, more) -> one + "\n" + more);
        return this;
    }

    static String key(String type, int bits, String fingerprint, String marks, String comment) {
        return "key\t%d\t%s\t%s\t%s\t7\t%s"
                .formatted(bits, fingerprint, type, marks, comment.isEmpty() ? "-" : comment);
    }

    /** Sets a list of algorithms that the configuration allows. */
    SshdNode allows(String keyword, String names) {
        algorithms.put(keyword, keyword + " " + names);
        return this;
    }

    SshdNode authorizedKeysCommand(String program) {
        keys.merge("root", "command\t" + program, (one, more) -> one + "\n" + more);
        return this;
    }

    /** A setting that the probe reports for break-glass users only; an empty value removes it. */
    SshdNode forLogins(String keyword, String value) {
        forLogins.compute(keyword, (key, old) -> value.isEmpty() ? null : value);
        return this;
    }

    SshdNode keygenFails(String message) {
        keygenError = message;
        return this;
    }

    SshdNode pam(String line) {
        pam = line;
        return this;
    }

    SshdNode rsaHostKey(int bits) {
        hostKeyBits = bits;
        return this;
    }

    SshdNode datedInTheFuture() {
        unloaded = section("unloaded", "future /etc/ssh/sshd_config");
        return this;
    }

    SshdNode wrappers(String rules) {
        wrappers = section("wrappers", rules);
        return this;
    }

    SshdNode systemdFails() {
        unloaded = section("unloaded", "", 1);
        return this;
    }

    FakeSource source() {
        List<String> all = new ArrayList<>(addresses);
        all.add("OUTSIDE/" + OUTSIDE);
        all.add("OUTSIDE/2001:db8:ffff::77");
        StringBuilder text = new StringBuilder();
        text.append(section("socket", socket)).append(wrappers);
        text.append(section("options", "-D"));
        text.append(section("written", String.join("\n", written)));
        text.append(obstacles.isEmpty() ? "" : section("obstacles", String.join("\n", obstacles)));
        text.append(unloaded);
        text.append(section("missing-peers", missingPeers));
        text.append(section("addresses", String.join(" ", all)));
        text.append(section("match", match ? "yes" : ""));
        if (match) {
            users.forEach(user -> all.forEach(entry -> text.append(query(user, entry.replaceFirst(".*/", "")))));
        } else {
            text.append(query("root", all.get(0).replaceFirst(".*/", "")));
        }
        text.append(section("algorithms", String.join("\n", algorithms.values())));
        text.append(section("people", String.join(" ", accounts.keySet())));
        text.append(section("fingerprints", keygenError, keygenError.isEmpty() ? 0 : 1));
        text.append(keysAndLogins());
        text.append(section("finished", ""));
        return new FakeSource()
                .outputs("config.runs", section("runs", ""))
                .outputs("host.managed-accounts", section("created", "") + section("rules", ""))
                .outputs("accounts.key-options", section("keys", "") + section("gaps", "") + section("finished", ""))
                .outputs("sshd.effective", text.toString())
                .outputs("service.sshd", section("state", "loaded"))
                .outputs("sshd.refused-keys", section("logins", "") + section("finished", ""))
                .outputs("fact.sshd", text.toString())
                .outputs(
                        "accounts",
                        section("silent", timedOutUser)
                                + section("accounts", String.join("\n", accounts.values()))
                                + section("pam", pam)
                                + section("nologin", "")
                                + section("finished", ""))
                .outputs("accounts.sudo", sudoRules());
    }

    private String keysAndLogins() {
        StringBuilder text = new StringBuilder();
        List<String> logins = new ArrayList<>();
        for (String user : accounts.keySet()) {
            for (String address :
                    Stream.concat(Stream.of(CLIENT), admins.stream()).toList()) {
                logins.add(user + "/" + address);
                text.append(section(
                        "login %s %s %s".formatted(user, address, address.equals(CLIENT) ? "CLIENT" : "ADMIN"),
                        settings(user, address, forLogins)));
            }
        }
        Stream.concat(Stream.of("*", "="), accounts.keySet().stream())
                .forEach(user -> text.append(section(
                        "keys " + user, keys.getOrDefault(user, "").replace("@LOGINS@", String.join(" ", logins)))));
        return text
                + section(
                        "keys /",
                        "file\t/etc/ssh/ssh_host_rsa_key\town\tread\t-\t\n"
                                + key("RSA", hostKeyBits, "SHA256:host", "", ""));
    }

    private String sudoRules() {
        List<String> listed = new ArrayList<>(sudo.keySet());
        listed.removeIf(user -> "unknown".equals(sudo.get(user)));
        String rules = sudo.entrySet().stream()
                .filter(entry -> entry.getValue().matches("free|asked"))
                .map(entry -> "%s\troot\t%s\tshell\tALL"
                        .formatted(entry.getKey(), entry.getValue().equals("free") ? "-" : entry.getKey()))
                .collect(Collectors.joining("\n"));
        return section("answered", String.join(" ", listed)) + section("rules", rules) + section("finished", "");
    }

    private String query(String user, String address) {
        return section("ask %s %s".formatted(user, address), settings(user, address, Map.of()));
    }

    private String settings(String user, String address, Map<String, String> more) {
        Map<String, String> settings = new LinkedHashMap<>(defaults);
        settings.putAll(more);
        settings.putAll(special.getOrDefault(user + " " + address, Map.of()));
        return settings.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                // List settings repeat their keyword, with one value per line.
                .flatMap(entry ->
                        entry.getKey().startsWith("allow") || entry.getKey().startsWith("deny")
                                ? List.of(entry.getValue().split(" ")).stream().map(word -> entry.getKey() + " " + word)
                                : List.of(entry.getKey() + " " + entry.getValue()).stream())
                .collect(Collectors.joining("\n"));
    }
}
