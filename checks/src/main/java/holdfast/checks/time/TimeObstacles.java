package holdfast.checks.time;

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

/**
 * Refuses the time fix with advice for the cause that was found.
 *
 * @param fix the result if there is no obstacle
 * @param isRunning whether chrony is running
 * @param ignoresServers whether chrony's configuration keeps it from reading the policy's servers
 * @param slewManually the steps for an offset that is too large for the fix
 */
record TimeObstacles(Remedy.Steps fix, boolean isRunning, boolean ignoresServers, List<CharSequence> slewManually)
        implements Function<List<String>, Remedy> {

    private static final PolicyEntry SERVER = PolicyEntry.add(PolicyKeys.TIME_SERVERS, PolicyEntry.Placeholder.SERVER);
    private static final PolicyEntry ADDRESS =
            PolicyEntry.add(PolicyKeys.TIME_SERVERS, PolicyEntry.Placeholder.ADDRESS);

    static final Advice LIST_SERVERS = SERVER.step("list NTP servers in the policy");

    private static final Advice ALLOW_NTP =
            SERVER.step("allow UDP port 123 from the node to a working server, and list that in the policy");
    private static final Advice RESOLVE =
            ADDRESS.step("correct the names or the node's DNS servers, or list IP addresses in the policy");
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
            return Optional.of(Remedy.refused(
                    "chronyd rejects its configuration: " + why, "fix the line that this command reports: chronyd -p"));
        }
        if (chrony.readsSources().orThrow()) {
            return Optional.empty();
        }
        return Optional.of(Remedy.refused(
                "the chrony configuration does not include %s, so a file there would have no effect"
                        .formatted(TimeState.SOURCES),
                INCLUDE_SOURCES,
                RESTART));
    }

    /** Refuses the policy's servers if the scan has found that the plan would. */
    static Optional<Remedy> ofTrial(TimeSources.Trial trial, List<String> servers) {
        String names = Plural.list(servers, 5);
        return switch (trial) {
            case NONE, AGREEMENT -> Optional.empty();
            case NO_RESPONSE -> Optional.of(silent(servers));
            case UNRESOLVED -> Optional.of(Remedy.refused("these time sources do not resolve: " + names, RESOLVE));
            case DISAGREEMENT ->
                Optional.of(Remedy.refused(
                        "the new time servers differ from the present ones by more than 0.5 s, so they would move the clock",
                        CORRECT_SERVERS));
        };
    }

    static Remedy silent(List<String> servers) {
        return Remedy.refused(
                "these time sources do not respond, or are not synchronized themselves: " + Plural.list(servers, 5),
                ALLOW_NTP);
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
    static Remedy withoutServers(TimeState.Chrony chrony) {
        List<ConfiguredSource> configured = chrony.configured();
        List<PolledSource> polled = chrony.polled();
        List<String> nts = configured.stream()
                .filter(ConfiguredSource::usesNts)
                .map(ConfiguredSource::name)
                .toList();
        if (polled.isEmpty() && configured.isEmpty()) {
            return Remedy.refused(
                    "chrony has no time source that resolves, and the policy lists no others", LIST_SERVERS);
        }
        if (polled.isEmpty()) {
            List<String> names = configured.stream().map(ConfiguredSource::name).toList();
            return Remedy.refused(
                    "chrony has not resolved %s, and the policy lists no other time source"
                            .formatted(Clean.line(Plural.list(names, 4), TextSize.VALUE)),
                    "correct the names or the node's DNS servers, until this prints an address: getent hosts "
                            + Shell.quote(Clean.line(names.getFirst(), TextSize.VALUE)),
                    RESTART,
                    ADDRESS.alternative("list IP addresses in the policy"));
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
                    Advice.or(ACCEPT_DISTANCE));
        }
        if (polled.stream().anyMatch(PolledSource::responds)) {
            return Remedy.refused(
                    "a time source responds, but chrony does not use it, and the policy lists no others",
                    LIST_SERVERS,
                    Advice.or("show the reason, and correct that source: chronyc -n selectdata -a -v"));
        }
        return Remedy.refused(
                "none of chrony's time sources responds, and the policy lists no others",
                LIST_SERVERS,
                Advice.or("allow UDP port 123 to the current sources: chronyc -n sources"));
    }
}
