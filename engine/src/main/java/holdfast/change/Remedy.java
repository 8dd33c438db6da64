package holdfast.change;

import com.google.errorprone.annotations.FormatMethod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What a check offers for a failure on one node or cluster. */
public sealed interface Remedy {

    /**
     * What a person does to the same end, in order, so that advice and plan cannot say two things. Commands stop at the
     * first one that fails. The files of {@link #written} belong before the last step.
     */
    List<String> advice();

    /** The same remedy, told to a person in these words. */
    Remedy advising(List<String> steps);

    /** The files that are rendered from templates. */
    List<Change.WriteFile> written();

    /**
     * Changes that mend it.
     *
     * @param changes what is done; the engine sorts it by kind and keeps the order within a kind
     * @param risk what it can break
     * @param needs what has to hold before it may be done
     * @param judgedBeforeReload whether the check reads files that a service has not read yet, so that the merged
     *     result can be judged before it takes effect
     * @param settle how long it may take until the check passes after the change
     * @param notes what the operator should know before saying yes, a sentence each
     * @param byHand what a person does in the place of all changes; empty where each change says it
     * @param member the member, by its name in the inventory, on which a cluster's check wants it done; empty where any will do
     */
    record Steps(
            List<Change> changes,
            FixRisk risk,
            Set<Need> needs,
            boolean judgedBeforeReload,
            Duration settle,
            List<String> notes,
            List<String> byHand,
            Optional<String> member)
            implements Remedy {

        public Steps {
            changes = List.copyOf(changes);
            needs = Set.copyOf(needs);
            notes = List.copyOf(notes);
            byHand = List.copyOf(byHand);
        }

        @Override
        public Steps advising(List<String> steps) {
            return new Steps(changes, risk, needs, judgedBeforeReload, settle, notes, steps, member);
        }

        @Override
        public List<String> advice() {
            if (!byHand.isEmpty()) {
                return byHand;
            }
            List<String> steps = new ArrayList<>();
            if (needs.contains(Need.BREAK_GLASS)) {
                steps.add("make sure that another user can log in by key and become root");
            }
            edits(false).forEach(steps::add);
            List<String> commands = new ArrayList<>();
            typed(Change.Validate.class).forEach(commands::add);
            List<String> live = edits(true).toList();
            // A validation comes before a live edit only if there is an earlier edit for it to validate.
            if (!live.isEmpty() && !commands.isEmpty() && edits(false).findAny().isPresent()) {
                steps.add(chain(commands));
                commands.clear();
            }
            steps.addAll(live);
            typed(Change.Run.class).forEach(commands::add);
            typed(Change.Reload.class).forEach(commands::add);
            if (!commands.isEmpty()) {
                steps.add(chain(commands));
            }
            return steps;
        }

        @Override
        public List<Change.WriteFile> written() {
            return changes.stream()
                    .filter(Change.WriteFile.class::isInstance)
                    .map(Change.WriteFile.class::cast)
                    .toList();
        }

        private Stream<String> edits(boolean live) {
            return changes.stream()
                    .filter(Change.EditFile.class::isInstance)
                    .map(Change.EditFile.class::cast)
                    .filter(edit -> edit.live() == live)
                    .flatMap(edit -> edit.byHand().lines());
        }

        private Stream<String> typed(Class<? extends Change> kind) {
            return changes.stream()
                    .filter(kind::isInstance)
                    .map(change -> switch (change) {
                        case Change.Validate validate -> validate.byHand();
                        case Change.Run run -> run.byHand();
                        case Change.Reload reload -> reload.byHand();
                        case Change.WriteFile write -> "";
                        case Change.EditFile edit -> "";
                        case Change.Rescue rescue -> "";
                        case Change.SideEffect effect -> "";
                    })
                    .filter(command -> !command.isEmpty());
        }

        /** On one line, so that it can be pasted. What is more than one command by itself keeps its own order. */
        private static String chain(List<String> commands) {
            if (commands.size() == 1) {
                return commands.get(0);
            }
            List<String> links = commands.stream()
                    .map(command -> command.contains("||") || command.contains(";") || command.contains("\n")
                            ? "{ %s; }".formatted(command)
                            : command)
                    .toList();
            return String.join(" && ", links);
        }

        /** Only these of its changes, with what they need. */
        public Steps part(List<Change> some, Set<Need> needed) {
            return new Steps(some, risk, needed, judgedBeforeReload, settle, notes, byHand, member);
        }

        /** It can cut off access. */
        public Steps guarded() {
            return new Steps(changes, FixRisk.GUARDED, needs, judgedBeforeReload, settle, notes, byHand, member);
        }

        /** Done on this member of the cluster, and on no other. */
        public Steps on(String node) {
            return new Steps(changes, risk, needs, judgedBeforeReload, settle, notes, byHand, Optional.of(node));
        }

        public Steps needing(Need need) {
            Set<Need> all = EnumSet.of(need);
            all.addAll(needs);
            return new Steps(changes, risk, all, judgedBeforeReload, settle, notes, byHand, member);
        }

        /** The check reads the files, not the service: it is asked before the reload too. */
        public Steps judgedFirst() {
            return new Steps(changes, risk, needs, true, settle, notes, byHand, member);
        }

        public Steps settlingWithin(Duration limit) {
            return new Steps(changes, risk, needs, judgedBeforeReload, limit, notes, byHand, member);
        }

        @FormatMethod
        public Steps noting(String note, Object... args) {
            List<String> all = new ArrayList<>(notes);
            all.add(note.formatted(args));
            return new Steps(changes, risk, needs, judgedBeforeReload, settle, all, byHand, member);
        }
    }

    /**
     * A fix exists, but it would do harm here, or only a person can tell what is right.
     *
     * @param why the harm, as a sentence
     * @param instead what to do about it, in order
     * @param then what mends it after that; empty where that is part of {@code instead}, or depends on it
     */
    record Refused(String why, List<String> instead, Optional<Steps> then) implements Remedy {
        public Refused {
            instead = List.copyOf(instead);
        }

        @Override
        public Refused advising(List<String> steps) {
            return new Refused(why, steps, Optional.empty());
        }

        public Refused then(Steps steps) {
            return new Refused(why, instead, Optional.of(steps));
        }

        @Override
        public List<String> advice() {
            List<String> steps = new ArrayList<>(instead);
            then.map(Steps::advice).filter(after -> !after.isEmpty()).ifPresent(after -> {
                steps.add("or by hand: " + after.get(0));
                steps.addAll(after.subList(1, after.size()));
            });
            return steps;
        }

        @Override
        public List<Change.WriteFile> written() {
            return then.map(Steps::written).orElse(List.of());
        }
    }

    /** What has to hold before a remedy may be applied; the engine finds out. */
    enum Need {
        /**
         * A user other than root, with a key that does not live on the cluster file system, logs in and becomes
         * root: every one of {@code sshd.break_glass}, or this run's own login where the policy names none.
         */
        BREAK_GLASS,
        /** Every member of the cluster was read in this run, since the change reaches all of them at once. */
        EVERY_MEMBER
    }

    /** Changes that need nothing else, and whose effect is seen within ten seconds. */
    static Steps steps(Change... changes) {
        return new Steps(
                List.of(changes),
                FixRisk.SAFE,
                Set.of(),
                false,
                Duration.ofSeconds(10),
                List.of(),
                List.of(),
                Optional.empty());
    }

    /** @param instead what to do about it */
    static Refused refused(String why, String... instead) {
        return new Refused(why, List.of(instead), Optional.empty());
    }
}
