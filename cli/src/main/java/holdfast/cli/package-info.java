/** The entry point and the standalone commands. No code outside {@code holdfast.cli} prints, prompts or exits. */
@NullMarked
package holdfast.cli;

import org.jspecify.annotations.NullMarked;
