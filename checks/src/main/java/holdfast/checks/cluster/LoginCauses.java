package holdfast.checks.cluster;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.model.proxmox.MemberLogins;
import holdfast.model.proxmox.MemberSshSettings;
import holdfast.model.proxmox.MemberSshSettings.Effective;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.SshdService;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the settings of the target's sshd and of the source's ssh that explain a failed login or console between members. */
final class LoginCauses {

    /** A setting with its member and file, and the step that overrides it. */
    record Cause(String description, Advice repair) {}

    private static final Pattern NO_CONNECTION =
            Pattern.compile("connect to host (?<host>[0-9a-fA-F.:]+) port (?<port>\\d{1,5}): ");

    /** Root's keys and the published host keys of the members are RSA keys. */
    private static final String RSA = "rsa-sha2-512,rsa-sha2-256";

    /** The keyword for each kind of algorithm that ssh names if the two sides have none in common. */
    private static final Map<String, String> NEGOTIATED = Map.of(
            "no matching host key type", "HostKeyAlgorithms",
            "no matching key exchange method", "KexAlgorithms",
            "no matching cipher", "Ciphers",
            "no matching MAC", "MACs");

    private final Map<String, MemberSshSettings> members = new HashMap<>();
    private final Set<String> addresses = new TreeSet<>();

    void add(MemberLogins member) {
        members.put(member.name(), member.settings());
        member.settings().addresses().forEach(address -> addresses.add(address.shortest()));
    }

    /** Returns the causes that fit the error of ssh. */
    List<Cause> ofLogin(String from, String to, String error) {
        List<Cause> causes = new ArrayList<>();
        Optional<Effective> server = server(from, to);
        Optional<Effective> client = client(from, to);
        Matcher connection = NO_CONNECTION.matcher(error);
        if (connection.find()) {
            ofConnection(from, to, connection.group("host"), connection.group("port"))
                    .ifPresent(causes::add);
        } else if (error.contains("Permission denied")) {
            server.ifPresent(sshd -> causes.addAll(rejectedKey(to, sshd)));
            client.ifPresent(ssh -> causes.addAll(unofferedKey(from, ssh)));
        } else if (error.contains("Host key verification failed")) {
            server.flatMap(sshd -> unofferedHostKey(to, sshd)).ifPresent(causes::add);
        }
        NEGOTIATED.forEach((message, keyword) -> {
            if (error.contains(message)) {
                server.flatMap(sshd -> restricted("sshd", to, sshd, keyword)).ifPresent(causes::add);
                client.flatMap(ssh -> restricted("ssh", from, ssh, keyword)).ifPresent(causes::add);
            }
        });
        return causes;
    }

    /** Another port in the client's settings is the cause, unless sshd is known not to listen on port 22 either. */
    private Optional<Cause> ofConnection(String from, String to, String host, String port) {
        Optional<Effective> server = server(from, to);
        Optional<Effective> client = client(from, to);
        boolean mayListenOnDefault =
                server.map(sshd -> listens(sshd, host, "22")).orElse(true);
        if (client.isPresent() && !port.equals("22") && mayListenOnDefault) {
            return Optional.of(inClient(from, client.get(), "Port", "22"));
        }
        return server.flatMap(sshd -> notListening(to, sshd, host, port));
    }

    /** Returns why the variable with a console's password does not reach the target. */
    List<Cause> ofLostTicket(String from, String to) {
        List<Cause> causes = new ArrayList<>();
        server(from, to)
                .filter(sshd -> !passesTicket(sshd.words("AcceptEnv")))
                .ifPresent(sshd -> causes.add(inServer(to, sshd, "AcceptEnv", "LANG LC_*")));
        client(from, to)
                .filter(ssh -> !passesTicket(ssh.words("SendEnv")))
                .ifPresent(ssh -> causes.add(inClient(from, ssh, "SendEnv", MemberLogins.TICKET_VARIABLE)));
        return causes;
    }

    /** Returns the setting with which the target refuses a terminal to the source, if it has one. */
    Optional<Cause> ofRefusedTerminal(String from, String to) {
        return server(from, to)
                .filter(sshd -> sshd.words("PermitTTY").contains("no"))
                .map(sshd -> inServer(to, sshd, "PermitTTY", "yes"));
    }

