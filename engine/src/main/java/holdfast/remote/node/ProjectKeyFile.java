package holdfast.remote.node;

import java.nio.file.Path;

/**
 * A project's {@code known_hosts} file. A host for which it has keys must present one of them.
 *
 * @param isTrusted whether that is also enough; otherwise the user must know the host too
 */
public record ProjectKeyFile(Path path, boolean isTrusted) {}
