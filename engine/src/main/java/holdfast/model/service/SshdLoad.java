package holdfast.model.service;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.model.policy.LoginExceptions;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.service.SshdLogin.AuthorizedKey;
import holdfast.model.service.SshdLogin.Client;
import holdfast.model.service.SshdLogin.Line;
import holdfast.model.service.SshdLogin.Role;
import holdfast.remote.node.ssh.ClientAlgorithms;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.LoadAction;
import holdfast.remote.remedy.Service;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the logins that sshd's files would end, in the output of {@code sshd.pl}. A running sshd does not reveal its
 * settings, so {@link #mayWorkNow} decides which logins have anything to lose.
 *
 * <p>For example, a drop-in with {@code AllowUsers ops} was written after sshd last loaded its files. sshd would then
 * refuse root, so this machine's login as root and the members' logins each get a fault that names that line. If the
 * line were in a file that has not changed, the policy's other logins would usually get no fault, because the running
 * sshd refuses them already.
 */
record SshdLoad(Sections output, List<String> changed, NextLoad.Clients clients) {

    private record HostKeyRow(String type, String fingerprint) {}

    private static final String DEFAULTS = "/etc/default/ssh";

    /** Returns the arguments of {@code sshd.pl}. An empty user or address is that of this machine's login. */
    static List<String> policyLogins(Policy policy) {
        Set<String> logins = new LinkedHashSet<>();
        for (String user : policy.loginUsers()) {
            logins.add(user + "/key/");
            policy.get(PolicyKeys.FIREWALL_ADMIN_NETWORKS)
                    .forEach(network -> logins.add(user + "/key/" + network.sample()));
        }
        policy.get(PolicyKeys.FIREWALL_ADMIN_NETWORKS).forEach(network -> logins.add("/key/" + network.sample()));
        LoginExceptions exceptions = policy.loginExceptions();
        exceptions.rootFrom().forEach(network -> logins.add("root/key/" + network.sample()));
        for (LoginExceptions.Password entry : exceptions.passwords()) {
            entry.from().forEach(network -> logins.add(entry.user() + "/password/" + network.sample()));
        }
        return List.copyOf(logins);
    }

    List<LoadFault> faults() {
        boolean usesSshd = clients.login().offered().isPresent()
                && clients.login().otherServer().isEmpty();
        List<LoadFault> faults = new ArrayList<>();
        for (int i = 0; output.section("login " + i).isPresent(); i++) {
            String text = output.required("login " + i);
            if (text.isEmpty()) {
                continue;
            }
            SshdLogin login = SshdLogin.parse(text);
            boolean isRelevant =
                    login.client().role() == Role.CONTROLLER ? usesSshd : !isRepresentedByController(login.client());
            if (isRelevant) {
                faults.addAll(closedPorts(login));
                faults.addAll(refusals(login));
                lostHostKey(login).ifPresent(faults::add);
            }
        }
        return faults;
    }

    /** The first address of an admin network is only a guess, and this machine is a real client in it. */
    private boolean isRepresentedByController(Client client) {
        if (client.role() != Role.POLICY || isFromController(client) || isListedSource(client)) {
            return false;
        }
        for (Cidr network : clients.policy().get(PolicyKeys.FIREWALL_ADMIN_NETWORKS)) {
            if (network.sample().equals(client.source())
                    && controller().filter(network::covers).isPresent()) {
                return true;
            }
        }
        return false;
    }

    private Optional<Cidr> controller() {
        return Cidr.parse(output.text("controller").orElse(""));
    }

    private boolean isFromController(Client client) {
        return controller().equals(Cidr.parse(client.source()));
    }

    private boolean isListedSource(Client client) {
        LoginExceptions listed = clients.policy().loginExceptions();
        List<Cidr> sources = client.user().equals("root") ? listed.rootSources() : listed.passwordFrom(client.user());
        return sources.stream().anyMatch(source -> source.sample().equals(client.source()));
    }

    private List<LoadFault> closedPorts(SshdLogin login) {
        if (output.section("sockets").isEmpty()) {
            return List.of();
        }
        Client client = login.client();
        Set<String> closed = BoundSocket.ports(BoundSocket.parse(output.required("sockets")), client.destinations());
        if (client.role() == Role.CONTROLLER) {
            closed.add(client.port());
        }
        closed.removeAll(BoundSocket.ports(BoundSocket.parse(login.setting("listenaddress")), client.destinations()));
        List<LoadFault> faults = new ArrayList<>();
        for (String port : closed) {
            LoadFault fault = fault(login, keywordThatCloses(port, login));
            faults.add(port.equals(client.port()) ? fault : forOtherClients(fault, port));
        }
        return faults;
    }

    private static String keywordThatCloses(String port, SshdLogin login) {
        if (!login.list("port").contains(port)) {
            return "port";
        }
        return login.sources("listenaddress").isEmpty() ? "addressfamily" : "listenaddress";
    }

    private static LoadFault forOtherClients(LoadFault fault, String port) {
        String loss = "SSH on port " + port;
        return new LoadFault(Service.SSHD, LoadFault.Kind.CLIENT, loss, fault.cause(), fault.files(), fault.needs());
    }

    private List<LoadFault> refusals(SshdLogin login) {
        Set<String> keywords = new LinkedHashSet<>(login.againstAccount());
        keywords.addAll(againstCredentials(login));
        if (login.client().role() == Role.CONTROLLER) {
            keywords.addAll(ClientAlgorithms.withoutMatch(login::list));
            if (Integer.parseInt(login.setting("maxauthtries"))
                    <= clients.login().failedAttempts()) {
                keywords.add("maxauthtries");
            }
        }
        // This session runs through a forced command already, such as one that records it.
        if (output.section("forced").isPresent()
                && !login.setting("forcecommand").matches(".*(sftp.*|nologin|false)")) {
            keywords.remove("forcecommand");
        }
        List<LoadFault> faults = new ArrayList<>();
        for (String keyword : keywords) {
            faultUnlessRefusedNow(login, keyword).ifPresent(faults::add);
        }
        return faults;
    }

    private List<String> againstCredentials(SshdLogin login) {
        return switch (login.client().role()) {
            case CONTROLLER -> clients.login().byKey() ? againstOwnKey(login) : login.againstPassword();
            // Proxmox VE creates an RSA key for root.
            case MEMBER ->
                login.againstKeys(login.keys().stream()
                        .filter(key -> key.type().equals("ssh-rsa"))
                        .toList());
            case POLICY -> login.client().usesKey() ? login.againstKeys(login.keys()) : login.againstPassword();
        };
    }

    private List<String> againstOwnKey(SshdLogin login) {
        Optional<String> fingerprint = clients.login().key();
        List<AuthorizedKey> own = login.keys().stream()
                .filter(key -> fingerprint.equals(Optional.of(key.fingerprint())))
                .toList();
        List<String> keywords = new ArrayList<>(login.againstKeys(own));
        if (!login.hasOtherKeys() && own.isEmpty() && fingerprint.isPresent()) {
            keywords.add("authorizedkeysfile");
        }
        if (login.hasOtherKeys() && !mayBeNew(login, "authorizedkeysfile")) {
            keywords.removeIf("authorizedkeysfile"::equals);
        }
        return keywords;
    }

    /** A client refuses a server that no longer presents the key in its known_hosts file. */
    private Optional<LoadFault> lostHostKey(SshdLogin login) {
        List<String> trusted = trustedHostKeys(login);
        if (trusted.isEmpty()) {
            return Optional.empty();
        }
        boolean loadsTrustedKey = false;
        for (String line : output.required("host-keys").lines().toList()) {
            HostKeyRow key = RowFormat.of(HostKeyRow.class, List.of(line.split(" ", 2)));
            if (trusted.contains(key.fingerprint())) {
                if (login.hasAlgorithm("hostkeyalgorithms", key.type())) {
                    return Optional.empty();
                }
                loadsTrustedKey = true;
            }
        }
        if (loadsTrustedKey) {
            return faultUnlessRefusedNow(login, "hostkeyalgorithms");
        }
        List<String> replaced =
                login.list("hostkey").stream().filter(changed::contains).toList();
        if (replaced.isEmpty()) {
            return faultUnlessRefusedNow(login, "hostkey");
        }
        return Optional.of(fault(login.client(), "the new host key in " + Plural.list(replaced, 3), replaced));
    }

    /** Returns the fingerprints that the client is known to require. */
    private List<String> trustedHostKeys(SshdLogin login) {
        return switch (login.client().role()) {
            case CONTROLLER ->
                login.settings().containsKey("hostcertificate")
                        ? List.of()
                        : clients.hostKey().stream().toList();
            case MEMBER -> output.required("pinned").lines().toList();
            case POLICY -> List.of();
        };
    }

    private Optional<LoadFault> faultUnlessRefusedNow(SshdLogin login, String keyword) {
        return mayWorkNow(login, keyword) ? Optional.of(fault(login, keyword)) : Optional.empty();
    }

    /**
     * Whether the running sshd may accept a login that this setting refuses. The edit can also have removed an
     * exception from a line in another file, so the logins that a node depends on always count.
     */
    private boolean mayWorkNow(SshdLogin login, String keyword) {
        Client client = login.client();
        if (client.role() != Role.POLICY) {
            // A login with a password may have used a key too.
            boolean mayUseSecondFactor = client.role() == Role.CONTROLLER
                    && !clients.login().byKey()
                    && keyword.equals("authenticationmethods");
            return !mayUseSecondFactor || changedSource(login, keyword).isPresent();
        }
        boolean isBreakGlass = isFromController(client)
                && clients.policy().get(PolicyKeys.SSHD_BREAK_GLASS).contains(client.user());
        // The allow lists of all files add up.
        boolean mayHaveLostEntry = isListedSource(client) && keyword.startsWith("allow");
        return isBreakGlass || mayHaveLostEntry || mayBeNew(login, keyword);
    }

    /** Whether a setting may differ from that of the running sshd. */
    private boolean mayBeNew(SshdLogin login, String keyword) {
        boolean hasRemovedFile = changed.stream().anyMatch(path -> path.endsWith("/"));
        return hasRemovedFile || changedSource(login, keyword).isPresent();
    }

    private Optional<Line> changedSource(SshdLogin login, String keyword) {
        return login.sources(keyword).stream()
                .filter(line -> changed.contains(line.file()))
                .findFirst();
    }

    private LoadFault fault(SshdLogin login, String keyword) {
        Optional<Line> source = changedSource(login, keyword);
        if (source.isPresent()) {
            return fault(
                    login.client(),
                    source.get().describe(),
                    List.of(source.get().file()));
        }
        if (changed.contains(DEFAULTS)) {
            return fault(login.client(), "SSHD_OPTS in " + DEFAULTS, List.of(DEFAULTS));
        }
        List<Line> unchanged = login.sources(keyword);
        String rest = unchanged.isEmpty()
                ? "the default '%s %s'".formatted(keyword, Clean.line(login.setting(keyword), TextSize.NAME))
                : unchanged.getFirst().describe();
        String cause = "the change in %s that leaves %s in effect".formatted(Plural.list(changed, 3), rest);
        return fault(login.client(), cause, List.of());
    }

    private static LoadFault fault(Client client, String cause, List<String> files) {
        String loss = switch (client.role()) {
            case CONTROLLER -> "this machine's login as " + client.user();
            case MEMBER -> "the members' root logins";
            case POLICY -> "the login of %s from %s".formatted(client.user(), client.source());
        };
        LoadFault.Kind kind = client.role() == Role.CONTROLLER ? LoadFault.Kind.CONTROLLER : LoadFault.Kind.CLIENT;
        return new LoadFault(Service.SSHD, kind, loss, cause, files, LoadAction.RELOAD);
    }
}
