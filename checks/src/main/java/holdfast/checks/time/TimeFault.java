package holdfast.checks.time;

import static holdfast.audit.check.Verdict.fail;

import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A reason why {@link Synchronized} fails. */
sealed interface TimeFault {

    Verdict.Fail failure(Synchronized.Facts facts, Policy policy);

    /** A program adjusts the clock outside the systemd units of the time daemons. */
    record UnmanagedDaemon(List<String> processes, List<String> active) implements TimeFault {

        /** As {@code state.pl} prints it. */
        private static final Pattern PROCESS_ID = Pattern.compile("\\(process (\\d+)\\)$");

        @Override
        public Verdict.Fail failure(Synchronized.Facts facts, Policy policy) {
            List<String> programs =
                    processes.stream().map(line -> line.split(" ", 2)[0]).toList();
            return fail("%s is running outside its systemd service and %s", names(), effect())
                    .comparedOn("unmanaged-daemon", programs)
                    .comparedOn("daemon", active)
                    .expected(oneSynchronizedDaemon(policy))
                    .actual(names())
                    .evidence(statuses(facts))
                    .remedy(remedy());
        }

        private String names() {
            return String.join(", ", processes);
        }

        private String effect() {
            return active.isEmpty()
                    ? "will not start at the next boot"
                    : "conflicts with " + String.join(" and ", active);
        }

        private Remedy remedy() {
            String ids = processes.stream()
                    .map(PROCESS_ID::matcher)
                    .flatMap(Matcher::results)
                    .map(id -> id.group(1))
                    .collect(Collectors.joining(" "));
            List<CharSequence> steps = new ArrayList<>();
            steps.add(Advice.onNode(
                    "show what has started the process, so that you can keep it from starting again",
                    "systemctl status " + ids));
            steps.add(Advice.onNode("end the process", "kill " + ids));
            if (active.isEmpty()) {
                steps.add(TimeObstacles.FIX);
            }
            return new Remedy.Refused(
                    "%s may have been started intentionally".formatted(names()), steps, Optional.empty());
        }
    }

    record NoDaemon(boolean isChronyMasked) implements TimeFault {
        @Override
        public Verdict.Fail failure(Synchronized.Facts facts, Policy policy) {
            return fail("no time daemon is running%s", isChronyMasked ? ": chrony.service is masked" : "")
                    .comparedOn(isChronyMasked ? "chrony-masked" : "no-daemon")
                    .expected(oneSynchronizedDaemon(policy))
                    .actual("chrony, systemd-timesyncd, ntpsec and openntpd are all inactive")
                    .remedy(ChronyFix.of(facts, policy));
        }
    }

    record SeveralDaemons(List<String> daemons) implements TimeFault {
        @Override
        public Verdict.Fail failure(Synchronized.Facts facts, Policy policy) {
            return fail("%d conflicting time daemons are running: %s", daemons.size(), String.join(", ", daemons))
                    .comparedOn("several-daemons", daemons)
                    .expected(oneSynchronizedDaemon(policy))
                    .actual(String.join(" and ", daemons))
                    .evidence(statuses(facts))
                    .remedy(ChronyFix.of(facts, policy));
        }
    }

    record NotSynchronized(String daemon, DaemonStatus status) implements TimeFault {
        @Override
        public Verdict.Fail failure(Synchronized.Facts facts, Policy policy) {
            return fail("the clock is not synchronized: %s", status.detail())
                    .comparedOn(status.state(), daemon)
                    .expected(oneSynchronizedDaemon(policy))
                    .actual(status.detail())
                    .evidence(statuses(facts))
                    .remedy(ChronyFix.of(facts, policy));
        }
    }

    record OffsetTooLarge(String daemon, String source, double millis, int limit) implements TimeFault {
        @Override
        public Verdict.Fail failure(Synchronized.Facts facts, Policy policy) {
            return fail("the clock is %.1f ms off from %s, which exceeds the limit of %d ms", millis, source, limit)
                    .comparedOn("offset-too-large", daemon)
                    .comparedOn("max-offset-ms", limit)
                    .expected(oneSynchronizedDaemon(policy))
                    .actual("%.1f ms".formatted(millis))
                    .evidence(statuses(facts))
                    .advice(awaitSlew());
        }

        private CharSequence awaitSlew() {
            return daemon.equals("chrony")
                    ? Advice.onNode(
                            "never step the clock of a running cluster member; wait until chrony has slewed it, by at most 5 seconds per minute",
                            "chronyc waitsync 0 %d.%03d".formatted(limit / 1000, limit % 1000))
                    : "wait for the time daemon to slew the clock, then scan again; never step the clock of a running cluster member";
        }
    }

    /** The daemon has loaded these of the policy's servers, and none of them has supplied the time. */
    record SilentServers(String daemon, List<String> loaded) implements TimeFault {
        @Override
        public Verdict.Fail failure(Synchronized.Facts facts, Policy policy) {
            List<String> servers = policy.get(PolicyKeys.TIME_SERVERS);
            Remedy remedy = loaded.size() == servers.size()
                    ? TimeObstacles.ofTrial(facts, servers).orElseGet(() -> TimeObstacles.silent(facts, servers))
                    : ChronyFix.adding(daemon, facts, policy);
            return fail(
                            "%s has never received the time from the policy's time servers: %s",
                            daemon, Plural.list(loaded, 5))
                    .comparedOn("silent-servers", loaded)
                    .expected("a response from one of " + Plural.list(servers, 5))
                    .actual("none since %s started".formatted(daemon))
                    .remedy(remedy);
        }
    }

    /** The daemon has these sources, and none of the policy's servers. */
    record OtherServers(String daemon, List<String> sources) implements TimeFault {
        @Override
        public Verdict.Fail failure(Synchronized.Facts facts, Policy policy) {
            List<String> servers = policy.get(PolicyKeys.TIME_SERVERS);
            return fail(
                            "%s has none of the policy's time servers among its sources: %s",
                            daemon, Plural.list(servers, 5))
                    .comparedOn("other-servers", servers)
                    .expected("one of " + Plural.list(servers, 5))
                    .actual(Plural.list(sources, 8))
                    .remedy(ChronyFix.adding(daemon, facts, policy));
        }
    }

    private static String oneSynchronizedDaemon(Policy policy) {
        return "one time daemon, synchronized to within %d ms".formatted(policy.get(PolicyKeys.TIME_MAX_OFFSET_MS));
    }

    private static List<String> statuses(Synchronized.Facts facts) {
        return facts.state().statuses().entrySet().stream()
                .map(entry -> entry.getKey() + ": " + describe(entry.getValue()))
                .sorted()
                .toList();
    }

    private static String describe(Reading<DaemonStatus> reading) {
        return switch (reading) {
            case Reading.Unknown(var why) -> why;
            case Reading.Known(var status) -> status.describe();
        };
    }
}