    /** Whether the target has lists of users or groups, which the check of root's login evaluates. */
    boolean limitsUsers(String from, String to) {
        return server(from, to).stream()
                .flatMap(sshd -> sshd.values().keySet().stream())
                .anyMatch(keyword -> keyword.matches("(allow|deny)(users|groups)"));
    }

    private Optional<Effective> server(String from, String to) {
        return Optional.ofNullable(members.get(to))
                .map(settings -> settings.server().get(from));
    }

    private Optional<Effective> client(String from, String to) {
        return Optional.ofNullable(members.get(from))
                .map(settings -> settings.client().get(to));
    }

    private static boolean passesTicket(List<String> patterns) {
        return patterns.stream()
                .filter(pattern -> pattern.matches("[\\w*?]{1,40}"))
                .anyMatch(pattern -> MemberLogins.TICKET_VARIABLE.matches(
                        pattern.replaceAll("\\*+", ".*").replace('?', '.')));
    }

    private static boolean listens(Effective sshd, String host, String port) {
        String wildcard = host.contains(":") ? "[::]" : "0.0.0.0";
        List<String> sockets = sshd.words("ListenAddress");
        return sockets.contains(wildcard + ":" + port) || sockets.contains(socket(host, port));
    }

    private static String socket(String host, String port) {
        return (host.contains(":") ? "[%s]:%s" : "%s:%s").formatted(host, port);
    }

    /** A first ListenAddress would end all other listeners, so the repair adds one only to those that exist. */
    private static Optional<Cause> notListening(String node, Effective sshd, String host, String port) {
        if (sshd.words("ListenAddress").isEmpty()
                || listens(sshd, host, port)
                || Cidr.address(host).isEmpty()) {
            return Optional.empty();
        }
        String instruction = "on %s, make sshd also listen on %s".formatted(name(node), socket(host, port));
        if (sshd.origin("ListenAddress").isPresent()) {
            boolean hasOtherPort =
                    sshd.origin("Port").isPresent() && !sshd.words("Port").contains(port);
            String dropIn = "members-on-" + host.replace(':', '-');
            Advice repair = SshRepairs.dropIn(instruction, dropIn, List.of("ListenAddress " + socket(host, port)));
            return Optional.of(
                    new Cause(describe("sshd", node, sshd, hasOtherPort ? "Port" : "ListenAddress"), repair));
        }
        if (sshd.words("Port").contains(port)) {
            return restricted("sshd", node, sshd, "AddressFamily");
        }
        return sshd.origin("Port")
                .map(_ -> new Cause(
                        describe("sshd", node, sshd, "Port"),
                        SshRepairs.dropIn(instruction, "members-port", List.of("Port " + port))));
    }

    private List<Cause> rejectedKey(String node, Effective sshd) {
        List<Cause> causes = new ArrayList<>();
        if (lacks(sshd, "PubkeyAuthentication", "yes"::equals)) {
            causes.add(inServer(node, sshd, "PubkeyAuthentication", "yes"));
        }
        if (lacks(sshd, "PermitRootLogin", value -> !value.equals("no") && !value.equals("forced-commands-only"))) {
            causes.add(inServer(node, sshd, "PermitRootLogin", "prohibit-password"));
        }
        if (lacks(sshd, "PubkeyAcceptedAlgorithms", LoginCauses::hasRsa)) {
            causes.add(inServer(node, sshd, "PubkeyAcceptedAlgorithms", withRsa(sshd, "PubkeyAcceptedAlgorithms")));
        }
        if (lacks(sshd, "AuthenticationMethods", Set.of("any", "publickey")::contains)) {
            causes.add(inServer(node, sshd, "AuthenticationMethods", "publickey"));
        }
        if (lacks(sshd, "AuthorizedKeysFile", file -> file.matches("(.*\\.ssh|/etc/pve/priv)/authorized_keys"))) {
            String present = Clean.line(String.join(" ", sshd.words("AuthorizedKeysFile")), TextSize.PARAGRAPH);
            causes.add(inServer(node, sshd, "AuthorizedKeysFile", present + " .ssh/authorized_keys"));
        }
        return causes;
    }

