/** What a running service would do with its present files, if it were reloaded or restarted. */
@NullMarked
package holdfast.model.service;

import org.jspecify.annotations.NullMarked;
