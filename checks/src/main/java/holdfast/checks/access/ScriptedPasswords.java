package holdfast.checks.access;

import static holdfast.check.Verdict.pass;
import static holdfast.checks.access.Access.failFor;
import static holdfast.checks.access.Access.line;
import static holdfast.checks.access.Access.violation;

import holdfast.access.AccessLog;
import holdfast.access.AccessLog.Login;
import holdfast.access.Principal;
import holdfast.access.UserConfig.User;
import holdfast.check.CheckInfo;
import holdfast.check.Member;
import holdfast.check.Severity;
import holdfast.check.Verdict;
import holdfast.checks.access.Access.Violation;
import holdfast.policy.Policy;
import holdfast.probe.Probe;
import holdfast.probe.Reading;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** A script that logs in has a password in it, which can do all that its user can, and cannot be taken from it alone. */
@CheckInfo(
        title = "The API log shows no repeated password logins by scripts",
        problem = "A script logs in with a password",
        severity = Severity.MEDIUM,
        tags = {"accounts", "tokens"},
        references = {
            "pve-http-server src/PVE/APIServer/AnyEvent.pm: /var/log/pveproxy/access.log",
            "pve-manager www/manager6/Workspace.js: how the web interface renews its ticket",
            "Proxmox VE Administration Guide, User Management, API Tokens"
        })
public final class ScriptedPasswords implements AccessCheck {

    /** A person with an app on a phone logs in less often in a day. */
    private static final int OFTEN = 5;

    /** On so many days nobody logs in at the same minute by chance. */
    private static final int DAYS = 3;

    @Override
    public Probe<Access.Facts> probe(Policy policy) {
        return Access.FILES_AND_LOG;
    }

    @Override
    public Verdict judge(List<Member<Access.Facts>> members, Policy policy) {
        return Access.judge(members, ScriptedPasswords::judge);
    }

    private static Verdict judge(Access access) {
        Map<String, List<Login>> logins = access.readLogs().logins().stream()
                .collect(Collectors.groupingBy(
                        login -> login.who() + "\t" + login.address(), TreeMap::new, Collectors.toList()));
        List<Violation> scripts = new ArrayList<>();
        for (List<Login> some : logins.values()) {
            access.config()
                    .user(some.getFirst().who())
                    .flatMap(user -> habit(some).map(habit -> violationOf(access, user, some.getFirst(), habit)))
                    .ifPresent(scripts::add);
        }
        if (!scripts.isEmpty()) {
            return failFor("passwords in scripts, by the way they log in", scripts)
                    .expected("a token for each script, with the rights that its calls need");
        }
        return switch (access.log()) {
            case Reading.Unknown<AccessLog>(var why) -> access.unknown(why);
            case Reading.Known<AccessLog> log ->
                pass("nobody logs in by password again and again without the web interface");
        };
    }

    /** What tells a script from a person, in what came from one address for one user. */
    private static Optional<String> habit(List<Login> logins) {
        Optional<String> regular = regular(logins);
        if (regular.isPresent() || logins.stream().anyMatch(Login::browser)) {
            return regular;
        }
        return logins.stream()
                .max(Comparator.comparingLong(Login::times))
                .filter(day -> day.times() >= OFTEN)
                .map(day -> "%d times on %s".formatted(day.times(), day.day()));
    }

    /** The minute at which somebody came on several days; a script may take a moment longer to begin. */
    private static Optional<String> regular(List<Login> logins) {
        Map<LocalTime, SortedSet<LocalDate>> minutes = new TreeMap<>();
        for (Login login : logins) {
            for (LocalTime minute : login.minutes()) {
                minutes.computeIfAbsent(minute, time -> new TreeSet<>()).add(login.day());
                minutes.computeIfAbsent(minute.plusMinutes(1), time -> new TreeSet<>())
                        .add(login.day());
            }
        }
        return minutes.entrySet().stream()
                .filter(minute -> minute.getValue().size() >= DAYS)
                .findFirst()
                .map(minute -> "at about %s on %d days"
                        .formatted(minute.getKey(), minute.getValue().size()));
    }

    private static Violation violationOf(Access access, User user, Login login, String habit) {
        return violation(
                        Fault.of("scripted-login", user.id()).with("address", login.address()),
                        "%s from %s".formatted(user.id(), login.address()),
                        line(
                                user.line(),
                                "user %s logged in from %s %s, without the web interface"
                                        .formatted(user.id(), login.address(), habit)),
                        "give the script a token with the rights that its calls need, and hand its secret over once: holdfast token create 'NAME@pve!NAME' --role ROLE --path PATH --secret-file FILE",
                        "when it uses that, change the password, which stood in a file: pveum passwd "
                                + PveumAdvice.word(user.id()))
                .as(access.isAdministrative(Principal.user(user.id())) ? Severity.HIGH : Severity.MEDIUM);
    }
}
