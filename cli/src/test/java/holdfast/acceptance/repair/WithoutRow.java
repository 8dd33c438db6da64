package holdfast.acceptance.repair;

import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Says why the table of repairs has no row for a kind of fault. It identifies the kind as {@link RepairRow} does. */
@Repeatable(WithoutRow.Several.class)
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface WithoutRow {

    String check();

    String fault() default "";

    String reason();

    /** Holds the repeated annotations of a class. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.TYPE)
    @interface Several {
        WithoutRow[] value();
    }
}
