package holdfast.checks.sshd;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Cidr;
import holdfast.model.accounts.AllowLists;
import holdfast.model.netfilter.TcpWrappers;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.RootLogin;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.Partial;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.Service;
import holdfast.remote.remedy.ServiceLoads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The effective sshd settings ({@code sshd -T -C user=…,addr=…}) for each type of connection, and the configuration
 * lines that set them.
 *
 * @param callers the effective settings for each user and address
 * @param algorithms the algorithm lists by keyword, which are the same for all connections
 * @param written the relevant lines, in the order in which sshd reads them
 * @param missingPeers why the addresses or networks of the cluster members could not be determined
 * @param peerNetworks the migration and replication networks in datacenter.cfg
 * @param login how this run logged in
 * @param keys the keys of root, the break-glass users and every account with a shell
 * @param otherServer a message about a second SSH server, which has its own configuration and was not queried
 * @param agents the agents that accept logins without sshd, such as Tailscale SSH
 * @param wrappers the rules that sshd applies before its own
 * @param stale why the running daemon may differ from its files
 * @param socketActivated whether ssh.socket is active
 */
record Sshd(
        List<Caller> callers,
        Map<String, String> algorithms,
        ConfigLines written,
        Optional<String> missingPeers,
        List<Cidr> peerNetworks,
        Optional<String> otherServer,
        List<String> agents,
        TcpWrappers wrappers,
        Optional<ReloadState.Stale> stale,
        boolean socketActivated,
        LoginUsed login,
        LoginKeys keys,
        List<String> unrecognized)
        implements Partial {

    private static final String NONE = "none";

    /** Addresses that belong to no host: the documentation networks of RFC 5737 and RFC 3849. */
    private static final List<String> OUTSIDE = List.of("203.0.113.77", "2001:db8:ffff::77");

    Sshd {
        callers = List.copyOf(callers);
        algorithms = Map.copyOf(algorithms);
        peerNetworks = List.copyOf(peerNetworks);
    }

    boolean hasPeers() {
        return callers.stream().anyMatch(caller -> caller.kind() == Kind.PEER);
    }

    /** Returns the source addresses for which sshd was queried. */
    Set<String> addresses() {
        return callers.stream().map(Caller::address).collect(Collectors.toSet());
    }

    /**
     * Returns a user's connections from any address, one for each local address that matters. They have the settings
     * that sshd reported for an address which no Match block distinguishes from this one.
     * Empty if sshd was not queried for such an address, or for that user.
     */
    List<Caller> from(String user, Cidr address, Kind kind) {
        boolean hasOwnSettings = written.hasMatch()
                || callers.stream().anyMatch(caller -> caller.user().equals(user));
        String queriedUser = hasOwnSettings ? user : "nobody";
        List<Caller> ofUser = callers.stream()
                .filter(caller ->
                        caller.user().equals(queriedUser) && !caller.address().contains("@"))
                .toList();
        List<Boolean> matches = written.addressMatches(address.text());
        Stream<Caller> fromAddress = ofUser.stream().filter(caller -> caller.isFrom(List.of(address)));
        Stream<Caller> inSameBlocks =
                ofUser.reversed().stream().filter(caller -> matches.equals(written.addressMatches(caller.address())));
        Optional<String> equivalent =
                Stream.concat(fromAddress, inSameBlocks).findFirst().map(Caller::address);
        return ofUser.stream()
                .filter(caller -> equivalent.equals(Optional.of(caller.address())))
                .map(caller ->
                        new Caller(user, address.text(), caller.to(), kind, caller.settings(), caller.rootGroups()))
                .toList();
    }

    /** Returns false only if sshd is known to refuse a login. */
    boolean mayAdmit(String user, Cidr address, Predicate<Caller> admits) {
        List<Caller> known = from(user, address, Kind.OUTSIDE);
        return known.isEmpty() || known.stream().anyMatch(admits);
    }

    /**
     * Returns the connections from both ends of each network, and from the addresses next to it.
     *
     * @throws IllegalArgumentException if the settings for one of them are unknown
     */
    Stream<Caller> atBoundaries(String user, List<Cidr> networks, Kind kind) {
        List<Cidr> boundaries = networks.stream()
                .flatMap(network -> network.boundaries().stream())
                .distinct()
                .toList();
        List<Caller> all = new ArrayList<>();
        for (Cidr address : boundaries) {
            List<Caller> connections = from(user, address, address.isWithin(networks) ? kind : Kind.NEIGHBOR);
            if (connections.isEmpty()) {
                throw new IllegalArgumentException(
                        "sshd's settings for %s from %s were not queried".formatted(user, address.text()));
            }
            all.addAll(connections);
        }
        return all.stream();
    }

    /** Why an address is queried. */
    enum Kind {
        PEER("a cluster member"),
        SELF("the node itself"),
        CLIENT("the holdfast controller"),
        ADMIN("an admin network"),
        MATCH("listed in a Match block"),
        OUTSIDE("any other address"),
        NETWORK("in a migration or replication network"),
        LISTED("listed in the policy"),
        NEIGHBOR("next to an approved address");

        final String description;

        Kind(String description) {
            this.description = description;
        }
    }

    /**
     * The effective settings for one user from one address.
     *
     * @param address the source address, followed by {@code @NAME} if the host name matters
     * @param to the local address and port of the connection, if they matter; otherwise empty
     * @param settings values by lower-case keyword, as {@code sshd -T} prints them
     * @param rootGroups the groups that root is in
     */
    record Caller(
            String user, String address, String to, Kind kind, Map<String, String> settings, List<String> rootGroups) {

        Caller {
            settings = Map.copyOf(settings);
            rootGroups = List.copyOf(rootGroups);
        }

        String setting(String keyword) {
            String value = settings.get(keyword);
            if (value == null) {
                throw new IllegalArgumentException("sshd -T did not report " + keyword);
            }
            return value;
        }

        /** Returns the same connection with another value for a setting. */
        Caller with(String keyword, String value) {
            Map<String, String> changed = new LinkedHashMap<>(settings);
            changed.put(keyword, value.toLowerCase(Locale.ROOT));
            return new Caller(user, address, to, kind, changed, rootGroups);
        }

        /** Empty for a host name. */
        Optional<Cidr> source() {
            return Cidr.parse(address);
        }

        boolean isFrom(List<Cidr> networks) {
            return !networks.isEmpty()
                    && source().filter(own -> own.isWithin(networks)).isPresent();
        }

        /** Whether a password alone is enough to log in, including through PAM's keyboard-interactive method. */
        boolean allowsPassword() {
            boolean plain = setting("passwordauthentication").equals("yes");
            boolean interactive = setting("kbdinteractiveauthentication").equals("yes")
                    && setting("usepam").equals("yes");
            String methods = settings.getOrDefault("authenticationmethods", "any");
            if (methods.equals("any")) {
                return plain || interactive;
            }
            if (allowsEmptyPassword()) {
                return true;
            }
            Predicate<String> takesPassword = method ->
                    (method.equals("password") && plain) || (method.startsWith("keyboard-interactive") && interactive);
            return methodLists().stream()
                    .anyMatch(list -> Stream.of(list.split(",")).allMatch(takesPassword));
        }

        /** Whether the method {@code none} can succeed. It asks for nothing, and tries an empty password (auth2-none.c). */
        boolean allowsEmptyPassword() {
            return methodLists().contains(NONE)
                    && setting("passwordauthentication").equals("yes")
                    && !settings.getOrDefault("permitemptypasswords", "yes").equals("no");
        }

        /** Whether sshd accepts no credential at all, which is a common way to deny the users outside a group. */
        boolean hasOnlyMethodNone() {
            return methodLists().stream().allMatch(NONE::equals);
        }

        /** Returns the lists of AuthenticationMethods. Each is an alternative, and all of its methods are required. */
        List<String> methodLists() {
            return List.of(settings.getOrDefault("authenticationmethods", "any").split("\\s+"));
        }

        /** Explains why AuthenticationMethods refuses a login with a key alone. */
        String whyKeyIsNotEnough(String key) {
            return hasOnlyMethodNone()
                    ? "AuthenticationMethods none blocks the login from " + from()
                    : "AuthenticationMethods %s requires more than %s".formatted(setting("authenticationmethods"), key);
        }

        /** Returns the setting that allows passwords, for messages. */
        String passwordSetting() {
            return setting("passwordauthentication").equals("yes")
                    ? "passwordauthentication"
                    : "kbdinteractiveauthentication";
        }

        boolean acceptsKeys() {
            return setting("pubkeyauthentication").equals("yes")
                    || "yes".equals(settings.get("hostbasedauthentication"))
                    || "yes".equals(settings.get("gssapiauthentication"));
        }

        /** Returns root's effective access, given PermitRootLogin, the password methods and the allow lists. */
        RootLogin rootLogin() {
            if (!isRootAllowed()) {
                return RootLogin.NO;
            }
            RootLogin withoutPassword =
                    acceptsKeys() && !hasOnlyMethodNone() ? RootLogin.PROHIBIT_PASSWORD : RootLogin.NO;
            return switch (setting("permitrootlogin")) {
                case "no" -> RootLogin.NO;
                case "yes" -> allowsPassword() ? RootLogin.YES : withoutPassword;
                case "without-password", "prohibit-password", "forced-commands-only" -> withoutPassword;
                default ->
                    throw new IllegalArgumentException(
                            "PermitRootLogin has the unknown value " + setting("permitrootlogin"));
            };
        }

        /** Whether AllowUsers, DenyUsers, AllowGroups and DenyGroups allow root from this address. */
        boolean isRootAllowed() {
            return AllowLists.allows(settings, "root", address, rootGroups);
        }

        /** The address for a fingerprint, which must not depend on where the controller is. */
        String origin() {
            return kind == Kind.CLIENT ? kind.name() : address;
        }

        String from() {
            return "%s (%s)%s".formatted(address, kind.description, to.isEmpty() ? "" : " to local address " + to);
        }
    }

    /** The sshd checks share this probe, so that it runs only once. */
    static Probe<Sshd> probe(Policy policy) {
        return Probe.both(effective(callerArguments(policy)), new Probe.Login(), Sshd::withLogin);
    }

    /** The first three arguments of effective.pl. */
    static List<String> callerArguments(Policy policy) {
        String adminAddresses = policy.get(PolicyKeys.FIREWALL_ADMIN_NETWORKS).stream()
                .map(Cidr::sample)
                .collect(Collectors.joining(" "));
        String users = Stream.concat(policy.loginUsers().stream(), policy.loginExceptions().passwordUsers().stream())
                .distinct()
                .collect(Collectors.joining(" "));
        return List.of(adminAddresses, users, String.join(" ", OUTSIDE));
    }

    private static Probe<Sshd> effective(List<String> callers) {
        return Probe.any(
                        "sshd.effective",
                        Perl.command(
                                SCRIPT,
                                callers.get(0),
                                callers.get(1),
                                callers.get(2),
                                String.join("|", KEYWORDS).toLowerCase(Locale.ROOT)),
                        Duration.ofSeconds(25),
                        output -> output.ok()
                                ? SshdParser.parse(Sections.parse(output.stdout()))
                                : Reading.unknown("sshd could not be queried: %s", output.errorMessage()))
                .withSources("The SSH server: `sshd -T`, `/etc/ssh/sshd_config` with its includes, `/etc/hosts.allow`,"
                        + " `/etc/hosts.deny`, `ss`, `tailscale debug prefs` and `/etc/teleport.yaml`");
    }

    /**
     * Finds the cluster members and the addresses and users in Match blocks, then queries sshd for each type of
     * connection that those blocks distinguish. Without Match blocks, one query covers all. Finally, it reads the keys
     * that sshd accepts.
     */
    private static final PerlScript SCRIPT = PerlScript.beside(Sshd.class, "keys.pl");

    /** The settings that the checks need. The probe reads their effective values and their configuration lines. */
    static final List<String> KEYWORDS = List.of(
            "MaxAuthTries",
            "PermitRootLogin",
            "PasswordAuthentication",
            "KbdInteractiveAuthentication",
            "ChallengeResponseAuthentication",
            "UsePAM",
            "AuthenticationMethods",
            "PubkeyAuthentication",
            "HostbasedAuthentication",
            "GSSAPIAuthentication",
            "UseDNS",
            "AllowUsers",
            "AllowGroups",
            "DenyUsers",
            "DenyGroups");

    private Sshd withLogin(LoginUsed used) {
        return new Sshd(
                callers,
                algorithms,
                written,
                missingPeers,
                peerNetworks,
                otherServer,
                agents,
                wrappers,
                stale,
                socketActivated,
                used,
                keys,
                unrecognized);
    }

    /** A pass applies only to the server that was queried. */
    Verdict unknownIfOtherServer(Verdict verdict) {
        return verdict instanceof Verdict.Pass && otherServer.isPresent()
                ? Verdict.unknown("%s", otherServer.get())
                : verdict;
    }

    /** The rules of an agent are not on the node, so sshd alone does not decide who can log in. */
    Verdict unknownIfLoginAgent(Verdict verdict) {
        return verdict instanceof Verdict.Pass && !agents.isEmpty()
                ? Verdict.unknown(
                        "sshd is compliant, but %s may accept logins without it: review those access rules; a waiver would also hide later failures of sshd",
                        String.join(" and ", agents))
                : verdict;
    }

    /**
     * Turns a result that is based on the files into unknown if the daemon has not loaded them. A fixable failure
     * remains, because the next reload brings it, and its fix loads the files.
     */
    Verdict unknownIfNotLoaded(Verdict written) {
        if (stale.isEmpty() || written instanceof Verdict.Unknown) {
            return written;
        }
        String why = stale.get().why();
        if (stale.get().isEdit()
                && written instanceof Verdict.Fail fixable
                && fixable.remedy().orElse(null) instanceof Remedy.Steps) {
            return fixable.and("; this applies from the next reload at the latest, because " + why);
        }
        String state = written instanceof Verdict.Fail fail
                ? "the effective settings are unknown: %s; after a reload: %s;".formatted(why, fail.because())
                : "the sshd configuration files are compliant, but %s:".formatted(why);
        String command = stale.get().command(reloadCommand());
        return Verdict.unknown("%s run '%s' and scan again", state, command).loading(reloadLoads());
    }

    /** A reload terminates a socket-activated sshd, which cannot bind the port that systemd holds. */
    String reloadCommand() {
        return socketActivated ? "systemctl try-restart ssh" : "systemctl reload ssh";
    }

    /** The last step after a manual edit. */
    Advice reloadAdvice() {
        return Advice.onNode("test the configuration, and reload sshd", "sshd -t && " + reloadCommand())
                .loading(reloadLoads());
    }

    ServiceLoads reloadLoads() {
        return socketActivated ? Service.SSHD.restart() : Service.SSHD.reload();
    }

    /** Warns about each source in the policy that more than one client connects from. */
    List<String> sharedSourceWarnings(List<Cidr> sources) {
        List<String> warnings = new ArrayList<>();
        for (Cidr source : sources) {
            if (includesLoopback(source)) {
                warnings.add(
                        "the source %s is loopback, so it admits every local user, and every client of a tunnel that ends on the node"
                                .formatted(source.text()));
            } else if (includesJumpHost(source)) {
                warnings.add(
                        "the source %s includes holdfast's jump host or proxy, so it admits every user of that host"
                                .formatted(source.text()));
            }
        }
        return warnings;
    }

    private static boolean includesLoopback(Cidr source) {
        return source.isLoopback()
                || Stream.of("127.0.0.1", "::1")
                        .map(text -> Cidr.parse(text).orElseThrow())
                        .anyMatch(source::covers);
    }

    private boolean includesJumpHost(Cidr source) {
        return (login.usesJumpHost() || login.isTunneled())
                && client().filter(client -> client.isFrom(List.of(source))).isPresent();
    }

    /** Appends the warnings of {@link #sharedSourceWarnings}. */
    Verdict.Pass withSourceWarnings(Verdict.Pass pass, List<Cidr> sources) {
        return pass.and(sharedSourceWarnings(sources).stream()
                .map("; warning: "::concat)
                .collect(Collectors.joining()));
    }

    /** Returns the blocked connections of the clients that no other local address or port admits. */
    static List<Caller> blockedEverywhere(List<Caller> callers, Predicate<Caller> isBlocked) {
        List<List<String>> admitted = callers.stream()
                .filter(isBlocked.negate())
                .map(caller -> List.of(caller.user(), caller.address()))
                .toList();
        return callers.stream()
                .filter(caller -> !admitted.contains(List.of(caller.user(), caller.address())))
                .toList();
    }

    /** Returns those of the sources that the connections come from. */
    static List<Cidr> sourcesOf(List<Caller> callers, List<Cidr> sources) {
        return sources.stream()
                .filter(source -> callers.stream().anyMatch(caller -> caller.isFrom(List.of(source))))
                .toList();
    }

    /** Returns this run's connection as sshd sees it; empty if the run does not use SSH. */
    Optional<Caller> client() {
        return callers.stream().filter(caller -> caller.kind() == Kind.CLIENT).findFirst();
    }

    /** Returns the effective settings of some connections as evidence, one line each, limited to the given keywords. */
    static List<String> evidence(List<Caller> callers, String... keywords) {
        return callers.stream()
                .limit(12)
                .map(caller -> evidence(caller, keywords))
                .distinct()
                .toList();
    }

    private static String evidence(Caller caller, String... keywords) {
        String settings = Stream.of(keywords)
                .map(keyword -> keyword + " " + caller.setting(keyword))
                .collect(Collectors.joining(", "));
        return "sshd -T -C user=%s,addr=%s: %s".formatted(caller.user(), caller.address(), settings);
    }

    /** For a fingerprint: the settings of all failing callers, and where {@code cause} is set for the first. */
    Stream<FaultId> faultIds(List<Caller> failing, String cause, String... keywords) {
        List<FaultId> ids = new ArrayList<>();
        ids.add(written.sourceId(cause, failing.getFirst()));
        for (Caller caller : failing) {
            for (String keyword : keywords) {
                ids.add(FaultId.of("setting", caller.user(), caller.origin(), keyword, caller.setting(keyword)));
            }
        }
        return ids.stream();
    }
}
