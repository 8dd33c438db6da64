package holdfast.operation.grant;

import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.operation.grant.Traces.Origin;
import holdfast.operation.grant.Traces.Running;
import holdfast.operation.grant.WritableCluster.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Describes what a departing user still runs on a node. Disabling a user or an account ends none of it. */
final class OpenSessions {

    /** Other programs that run as root may serve guests, such as a backup or a storage client. */
    private static final Pattern SHELL = Pattern.compile("(ba|da|z|k|fi|t?c)?sh|su|sudo|(?i:screen)|tmux.*");

    private OpenSessions() {}

    static List<FollowUp> on(Member member, Traces traces, List<String> accounts) {
        List<FollowUp> all = new ArrayList<>();
        String node = member.name();
        Predicate<Running> isShell = process -> SHELL.matcher(process.program()).matches();
        for (String account : accounts) {
            List<Running> own = select(traces, account, process -> process.origin() == Origin.OWN);
            List<Running> nested = select(traces, account, process -> process.origin() == Origin.NESTED);
            Predicate<Running> isForeign =
                    process -> process.origin() == Origin.SESSION || process.origin() == Origin.STARTED;
            List<Running> shells = select(traces, account, isForeign.and(isShell));
            // The sshd processes of a session end with it.
            Predicate<Running> isOther = isForeign
                    .and(isShell.negate())
                    .and(process -> own.isEmpty() || !process.program().startsWith("sshd"));
            List<Running> inSession =
                    select(traces, account, isOther.and(process -> process.origin() == Origin.SESSION));
            List<Running> others = select(traces, account, isOther.and(process -> process.origin() == Origin.STARTED));
            String advice = (inSession.isEmpty() && others.isEmpty()
                            ? ""
                            : "Ending a session interrupts what runs in it, so let any work on guests finish first. ")
                    + "End them as root on that node:";
            if (!own.isEmpty()) {
                all.add(FollowUp.step(
                        "%s has processes on %s: %s. %s".formatted(account, node, names(own), advice),
                        // Without the namespace, pkill also ends the processes of containers that use the same UID.
                        "pkill -KILL --ns 1 --nslist pid -u " + Shell.word(account)));
            }
            if (!nested.isEmpty()) {
                all.add(FollowUp.step(
                        "%s has processes in another PID namespace on %s: %s. %s"
                                .formatted(account, node, names(nested), advice),
                        "kill -KILL " + pids(nested, " ")));
            }
            if (!shells.isEmpty()) {
                all.add(FollowUp.step(
                        "%s has shells under another account on %s: %s. %s"
                                .formatted(account, node, names(shells), advice),
                        "kill -KILL " + pids(shells, " ")));
            }
            if (!inSession.isEmpty()) {
                // A daemon or a storage client that was started by hand also stays in the session.
                all.add(FollowUp.step(
                        "the sessions of %s have processes under another account on %s: %s. Let any work on guests finish, and restart from your own login what guests or the node need. End only the rest. To show them there:"
                                .formatted(account, node, names(inSession)),
                        "ps -f -p " + pids(inSession, ",")));
            }
            if (!others.isEmpty()) {
                all.add(FollowUp.review(
                        "%s started processes under another account on %s: %s. Guests may depend on them. To show them there:"
                                .formatted(account, node, names(others)),
                        "ps -f -p " + pids(others, ",")));
            }
        }
        for (String task : traces.consoles()) {
            all.add(FollowUp.step(
                    "the user has an open console on %s. Close it as root on that node:".formatted(node),
                    "pvesh delete "
                            + Shell.quoteLatin1("/nodes/%s/tasks/%s"
                                    .formatted(member.membership().nodeName(), task))));
        }
        return all;
    }

    private static List<Running> select(Traces traces, String account, Predicate<Running> test) {
        return traces.processes().stream()
                .filter(process -> process.account().equals(account))
                .filter(test)
                .toList();
    }

    private static String names(List<Running> processes) {
        return Plural.list(processes.stream().map(Running::program).distinct().toList(), 8);
    }

    private static String pids(List<Running> processes, String separator) {
        return processes.stream().limit(200).map(process -> "" + process.pid()).collect(Collectors.joining(separator));
    }
}
