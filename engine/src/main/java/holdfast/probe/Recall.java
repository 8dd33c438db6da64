package holdfast.probe;

import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** What the last answer of the same machine is good for. */
public sealed interface Recall {

    Recall NOTHING = new Nothing();

    Recall DAILY = new Daily(answer -> true);

    /** It is asked at every visit. */
    record Nothing() implements Recall {}

    /**
     * An expensive command, whose output is cached for the day (UTC). A script that calls {@code inputs} of {@code sections.pl} is
     * started by every scan, and continues only if those files have changed.
     *
     * @param lasts whether an output may be cached; that of an outage may not
     */
    record Daily(Predicate<String> lasts) implements Recall {

        /**
         * A scan tells it in {@code before} how many members may ask a server at once. Where more would, it ends with this status
         * (EX_TEMPFAIL), and is run again in its turn, without the number.
         */
        public static final int DEFERRED = 75;

        /** The exit status of a script whose inputs are those of the cached output. */
        public static final int UNCHANGED = 76;
    }

    /**
     * It goes on from there: the command finds a few words of its last answer in the variable {@code before}.
     *
     * @param before those words, from the last answer
     * @param together the last answer and the new one as one
     */
    record Continued(UnaryOperator<String> before, BinaryOperator<String> together) implements Recall {}
}
