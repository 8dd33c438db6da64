package holdfast.cli.token;

import holdfast.audit.query.AccessPoll;
import holdfast.base.text.Cidr;
import holdfast.base.text.Plural;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.InvalidOptionValueException;
import holdfast.model.access.Principal;
import holdfast.operation.token.SeenFrom;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;

/** Selects tokens by the address that used them. */
final class SeenFromOption {

    static final class Network implements ITypeConverter<Cidr> {
        @Override
        public Cidr convert(String text) {
            return Cidr.parse(text)
                    .orElseThrow(() -> new InvalidOptionValueException(
                            "an IP address or network such as 192.0.2.7 or 192.0.2.0/24", text, ""));
        }
    }

    @Option(
            names = "--seen-from",
            paramLabel = "ADDRESS",
            description = "Select the tokens that were used from this IP address or network",
            converter = Network.class)
    @NotRepeated
    private @Nullable Cidr source;

    boolean isGiven() {
        return source != null;
    }

    /** Searches the logs and the history, and reports what the result covers; empty without the option. */
    Optional<SeenFrom> search(TokenContext context, AccessPoll.OfCluster cluster) {
        if (source == null) {
            return Optional.empty();
        }
        SeenFrom seen = SeenFrom.of(source, cluster, context.history(cluster));
        Consumer<String> note = text -> context.screen().err().line("%s: %s", cluster.name(), text);
        note.accept("searched the calls from %s%s"
                .formatted(
                        source.shortest(),
                        seen.since().map(day -> " since " + day).orElse("")));
        seen.gaps().forEach(gap -> note.accept("tokens may be missing: " + gap));
        if (seen.includesMember()) {
            note.accept(
                    "a member has this address, so the calls that it forwarded for any client match too; its calls to itself count as 127.0.0.1");
        }
        List<String> users = seen.lastUse().keySet().stream()
                .filter(id -> !Principal.isToken(id))
                .toList();
        if (!users.isEmpty()) {
            note.accept("users that also logged in from there: " + Plural.list(users, 30));
        }
        return Optional.of(seen);
    }
}
