/** Benchmarks and hardening guides, as lists of controls that refer to checks. */
@NullMarked
package holdfast.audit.framework;

import org.jspecify.annotations.NullMarked;
