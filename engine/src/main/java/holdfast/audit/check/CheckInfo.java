package holdfast.audit.check;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** The {@link CheckDefinition} of a check that is written in Java. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface CheckInfo {

    /** The permanent ID, {@code AREA.NAME}. */
    String id();

    /** The desired state as a statement, without "ensure" or a final period. */
    String title();

    /** A short description of the problem, used as the headline unless the check has {@link #headlines}. */
    String problem();

    /** The headlines of a check that can find several kinds of fault, the worst first. The first match counts. */
    Headline[] headlines() default {};

    Severity severity();

    /** Tags for {@code --tags}, in addition to the area, which is always a tag. */
    String[] tags() default {};

    /** The sources of the requirement, such as {@code sshd_config(5) PermitRootLogin}. Controls belong in framework files. */
    String[] references();

    /** What it reads, if it has no probe under the built-in profiles. Otherwise each probe states its own sources. */
    String sources() default "";

    /** Whether the check is specific to Proxmox VE and is skipped on other machines. */
    boolean proxmoxOnly() default true;

    /** The {@link ChecksVersion} that introduced the check. */
    int since() default 1;
}
