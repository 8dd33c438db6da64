package holdfast.checks.sshd;

import holdfast.check.FaultId;
import holdfast.check.Verdict;
import holdfast.policy.Policy;
import holdfast.policy.RootLogin;
import holdfast.probe.LoginUsed;
import holdfast.probe.Partial;
import holdfast.probe.Perl;
import holdfast.probe.Probe;
import holdfast.probe.Reading;
import holdfast.probe.ScriptFile;
import holdfast.probe.Sections;
import holdfast.text.Cidr;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What sshd does, in its own words ({@code sshd -T -C user=…,addr=…}), for each kind of caller, and the lines
 * of its files that say so.
 *
 * @param callers sshd's effective settings, once per user and address
 * @param algorithms its lists of algorithms, which are the same for all callers, by keyword
 * @param written the lines that matter, in the order in which sshd reads them
 * @param missingPeers why the addresses of all cluster members, or their networks, could not be found
 * @param peerNetworks the networks that datacenter.cfg names for migration and replication
 * @param login how this run got in
 * @param keys the keys of root, of those who must always get in, and of everybody with a shell
 * @param otherServer another SSH server, which obeys other files and was not asked, as a sentence
 * @param unread why the daemon may do something else than these answers, which come from its files, as a sentence
 * @param socketActivated whether ssh.socket is active
 */
