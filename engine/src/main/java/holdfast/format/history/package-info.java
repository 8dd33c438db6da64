/** Migrates the tables of the history, and upgrades the JSON of stored runs and of reports in memory. */
@NullMarked
package holdfast.format.history;

import org.jspecify.annotations.NullMarked;
