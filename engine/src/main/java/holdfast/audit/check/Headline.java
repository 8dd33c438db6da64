package holdfast.audit.check;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** The short title of one kind of fault, in {@link CheckInfo#headlines}. */
@Retention(RetentionPolicy.RUNTIME)
@Target({})
public @interface Headline {

    /** A regular expression for the first words of the fault's subject, such as {@code expired|expires-soon}. */
    String subject();

    /** Empty if such a subject only adds details to another fault. */
    String text() default "";
}
