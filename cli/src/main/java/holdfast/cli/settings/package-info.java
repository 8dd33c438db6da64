/** Settings from the user's file, the environment and the project file, which apply when no option overrides them. */
@NullMarked
package holdfast.cli.settings;

import org.jspecify.annotations.NullMarked;
