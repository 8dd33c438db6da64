package holdfast.checks.time;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.checks.time.TimeState.ConfiguredSource;
import holdfast.checks.time.TimeState.PolledSource;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.Service;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Refuses the time fix with advice for the cause that was found.
 *
 * @param fix the result if there is no obstacle
 * @param isRunning whether chrony is running
 * @param ignoresServers whether chrony's configuration keeps it from reading the policy's servers
 * @param slewManually the steps for an offset that is too large for the fix
 * @param firewall the refusal for sources that do not respond, if the node's firewall blocks them
 */
record TimeObstacles(
        Remedy.Steps fix,
        boolean isRunning,
        boolean ignoresServers,
        List<CharSequence> slewManually,
        Optional<Remedy.Refused> firewall)
        implements Function<List<String>, Remedy> {

    private static final PolicyEntry SERVER = PolicyEntry.add(PolicyKeys.TIME_SERVERS, PolicyEntry.Placeholder.SERVER);
    private static final PolicyEntry ADDRESS =
            PolicyEntry.add(PolicyKeys.TIME_SERVERS, PolicyEntry.Placeholder.ADDRESS);

    static final Advice LIST_SERVERS = SERVER.step("list NTP servers in the policy");

    static final Advice FIX = Advice.holdfast("then run the fix", "fix --checks time.synchronized");

    static final Advice AWAIT_SOURCE =
            Advice.onNode("wait until chrony has selected a source", "chronyc waitsync 30 0 0 2");

    /** How chronyd names the line that it rejects. */
    private static final Pattern REJECTED_LINE =
            Pattern.compile(" at line (?<number>\\d+) in file (?<file>/[\\w./@+-]+)");

    private static final Advice ALLOW_NTP =
            SERVER.step("allow UDP port 123 from the node to a working server, and list that in the policy");
    private static final Advice RESOLVE = ADDRESS.step(
            "correct the names or the DNS servers in /etc/resolv.conf, or list IP addresses in the policy");
    private static final String CORRECT_SERVERS =
            "find out which servers are wrong, and list only correct ones in time.servers";

    static final String WITHOUT_STEP = " && chronyc makestep 1 0";

    /** After a failed lookup or key exchange, chrony waits ever longer, and "chronyc refresh" does not end that. */
    static final Advice RESTART = Advice.onNode(
                    "restart chrony without stepping the clock", "systemctl restart chrony" + WITHOUT_STEP)
            .loading(Service.CHRONY.restart());

    /** NTP itself allows a distance of at most 16 seconds (RFC 5905). */
    private static final Advice ACCEPT_DISTANCE = Advice.onNode(
                    "accept such a server, whose time can be wrong by seconds",
                    "echo 'maxdistance 16' >> /etc/chrony/chrony.conf && systemctl restart chrony" + WITHOUT_STEP)
            .loading(Service.CHRONY.restart());

    static final Remedy OFFLINE = Remedy.refused(
            "chrony's time sources are marked offline, as after a restart of the network, so it does not poll them",
            "poll them again: chronyc online");

    private static final String INCLUDE_SOURCES =
            "add the line 'sourcedir %s' to /etc/chrony/chrony.conf".formatted(TimeState.SOURCES);

    /** Gives each obstacle that {@code clock.sh} has printed its own advice. */
    @Override
    public Remedy apply(List<String> obstacles) {
        if (obstacles.isEmpty()) {
            return fix;
        }
        if (firewall.isPresent()
                && obstacles.stream().anyMatch(line -> line.matches("(?:no-response|unresolved) .*"))) {
            return firewall.get();
        }
        List<String> reasons = new ArrayList<>();
        List<CharSequence> advice = new ArrayList<>();
        for (String line : obstacles) {
            String keyword = line.split(" ", 2)[0];
            List<CharSequence> repair = repair(keyword);
            // A line without a keyword is the error of a program.
            reasons.add(Clean.line(
                    repair.isEmpty() ? line : line.substring(keyword.length()).strip(), TextSize.VALUE));
            advice.addAll(repair);
        }
        if (advice.isEmpty()) {
            advice.add("resolve the error, and try again");
        } else if (ignoresServers) {
            advice.add("chrony ignores time.servers until you " + INCLUDE_SOURCES);
        }
        return new Remedy.Refused(String.join("; ", reasons), advice, Optional.empty());
    }

    private List<CharSequence> repair(String obstacle) {
        return switch (obstacle) {
            case "unconfigured" -> List.of(LIST_SERVERS);
            case "no-response" -> List.of(ALLOW_NTP);
            case "unresolved" -> List.of(RESOLVE);
            case "authenticated" -> afterEdit("repair that source, or remove it from its file in /etc/chrony");
            case "condition" ->
                afterEdit("provide the sources that this setting needs, or remove it from its file in /etc/chrony");
            case "rejected" ->
                List.of(
                        "use only servers that agree on the time, with a root distance below chrony's maxdistance (3 s by default)",
                        Advice.or(ACCEPT_DISTANCE));
            case "disagreement" -> List.of(CORRECT_SERVERS);
            case "offset" -> slewManually;
            default -> List.of();
        };
    }

    private List<CharSequence> afterEdit(String edit) {
        return isRunning ? List.of(edit, RESTART) : List.of(edit);
    }

    /** Refuses a file in the source directory if a running chrony would not load it. */
    static Optional<Remedy> ofConfiguration(TimeState.Chrony chrony) {
        if (chrony.readsSources() instanceof Reading.Unknown(var why)) {
            // Without its time stamp, the error is the same on all nodes that have this file.
            String error = why.replaceFirst("^.*?Fatal error : ", "").replaceFirst(" \\(exit status \\d+\\)$", "");
            Matcher line = REJECTED_LINE.matcher(error);
            String correction = line.find()
                    ? "correct line %s of %s, until this prints no error"
                            .formatted(line.group("number"), line.group("file"))
                    : "correct the files in /etc/chrony, until this prints no error";
            return Optional.of(Remedy.refused(
                    "chrony rejects its configuration: " + error,
                    Advice.onNode(correction, "chronyd -p >/dev/null"),
                    FIX));
        }
        if (chrony.readsSources().orThrow()) {
            return Optional.empty();
        }
        return Optional.of(Remedy.refused(
                "the chrony configuration does not include %s, so a file there would have no effect"
                        .formatted(TimeState.SOURCES),
                Advice.onNode(
                        INCLUDE_SOURCES,
                        "printf '\\nsourcedir %s\\n' >>/etc/chrony/chrony.conf".formatted(TimeState.SOURCES)),
                RESTART,
                FIX));
    }

    /** Refuses the policy's servers if the scan has found that the plan would. */
    static Optional<Remedy> ofTrial(Synchronized.Facts facts, List<String> servers) {
        String names = Plural.list(servers, 5);
        return switch (facts.trial()) {
            case NONE, AGREEMENT -> Optional.empty();
            case NO_RESPONSE -> Optional.of(silent(facts, servers));
            case UNRESOLVED ->
                Optional.of(FirewallObstacle.of(facts, servers)
                        .orElse(Remedy.refused("these time sources do not resolve: " + names, RESOLVE, FIX)));
            case DISAGREEMENT ->
                Optional.of(Remedy.refused(
                        "the new time servers differ from the present ones by more than 0.5 s, so they would move the clock",
                        CORRECT_SERVERS));
        };
    }

    /** Refuses the policy's servers if they all need DNS servers that do not work. */
    static Optional<Remedy> ofNameServers(SourceDiagnosis diagnosis, List<String> servers) {
        boolean hasOnlyNames = !servers.isEmpty()
                && servers.stream().allMatch(server -> Cidr.parse(server).isEmpty());
        return hasOnlyNames && diagnosis.lookup() == SourceDiagnosis.Lookup.NO_RESPONSE
                ? Optional.of(unresolved(servers, diagnosis))
                : Optional.empty();
    }

    static Remedy silent(Synchronized.Facts facts, List<String> servers) {
        return FirewallObstacle.of(facts, servers)
                .orElse(Remedy.refused(
                        "these time sources do not respond, or are not synchronized themselves: "
                                + Plural.list(servers, 5),
                        ALLOW_NTP,
                        FIX));
    }

    static Remedy authenticatedServer(FormerServer server) {
        return Remedy.refused(
                "chrony cannot take over the time server %s, which uses authentication".formatted(server.describe()),
                "repair that daemon: systemctl status " + server.daemon(),
                Advice.or(
                        "install chrony manually, and add that server with its option nts or key to /etc/chrony/chrony.conf"));
    }

    static Remedy invalidFormerServer(FormerServer server) {
        return Remedy.refused(
                "chrony cannot take over the time server %s, which is not a valid host name"
                        .formatted(server.describe()),
                "repair that daemon: systemctl status " + server.daemon(),
                Advice.or(LIST_SERVERS));
    }

    /** For a synchronized daemon other than chrony, which lacks the policy's servers. */
    static Remedy workingDaemon(String daemon, List<String> servers) {
        String names = String.join(" ", servers);
        String edit = switch (daemon) {
            case "systemd-timesyncd" ->
                "printf '\\n[Time]\\nNTP=%s\\n' | install -D -m 644 /dev/stdin /etc/systemd/timesyncd.conf.d/time-servers.conf"
                        .formatted(names);
            case "openntpd" -> "printf '\\nserver %%s\\n' %s >>/etc/openntpd/ntpd.conf".formatted(names);
            case "ntp" -> "printf '\\nserver %%s iburst\\n' %s >>/etc/ntp.conf".formatted(names);
            default -> "printf '\\nserver %%s iburst\\n' %s >>/etc/ntpsec/ntp.conf".formatted(names);
        };
        return Remedy.refused(
                "holdfast does not replace a working %s, and a restart of it can step the clock".formatted(daemon),
                "make sure that these servers have the same time as the node",
                Advice.onNode("add them to " + daemon, "%s && systemctl restart %s".formatted(edit, daemon)));
    }

    /** For another daemon whose sources do not respond. chrony would only query the same ones. */
    static Remedy cutOff(TimeState state) {
        String daemon = String.join(" and ", state.active());
        List<String> names = state.formerServers().orElse(List.of()).stream()
                .map(FormerServer::name)
                .toList();
        return Remedy.refused(
                "no time source of %s responds, and the policy lists no others".formatted(daemon),
                LIST_SERVERS,
                FIX,
                Advice.or("make sure that the node can resolve its time servers and reach them on UDP port 123"
                        + (names.isEmpty()
                                ? ""
                                : " (%s)".formatted(Clean.line(Plural.list(names, 4), TextSize.VALUE)))));
    }

    /** Proposes the servers that the owner has entered in a file that no daemon reads. */
    static Remedy namingUnreadServers(Remedy remedy, List<String> unread) {
        if (unread.isEmpty()) {
            return remedy;
        }
        String note = "no installed time daemon reads /etc/ntp.conf, which names " + Plural.list(unread, 4);
        if (!(remedy instanceof Remedy.Refused refused)) {
            return ((Remedy.Steps) remedy).noting("%s", note);
        }
        List<CharSequence> steps = new ArrayList<>();
        steps.add(PolicyEntry.addAll(PolicyKeys.TIME_SERVERS, unread)
                .step("list the servers of /etc/ntp.conf in the policy, because no time daemon reads that file"));
        for (Advice step : refused.instead()) {
            if (!step.equals(LIST_SERVERS)) {
                steps.add(step);
            }
        }
        return new Remedy.Refused(refused.why() + "; " + note, steps, Optional.empty());
    }

    /** For a running chrony without a source, if the policy lists none either. Names the cause that the scan shows. */
    static Remedy withoutServers(TimeState.Chrony chrony, SourceDiagnosis diagnosis) {
        List<ConfiguredSource> configured = Stream.concat(
                        diagnosis.lines().stream().map(line -> new ConfiguredSource(line.name(), line.usesNts())),
                        chrony.configured().stream())
                .distinct()
                .toList();
        List<PolledSource> polled = chrony.polled();
        List<String> nts = configured.stream()
                .filter(ConfiguredSource::usesNts)
                .map(ConfiguredSource::name)
                .toList();
        if (polled.isEmpty() && configured.isEmpty()) {
            return Remedy.refused(
                    "chrony has no time source that resolves, and the policy lists no others", LIST_SERVERS, FIX);
        }
        if (polled.isEmpty()) {
            return unresolved(configured.stream().map(ConfiguredSource::name).toList(), diagnosis);
        }
        if (!nts.isEmpty()) {
            return Remedy.refused(
                    "chrony has not selected the NTS source %s, which blocks all plain sources while it fails"
                            .formatted(Clean.line(Plural.list(nts, 4), TextSize.VALUE)),
                    "make sure that it is reachable on TCP port 4460 and UDP port 123: chronyc -N authdata",
                    RESTART);
        }
        if (!chrony.distant().isEmpty()) {
            return Remedy.refused(
                    "chrony rejects %s, whose root distance exceeds its maxdistance, as is common for a Windows server"
                            .formatted(Clean.line(Plural.list(chrony.distant(), 4), TextSize.VALUE)),
                    LIST_SERVERS,
                    FIX,
                    Advice.or(ACCEPT_DISTANCE));
        }
        if (polled.stream().anyMatch(PolledSource::responds)) {
            return Remedy.refused(
                    "a time source responds, but chrony does not use it, and the policy lists no others",
                    LIST_SERVERS,
                    FIX,
                    Advice.or("show the reason, and correct that source: chronyc -n selectdata -a -v"));
        }
        List<String> lines = diagnosis.lines().stream()
                .map(SourceDiagnosis.SourceLine::describe)
                .toList();
        return Remedy.refused(
                "none of chrony's time sources responds%s, and the policy lists no others"
                        .formatted(lines.isEmpty() ? "" : " (%s)".formatted(Plural.list(lines, 2))),
                LIST_SERVERS,
                FIX,
                Advice.or("allow UDP port 123 to the current sources: chronyc -n sources"));
    }

    private static Remedy unresolved(List<String> names, SourceDiagnosis diagnosis) {
        String reason = "chrony has not resolved " + Clean.line(Plural.list(names, 4), TextSize.VALUE);
        String lookup = "getent hosts " + Shell.quote(Clean.line(names.getFirst(), TextSize.VALUE));
        List<CharSequence> steps = new ArrayList<>();
        String cause = switch (diagnosis.lookup()) {
            case RESOLVES -> ", although the node can resolve that name now";
            case NO_RESPONSE -> {
                steps.add(Advice.onNode(diagnosis.correctNameServers() + ", until this prints an address", lookup));
                yield ", because the node's DNS servers do not respond or refuse the query";
            }
            case UNKNOWN_NAME -> {
                diagnosis.lines().stream().limit(1).forEach(line -> steps.add("correct the name " + line.describe()));
                yield ", because the node's DNS servers do not know that name";
            }
            case NOT_TRIED -> {
                steps.add(Advice.onNode(
                        "correct the names or the DNS servers in /etc/resolv.conf, until this prints an address",
                        lookup));
                yield ", and the policy lists no other time source";
            }
        };
        steps.addAll(List.of(RESTART, AWAIT_SOURCE, ADDRESS.alternative("list IP addresses in the policy")));
        return new Remedy.Refused(reason + cause, steps, Optional.empty());
    }
}
