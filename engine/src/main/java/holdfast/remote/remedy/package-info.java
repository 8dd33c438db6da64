/** The changes of a fix, as data that can be shown, compared, saved, applied and undone. */
@NullMarked
package holdfast.remote.remedy;

import org.jspecify.annotations.NullMarked;
