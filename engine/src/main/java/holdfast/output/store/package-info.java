/** The history of all runs as a hash chain in SQLite or PostgreSQL. This is the only package that uses JDBC. */
@NullMarked
package holdfast.output.store;

import org.jspecify.annotations.NullMarked;
