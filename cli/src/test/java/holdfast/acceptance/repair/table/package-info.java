/** The table of repairs, with one class for each subject. It runs only with {@code ./verify --against INVENTORY repairs}. */
@NullMarked
package holdfast.acceptance.repair.table;

import org.jspecify.annotations.NullMarked;
