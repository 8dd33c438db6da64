/** The steps of {@code init}: what it finds on the nodes, its prompts, and the files that it writes. */
@NullMarked
package holdfast.cli.init;

import org.jspecify.annotations.NullMarked;
