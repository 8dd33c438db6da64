/** The history of all runs as a hash chain in SQLite or PostgreSQL. Only this package and its migrations use JDBC. */
@NullMarked
package holdfast.output.store;

import org.jspecify.annotations.NullMarked;