    private List<Cause> unofferedKey(String node, Effective ssh) {
        List<Cause> causes = new ArrayList<>();
        if (lacks(ssh, "PubkeyAuthentication", value -> !value.equals("false") && !value.equals("no"))) {
            causes.add(inClient(node, ssh, "PubkeyAuthentication", "yes"));
        }
        if (lacks(ssh, "PreferredAuthentications", methods -> methods.contains("publickey"))) {
            causes.add(inClient(node, ssh, "PreferredAuthentications", "publickey"));
        }
        if (lacks(ssh, "PubkeyAcceptedAlgorithms", LoginCauses::hasRsa)) {
            causes.add(inClient(node, ssh, "PubkeyAcceptedAlgorithms", withRsa(ssh, "PubkeyAcceptedAlgorithms")));
        }
        if (lacks(ssh, "IdentityFile", file -> file.endsWith("/.ssh/id_rsa"))) {
            causes.add(inClient(node, ssh, "IdentityFile", "/root/.ssh/id_rsa"));
        }
        return causes;
    }

    private static Optional<Cause> unofferedHostKey(String node, Effective sshd) {
        String instruction = "on %s, make sshd also offer its RSA host key, which is the only one that the members know"
                .formatted(name(node));
        if (lacks(sshd, "HostKey", file -> file.contains("rsa"))) {
            Advice repair =
                    SshRepairs.dropIn(instruction, "members-host-key", List.of("HostKey /etc/ssh/ssh_host_rsa_key"));
            return Optional.of(new Cause(describe("sshd", node, sshd, "HostKey"), repair));
        }
        if (lacks(sshd, "HostKeyAlgorithms", LoginCauses::hasRsa)) {
            String setting = "HostKeyAlgorithms " + withRsa(sshd, "HostKeyAlgorithms");
            Advice repair = SshRepairs.dropIn(instruction, "members-host-key-algorithms", List.of(setting));
            return Optional.of(new Cause(describe("sshd", node, sshd, "HostKeyAlgorithms"), repair));
        }
        return Optional.empty();
    }

    /** A setting whose right value depends on the other side, so that only the administrator can choose it. */
    private static Optional<Cause> restricted(String program, String node, Effective settings, String keyword) {
        return settings.origin(keyword).map(line -> {
            String removal = "on %s, widen or remove %s in line %d of %s"
                    .formatted(name(node), keyword, line.number(), Clean.line(line.file(), TextSize.VALUE));
            return new Cause(
                    describe(program, node, settings, keyword),
                    program.equals("sshd")
                            ? SshdService.testAndRestart(removal + ", and then restart sshd")
                            : Advice.of(removal));
        });
    }

    /** Whether the keyword was printed, and none of its words has the property. */
    private static boolean lacks(Effective settings, String keyword, Predicate<String> isSuitable) {
        List<String> words = settings.words(keyword);
        return !words.isEmpty() && words.stream().noneMatch(isSuitable);
    }

    /** The present algorithms stay, because administrators may use them, for example through a member as a jump host. */
    private static String withRsa(Effective settings, String keyword) {
        return Clean.line(settings.words(keyword).getFirst(), TextSize.PARAGRAPH) + "," + RSA;
    }

    private static boolean hasRsa(String algorithms) {
        return List.of(algorithms.split(",")).stream()
                .anyMatch(Set.of("rsa-sha2-512", "rsa-sha2-256", "ssh-rsa")::contains);
    }

    private Cause inServer(String node, Effective sshd, String keyword, String value) {
        return new Cause(
                describe("sshd", node, sshd, keyword),
                SshRepairs.forRootFrom(
                        "on %s, set %s for root's logins from the present members".formatted(name(node), keyword),
                        "members-" + keyword,
                        addresses,
                        List.of(keyword + " " + value)));
    }

    private Cause inClient(String node, Effective ssh, String keyword, String value) {
        return new Cause(
                describe("ssh", node, ssh, keyword),
                SshRepairs.forLoginsTo(
                        "on %s, set %s for root's logins to the present members".formatted(name(node), keyword),
                        addresses,
                        keyword + " " + value));
    }

    private static String describe(String program, String node, Effective settings, String keyword) {
        String subject = "%s on %s".formatted(program, name(node));
        if (settings.origin(keyword).isEmpty()) {
            return "%s has no line %s in /etc/ssh/%s_config".formatted(subject, keyword, program);
        }
        var line = settings.origin(keyword).get();
        String value = Clean.line(line.value(), TextSize.NAME);
        String file = Clean.line(line.file(), TextSize.VALUE);
        return "%s has '%s %s' (%s, line %d)".formatted(subject, keyword, value, file, line.number());
    }

    private static String name(String member) {
        return Clean.line(member, TextSize.NAME);
    }
}
