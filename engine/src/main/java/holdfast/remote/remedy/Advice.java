package holdfast.remote.remedy;

import holdfast.base.text.AdviceLayout;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One step of advice. Decisions depend on its {@link #role}, {@link #action} and {@link #loads}, never on its text.
 *
 * <p>A step that decides nothing can be written as a plain string, so methods that take steps accept any {@link
 * CharSequence}. Steps are equal only if their declarations are too, so removing duplicates never drops one.
 */
public final class Advice implements CharSequence {

    /** The command that sets up a project. */
    public static final Holdfast INIT = new Holdfast("init");

    /** Shows the differences from the approved run. A selection of checks can have an approval of its own. */
    public static final Holdfast SHOW_DRIFT = new Holdfast("scan --checks config.drift -v");

    /** The command that corrects the inventory and the overrides. */
    public static final Holdfast SYNC = new Holdfast("inventory sync");

    /** How a step relates to the steps before it. */
    public enum Role {
        RECOMMENDED(""),
        /** Another method than the steps before it. A short output omits it. */
        ALTERNATIVE("or "),
        /** An alternative that includes all later steps. */
        MANUAL_ALTERNATIVE("or manually: ");

        private final String prefix;

        Role(String prefix) {
            this.prefix = prefix;
        }

        public String prefix() {
            return prefix;
        }
    }

    /** What the step ends with, for the user to copy. */
    public sealed interface Action {
        String text();
    }

    /** The step is only a sentence. */
    public record None() implements Action {
        @Override
        public String text() {
            return "";
        }
    }

    /** A shell command for the node. */
    public record OnNode(String text) implements Action {}

    /** A holdfast command. The console adds the options that select the same nodes. */
    public record Holdfast(String arguments) implements Action {
        @Override
        public String text() {
            return "holdfast " + arguments;
        }
    }

    /** Entries of the policy. The console and the reports render them for the cluster that they concern. */
    public non-sealed interface Entries extends Action {}

    private final Role role;
    private final Action action;
    private final ServiceLoads loads;
    private final String text;

    /** Creates a step from its parts. The lead is all text before the action, including the role's prefix. */
    public Advice(Role role, String lead, Action action, ServiceLoads loads) {
        this.role = role;
        this.action = action;
        this.loads = loads;
        this.text = action instanceof None ? lead : lead + action.text();
    }

    /** Returns a step as it is, and any other text as a sentence. */
    public static Advice of(CharSequence step) {
        return step instanceof Advice typed
                ? typed
                : new Advice(Role.RECOMMENDED, step.toString(), new None(), ServiceLoads.NONE);
    }

    /** Returns a step that ends with an action. The instruction is empty if the action needs no explanation. */
    public static Advice of(String instruction, Action action) {
        String separator = action instanceof Entries ? ":\n" : ": ";
        return new Advice(
                Role.RECOMMENDED, instruction.isEmpty() ? "" : instruction + separator, action, ServiceLoads.NONE);
    }

    public static List<Advice> listOf(Collection<? extends CharSequence> steps) {
        return steps.stream().map(Advice::of).toList();
    }

    public static Advice onNode(String instruction, String command) {
        return of(instruction, new OnNode(command));
    }

    /** Returns a step whose lines are pasted together, with their own indentation. */
    public static Advice block(String instruction, Collection<String> lines) {
        return new Advice(
                Role.RECOMMENDED, instruction + ":\n", new OnNode(String.join("\n", lines)), ServiceLoads.NONE);
    }

    public static Advice holdfast(String instruction, String arguments) {
        return of(instruction, new Holdfast(arguments));
    }

    /** Returns the step as an alternative. A step for another situation, such as "or, if …", is not one. */
    public static Advice or(CharSequence step) {
        return of(step).as(Role.ALTERNATIVE);
    }

    /** Appends manual steps as one alternative to the others. */
    public static List<Advice> orManually(List<? extends CharSequence> steps, List<Advice> manual) {
        List<Advice> all = new ArrayList<>(listOf(steps));
        for (int i = 0; i < manual.size(); i++) {
            all.add(i == 0 ? manual.get(i).as(Role.MANUAL_ALTERNATIVE) : manual.get(i));
        }
        return all;
    }

    private Advice as(Role other) {
        return new Advice(other, other.prefix + lead(), action, loads);
    }

    /** Declares what the step reloads or restarts, so that {@code ReloadAdvice} withholds it if that would end an access. */
    public Advice loading(ServiceLoads services) {
        return new Advice(role, lead(), action, services);
    }

    /** Returns the step with more words at its start. */
    public Advice prefixed(String start) {
        return new Advice(role, start + lead(), action, loads);
    }

    public Advice with(Action other) {
        return new Advice(role, lead(), other, loads);
    }

    /** Returns the same step with its text rewritten, for example to sanitize it. Policy entries stay as they are. */
    public Advice reworded(UnaryOperator<String> rewrite) {
        if (rewrite.apply(text).equals(text)) {
            return this;
        }
        Action rewritten = switch (action) {
            case OnNode(var command) -> new OnNode(rewrite.apply(command));
            case Holdfast(var arguments) -> new Holdfast(rewrite.apply(arguments));
            default -> action;
        };
        String instruction = instruction();
        return new Advice(role, rewrite.apply(instruction) + lead().substring(instruction.length()), rewritten, loads);
    }

    public Role role() {
        return role;
    }

    public Action action() {
        return action;
    }

    public ServiceLoads loads() {
        return loads;
    }

    public boolean runs(Holdfast command) {
        return action.equals(command);
    }

    /** Whether the action starts on a line of its own. */
    public boolean isBlock() {
        return lead().endsWith(":\n");
    }

    private String lead() {
        return text.substring(0, text.length() - action.text().length());
    }

    /** Returns the text without the action. */
    public String instruction() {
        return action instanceof None ? text : lead().replaceFirst(":?\\s\\z", "");
    }

    /** Returns the part that may be wrapped, and the part that must stay as it is. */
    public AdviceLayout layout() {
        return action instanceof None ? AdviceLayout.of(text) : new AdviceLayout(instruction(), action.text());
    }

    /** Omits the alternatives, unless one is the first step. */
    public static List<Advice> recommended(List<Advice> steps) {
        List<Advice> kept = new ArrayList<>();
        for (Advice step : steps) {
            if (kept.isEmpty() || step.role == Role.RECOMMENDED) {
                kept.add(step);
            } else if (step.role == Role.MANUAL_ALTERNATIVE) {
                break;
            }
        }
        return kept;
    }

    @Override
    public int length() {
        return text.length();
    }

    @Override
    public char charAt(int index) {
        return text.charAt(index);
    }

    @Override
    public CharSequence subSequence(int start, int end) {
        return text.subSequence(start, end);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Advice step
                && text.equals(step.text)
                && role == step.role
                && action.equals(step.action)
                && loads.equals(step.loads);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }
}
