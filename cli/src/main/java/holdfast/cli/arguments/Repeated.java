package holdfast.cli.arguments;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares what an option's value is, and where the option is repeated. Every option has this annotation or {@link
 * NotRepeated}; {@code OptionDeclarationsTest} enforces that.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.FIELD)
public @interface Repeated {
    /** Whether the value names a file, which is repeated with its absolute path, or can be a secret. */
    ValueKind value() default ValueKind.TEXT;

    Journal journal() default Journal.NO;

    /** Whether a timer's scan can have the option. {@code schedule} refuses any other. */
    boolean timer() default false;

    Hint hint() default Hint.SAME_COMMAND;

    /** The options that replace this one: if the command line has one of them, the journal's value is not restored. */
    String[] unless() default {};

    /** What a run's journal does with the option. Each constant includes those between {@link #NO} and itself. */
    enum Journal {
        NO,
        /** The journal records it. */
        RECORD,
        /** {@code --resume} restores it. */
        RESUME,
        /** {@code undo} restores it. */
        UNDO
    }

    /** Which printed commands have the option. Each constant from {@link #SELECTION} on includes {@link #FIX_AFTER_SCAN}. */
    enum Hint {
        /** None, because it must not take effect twice. */
        NEVER,
        /** Those that repeat the same command. */
        SAME_COMMAND,
        /** Also the {@code fix} that follows a scan, so {@code fix} must accept it. */
        FIX_AFTER_SCAN,
        /** It selects checks. A fix that selects none of its own has it. */
        SELECTION,
        /** It changes what a fix writes. Every fix has it. */
        EVERY_FIX,
        /** It adds checks. Every scan and fix has it. */
        CHECKS,
        /** It is needed to reach the same nodes. Every command that connects to nodes has it. */
        TARGET
    }
}