record Sshd(
        List<Caller> callers,
        Map<String, String> algorithms,
        Written written,
        Optional<String> missingPeers,
        List<Cidr> peerNetworks,
        Optional<String> otherServer,
        Optional<String> unread,
        boolean socketActivated,
        LoginUsed login,
        LoginKeys keys)
        implements Partial {

    private static final String LIKE = "like ";

    /** The sections whose failure is reported by the checks that need them. */
    private static final List<String> MAY_FAIL = List.of("loaded", "changed", "uptime", "people", "fingerprints");

    /** An address of nobody: documentation networks of RFC 5737 and RFC 3849. */
    private static final List<String> OUTSIDE = List.of("203.0.113.77", "2001:db8:ffff::77");

    Sshd {
        callers = List.copyOf(callers);
        algorithms = Map.copyOf(algorithms);
        peerNetworks = List.copyOf(peerNetworks);
    }

    @Override
    public List<String> unrecognized() {
        return Stream.concat(
                        callers.stream().map(Caller::settings).distinct().flatMap(Settings::unrecognized),
                        written.unrecognized().stream())
                .toList();
    }

    /** Whether a caller is a member of the cluster, or comes from a network that members use. */
    boolean fromCluster(Caller caller) {
        return caller.kind() == Kind.PEER
                || caller.kind() == Kind.SELF
                || Cidr.address(caller.address())
                        .map(address -> peerNetworks.stream().anyMatch(network -> network.contains(address)))
                        .orElse(false);
    }

    /** Why an address is asked about. */
    enum Kind {
        PEER("a cluster peer"),
        SELF("the node itself"),
        CLIENT("where holdfast comes from"),
        ADMIN("an admin network"),
        MATCH("named by a Match block"),
        OUTSIDE("anywhere else");

        final String words;

        Kind(String words) {
            this.words = words;
        }
    }

    /**
     * sshd's answer for one user from one address.
     *
     * @param address where from; with {@code @NAME} behind it where the name makes the difference
     * @param to the address and port of ours that were knocked at, where those make a difference; else empty
     * @param settings keyword in lower case to value, as {@code sshd -T} prints them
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
                throw new IllegalArgumentException("sshd -T says nothing of " + keyword);
            }
            return value;
        }

        /** Whether a password alone opens the door: PAM's through keyboard-interactive is one too. */
        boolean passwordOpens() {
            boolean plain = setting("passwordauthentication").equals("yes");
            boolean interactive = setting("kbdinteractiveauthentication").equals("yes")
                    && setting("usepam").equals("yes");
            String methods = settings.getOrDefault("authenticationmethods", "any");
            if (methods.equals("any")) {
                return plain || interactive;
            }
            // Each list is an alternative, and all of its methods are needed.
            return Stream.of(methods.split("\\s+"))
                    .anyMatch(list -> Stream.of(list.split(","))
                            .allMatch(method -> (method.equals("password") && plain)
                                    || (method.startsWith("keyboard-interactive") && interactive)));
        }

        /** The setting that lets a password in, for messages. */
        String passwordSetting() {
            return setting("passwordauthentication").equals("yes")
                    ? "passwordauthentication"
                    : "kbdinteractiveauthentication";
        }

        /** How far root really gets: what PermitRootLogin, the password methods and the allow lists leave. */
        RootLogin rootLogin() {
            if (!rootIsListed()) {
                return RootLogin.NO;
            }
            boolean keys = setting("pubkeyauthentication").equals("yes")
                    || Stream.of("hostbasedauthentication", "gssapiauthentication")
                            .anyMatch(method ->
                                    settings.getOrDefault(method, "no").equals("yes"));
            return switch (setting("permitrootlogin")) {
                case "no" -> RootLogin.NO;
                case "yes" -> passwordOpens() ? RootLogin.YES : keys ? RootLogin.PROHIBIT_PASSWORD : RootLogin.NO;
                case "without-password", "prohibit-password", "forced-commands-only" ->
                    keys ? RootLogin.PROHIBIT_PASSWORD : RootLogin.NO;
                default ->
                    throw new IllegalArgumentException(
                            "PermitRootLogin has the unknown value " + setting("permitrootlogin"));
            };
        }

        /** Whether AllowUsers, DenyUsers and their groups let root in from here. */
        boolean rootIsListed() {
            return Allowed.in(settings, "root", address, rootGroups);
        }

        /** The address for a fingerprint, which must not depend on where the controller is. */
        String origin() {
            return kind == Kind.CLIENT ? kind.name() : address;
        }

        String from() {
            return "%s (%s)%s".formatted(address, kind.words, to.isEmpty() ? "" : " at our " + to);
        }
    }

    /** Both checks ask the same, so that it is asked once. */
    static Probe<Sshd> probe(Policy policy) {
        String admins =
                policy.firewall().adminNetworks().stream().map(Cidr::sample).collect(Collectors.joining(" "));
        return Probe.both(asked(policy, admins), new Probe.Login(), Sshd::enteredBy);
    }

    private static Probe<Sshd> asked(Policy policy, String admins) {
        return Probe.any(
                "sshd.effective",
                Perl.command(
                        SCRIPT,
                        admins,
                        String.join(" ", policy.sshd().breakGlass()),
                        String.join(" ", OUTSIDE),
                        String.join("|", KEYWORDS).toLowerCase(Locale.ROOT)),
                Duration.ofSeconds(25),
                output -> output.ok()
                        ? parse(Sections.withClocks(output))
                        : Reading.unknown("sshd could not be asked: %s", output.complaint()));
    }

    /**
     * Finds out on the node who the peers are, which addresses and users the Match blocks name, and asks sshd about each
     * kind of caller that they tell apart. Without any Match block one answer holds for all. Then it reads whose keys sshd takes.
     */
    private static final String SCRIPT = Stream.of("key-files.pl", "effective.pl", "keys.pl")
            .map(name -> ScriptFile.beside(Sshd.class, name))
            .collect(Collectors.joining());

    /** The settings that checks ask for: of these the lines of the files are read, and sshd's answers. */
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

    static Reading<Sshd> parse(Sections sections) {
        if (sections.section("finished").isEmpty()) {
            return Reading.unknown("the answers about sshd are not complete");
        }
        Optional<String> failed = sections.all().entrySet().stream()
                .filter(entry -> !entry.getValue().ok() && !MAY_FAIL.contains(entry.getKey()))
                .map(Map.Entry::getKey)
                .min(Comparator.naturalOrder());
        if (failed.isPresent()) {
            return Reading.unknown("the section '%s' about sshd could not be read", failed.get());
        }
        Written written = Written.parse(
                sections.section("written").map(Sections.Section::text).orElse(""));
        boolean match = sections.section("match")
                .map(section -> !section.text().isBlank() || written.hasMatch())
                .orElse(true);
        Map<String, Kind> addresses = new LinkedHashMap<>();
        for (String entry : sections.section("addresses")
                .map(Sections.Section::text)
                .orElse("")
                .strip()
                .split("\\s+")) {
            String[] parts = entry.split("/", 2);
            if (parts.length == 2) {
                addresses.put(parts[1], Kind.valueOf(parts[0]));
            } else {
                return Reading.unknown("not an address of a caller: %s", entry);
            }
        }
        List<String> rootGroups = sections.section("root-groups")
                .map(section -> List.of(section.text().strip().split("\\s+")))
                .orElse(List.of("root"));
        String here =
                sections.section("local").map(section -> section.text().strip()).orElse("");
        List<Caller> callers = new ArrayList<>();
        sections.all().forEach((name, section) -> {
            String[] words = name.split(" ");
            if (words.length < 3 || !words[0].equals("ask")) {
                return;
            }
            Map<String, String> settings = Settings.parse(answer(sections, section.text()));
            String to = words.length < 4 || words[3].equals(here) ? "" : words[3].replaceFirst("/(\\d+)$", " port $1");
            if (match) {
                Kind kind = Objects.requireNonNull(addresses.get(words[2]), "an answer for an unlisted address");
                callers.add(new Caller(words[1], words[2], to, kind, settings, rootGroups));
            } else {
                // sshd has no Match block: what it says of one caller it says of all.
                addresses.forEach((address, kind) -> {
                    callers.add(new Caller("root", address, "", kind, settings, rootGroups));
                    callers.add(new Caller("nobody", address, "", kind, settings, rootGroups));
                });
            }
        });
        List<String> order = List.copyOf(addresses.keySet());
        callers.sort(Comparator.comparing(Caller::user)
                .thenComparingInt(caller -> order.indexOf(caller.address()))
                .thenComparing(Caller::to));
        if (callers.isEmpty()) {
            return Reading.unknown("sshd gave no answers");
        }
        return Reading.known(new Sshd(
                callers,
                sections.section("algorithms")
                        .map(section -> Settings.parse(section.text()))
                        .orElse(Map.of()),
                written,
                sections.section("missing-peers")
                        .map(section -> section.text().strip())
                        .or(() -> Optional.of("the node did not tell them"))
                        .filter(why -> !why.isEmpty()),
                Stream.of(sections.section("networks")
                                .map(Sections.Section::text)
                                .orElse("")
                                .strip()
                                .split("\\s+"))
                        // With host bits set, Proxmox means the network around them.
                        .flatMap(network -> Cidr.enclosing(network).stream())
                        .toList(),
                sections.section("others")
                        .flatMap(section -> section.text()
                                .lines()
                                .filter(line -> !line.isBlank())
                                .findFirst())
                        .map("another SSH server runs here and was not asked: %s"::formatted),
                Loaded.trouble(sections),
                sections.section("socket")
                        .filter(section -> section.text().strip().equals("yes"))
                        .isPresent(),
                new LoginUsed("", false),
                LoginKeys.parse(sections)));
    }

    /** Callers that no Match block tells apart have one answer, and the others refer to it. */
    private static String answer(Sections sections, String text) {
        return text.startsWith(LIKE)
                ? sections.section("ask " + text.substring(LIKE.length()).strip())
                        .map(Sections.Section::text)
                        .orElseThrow(() -> new IllegalArgumentException("an answer about sshd is missing"))
                : text;
    }

    private Sshd enteredBy(LoginUsed used) {
        return new Sshd(
                callers,
                algorithms,
                written,
                missingPeers,
                peerNetworks,
                otherServer,
                unread,
                socketActivated,
                used,
                keys);
    }

    /** A pass holds only for the server that was asked. */
    Verdict ofOnlyServer(Verdict verdict) {
        return verdict instanceof Verdict.Pass && otherServer.isPresent()
                ? Verdict.unknown("%s", otherServer.get())
                : verdict;
    }

    /** What a verdict on the files is worth while the daemon has not read them. */
    Verdict inForce(Verdict written) {
        if (unread.isEmpty() || written instanceof Verdict.Unknown) {
            return written;
        }
        return written instanceof Verdict.Fail fail
                ? Verdict.unknown(
                        "%s, so what it does now is not known; once it reads them: %s; run '%s' and scan again",
                        unread.get(), fail.because(), reloadCommand())
                : Verdict.unknown(
                        "the files are right, but %s: run '%s' and scan again", unread.get(), reloadCommand());
    }

    /** A reload terminates a socket-activated sshd, which cannot bind the port that systemd holds. */
    String reloadCommand() {
        return socketActivated ? "systemctl try-restart ssh" : "systemctl reload ssh";
    }

    /** Where this run comes from, as sshd sees it; empty where it did not come over SSH. */
    Optional<Caller> client() {
        return callers.stream().filter(caller -> caller.kind() == Kind.CLIENT).findFirst();
    }

    /** Evidence: the effective settings of some callers, one line each, and none that another check is about. */
    static List<String> evidence(List<Caller> callers, String... keywords) {
        return callers.stream()
                .limit(12)
                .map(caller -> "sshd -T -C user=%s,addr=%s: %s"
                        .formatted(
                                caller.user(),
                                caller.address(),
                                Stream.of(keywords)
                                        .map(keyword -> keyword + " " + caller.setting(keyword))
                                        .collect(Collectors.joining(", "))))
                .toList();
    }

    /** For a fingerprint: the settings of all failing callers, and where {@code cause} is set for the first. */
    Stream<FaultId> ids(List<Caller> failing, String cause, String... keywords) {
        return Stream.concat(
                Stream.of(written.sourceId(cause, failing.getFirst())),
                failing.stream()
                        .flatMap(caller -> Stream.of(keywords)
                                .map(keyword -> FaultId.of(
                                        "setting", caller.user(), caller.origin(), keyword, caller.setting(keyword)))));
    }
}
