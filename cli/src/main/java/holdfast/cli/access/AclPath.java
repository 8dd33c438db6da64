package holdfast.cli.access;

import holdfast.cli.console.UsageError;
import holdfast.model.access.AclPaths;
import holdfast.model.access.UserConfig;
import picocli.CommandLine.ITypeConverter;

/** Validates an ACL path and normalizes it as the API does. */
public final class AclPath implements ITypeConverter<String> {

    @Override
    public String convert(String text) {
        String normal = UserConfig.path(text).orElse("");
        if (!text.startsWith("/") || !AclPaths.isKnown(normal)) {
            throw new UsageError(
                    "'%s' is not a valid ACL path; use one of %s, or a path below them such as /vms/100 or /storage/local"
                            .formatted(text, String.join(", ", AclPaths.TOP)));
        }
        return normal;
    }
}
