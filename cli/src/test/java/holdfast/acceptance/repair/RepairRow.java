package holdfast.acceptance.repair;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Test;

/** Marks a row of the table of repairs, and names the fault that it stages. The row fails if the scan finds another kind. */
@Test
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface RepairRow {

    String check();

    /** The first words of the fault's subject, which select one of the check's headlines. Empty if the check has none. */
    String fault() default "";
}
