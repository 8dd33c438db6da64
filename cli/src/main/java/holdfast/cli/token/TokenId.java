package holdfast.cli.token;

import holdfast.cli.console.UsageError;
import holdfast.model.access.Principal;
import picocli.CommandLine.ITypeConverter;

/** Parses a token id on the command line. */
final class TokenId implements ITypeConverter<Principal> {

    @Override
    public Principal convert(String text) {
        if (text.startsWith("-")) {
            throw new UsageError(
                    "'%s' starts with a dash, which pveum would treat as an option; use the web interface instead"
                            .formatted(text));
        }
        return Principal.parse(text)
                .filter(subject -> subject.kind() == Principal.Kind.TOKEN)
                .orElseThrow(() -> new UsageError(
                        "'%s' is not a valid token ID; use USER@REALM!NAME, such as 'ci@pve!deploy' (quoted, because ! is special in the shell); NAME starts with a letter and has at least two characters"
                                .formatted(text)));
    }
}
