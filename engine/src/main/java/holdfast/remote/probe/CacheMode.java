package holdfast.remote.probe;

import java.time.Instant;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** How a command's previous output from the same machine can be reused. */
public sealed interface CacheMode {

    CacheMode NOTHING = new Nothing(/* isRepeated= */ false);

    CacheMode TWICE = new Nothing(/* isRepeated= */ true);

    Daily DAILY = new Daily(output -> true);

    /**
     * Whether a fix may reuse the previous output, as a scan does. That requires that no remedy, gate or search for other
     * users reads the output, and that the command notices every change of a fix that affects it.
     */
    boolean isReusedByFix();

    /**
     * The command runs on every collection.
     *
     * @param isRepeated whether a shell command runs again after all others, and appends to its first output
     */
    record Nothing(boolean isRepeated) implements CacheMode {
        @Override
        public boolean isReusedByFix() {
            return false;
        }
    }

    /**
     * An expensive command, whose output is cached for the day (UTC). A script can name the files that its output depends
     * on, with the function {@code inputs} of {@code inputs.pl}. Every scan then starts it, and it exits with {@link
     * #UNCHANGED} unless one of those files has changed.
     *
     * <p>Some checks must know how long a line has been in the output, such as a pending update. The script prints such
     * lines in the section {@link #DATED}, and the controller appends their times from the history.
     *
     * @param isCacheable whether an output may be cached; that of an outage may not
     * @param dating whether and how a scan appends the section {@link #FIRST_SEEN} to the output
     * @param withDated appends the section {@link #DATED}, if the controller determines its lines
     */
    record Daily(Predicate<String> isCacheable, Dating dating, UnaryOperator<String> withDated, boolean isReusedByFix)
            implements CacheMode {

        /** The time that a new line gets. */
        public enum Dating {
            NONE,
            /** The time of the first scan that had the line, so the line is at least that old. It keeps its age while it is briefly absent. */
            FIRST_SCAN_WITH_IT,
            /** The time of the last scan without the line, so the line is at most that old. In a machine's first scan, it is the epoch. */
            LAST_SCAN_WITHOUT_IT
        }

        /** The section whose lines are dated. A line is identified by its text up to the first tab. */
        public static final String DATED = "dated";

        /**
         * Times in milliseconds since the epoch: that of the machine's first scan, and then that of each dated
         * line. {@code --deep} does not reset them.
         */
        public static final String FIRST_SEEN = "first-seen";

        /**
         * For a daily command, the variable {@code before} limits how many members may query a shared server, such as a backup server, at once. If more would, the script exits
         * with this status (EX_TEMPFAIL) and is run again later without the limit.
         */
        public static final int DEFERRED = 75;

        /** The exit status of a script whose inputs are those of the cached output. */
        public static final int UNCHANGED = 76;

        public Daily(Predicate<String> isCacheable, Dating dating, UnaryOperator<String> withDated) {
            this(isCacheable, dating, withDated, /* isReusedByFix= */ false);
        }

        public Daily(Predicate<String> isCacheable) {
            this(isCacheable, Dating.NONE);
        }

        public Daily(Predicate<String> isCacheable, Dating dating) {
            this(isCacheable, dating, UnaryOperator.identity());
        }

        /** See {@link CacheMode#isReusedByFix}. */
        public Daily reusedByFix() {
            return new Daily(isCacheable, dating, withDated, /* isReusedByFix= */ true);
        }

        /** Parses the section {@link #FIRST_SEEN}; empty without a history. */
        public static List<Instant> firstSeen(Sections sections) {
            return sections.section(FIRST_SEEN).stream()
                    .flatMap(section -> section.text().lines())
                    .takeWhile(line -> line.matches("\\d{1,15}"))
                    .map(line -> Instant.ofEpochMilli(Long.parseLong(line)))
                    .toList();
        }
    }

    /**
     * An incremental command, which receives a short summary of its previous output in the variable {@code before}.
     *
     * @param before derives that summary from the previous output
     * @param merge merges the previous and the new output
     */
    record Continued(UnaryOperator<String> before, BinaryOperator<String> merge, boolean isReusedByFix)
            implements CacheMode {

        public Continued(UnaryOperator<String> before, BinaryOperator<String> merge) {
            this(before, merge, /* isReusedByFix= */ false);
        }

        /** See {@link CacheMode#isReusedByFix}. */
        public Continued reusedByFix() {
            return new Continued(before, merge, /* isReusedByFix= */ true);
        }
    }
}
