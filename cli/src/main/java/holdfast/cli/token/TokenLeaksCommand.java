package holdfast.cli.token;

import holdfast.base.problem.ExitCode;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.cli.arguments.Arguments;
import holdfast.cli.console.Environment;
import holdfast.cli.console.UsageError;
import holdfast.operation.token.Leaks;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Finds token secrets in local files. */
@Command(
        name = "leaks",
        sortOptions = false,
        description = {
            "Find token secrets in files, and show which of them still work.",
            "Searches a checkout with its Git history, or CI logs. The nodes compare digests of the candidates with their secrets. No secret is transferred or printed. Changes nothing."
        },
        exitCodeList = {
            "0:no current secret was found",
            "1:the current secret of a token was found",
            "2:usage, inventory or policy error; no node was contacted",
            "3:a file or an archive could not be read, or a node could not be queried"
        },
        footer = {
            "",
            "Examples:",
            "  holdfast token leaks ~/src/infrastructure ci-logs.zip",
            "  holdfast token leaks build.log -l prod"
        })
final class TokenLeaksCommand implements Callable<Integer> {

    /** A file can be named after a secret. */
    private static final Pattern UUID = Pattern.compile("(?i)[0-9a-f]{8}-(?:[0-9a-f]{4}-){3}[0-9a-f]{12}");

    @Parameters(arity = "1..*", paramLabel = "DIR", description = "Directories or files to search")
    private List<Path> paths = new ArrayList<>();

    @Mixin
    private TokenOptions options;

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    private final Environment environment;
    private long unreadable;

    TokenLeaksCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws InterruptedException {
        for (Path path : paths) {
            if (Files.notExists(path)) {
                throw new UsageError(
                        "%s does not exist; name a directory or file to search".formatted(safe(path.toString())));
            }
        }
        return TokenContext.run(options, context -> {
            TokenView view = new TokenView(context.screen());
            try (LeakLookup lookup = new LeakLookup(environment.now().getEpochSecond())) {
                lookup.connect(context);
                Leaks leaks = new Leaks(lookup);
                LeakFiles files = new LeakFiles(
                        name -> {
                            String shown = safe(name);
                            return (secret, id, line) -> leaks.add(secret, id, shown + ":" + line);
                        },
                        (name, why) -> {
                            unreadable++;
                            view.print("could not read %s: %s".formatted(safe(name), safe(why)));
                        });
                for (Path path : paths) {
                    files.search(path);
                }
                Collection<Leaks.Leak> found = leaks.finish();
                lookup.gaps().forEach((node, why) -> view.print("not compared on %s: %s".formatted(node, why)));
                long current = print(view, found, lookup);
                if (leaks.omitted() > 0) {
                    view.print("%d more secrets that match no token are not listed".formatted(leaks.omitted()));
                }
                for (Path repository : files.repositories()) {
                    if (Files.exists(repository.resolve("shallow"))) {
                        unreadable++;
                        view.print("%s is a shallow clone, so it lacks the older commits; to get them, run:"
                                .formatted(safe(repository.toString())));
                        view.command(git(repository.toString()) + " fetch --unshallow");
                    }
                }
                for (Path path : paths) {
                    workTreeAbove(path)
                            .filter(tree -> paths.stream()
                                    .noneMatch(other -> tree.startsWith(
                                            other.toAbsolutePath().normalize())))
                            .ifPresent(tree ->
                                    view.print("the Git history of %s was not searched; for that, give the directory %s"
                                            .formatted(safe(path.toString()), safe(tree.toString()))));
                }
                int histories = files.repositories().size();
                boolean complete = unreadable == 0 && lookup.gaps().isEmpty();
                view.print("searched %s%s and found %s%s"
                        .formatted(
                                Plural.count(files.searched(), "file"),
                                histories == 0
                                        ? ""
                                        : " and " + histories
                                                + Plural.of(histories, " Git history,", " Git histories,"),
                                Plural.count(current, "current secret"),
                                complete ? "" : "; the search is incomplete"));
                return current > 0 ? ExitCode.NEGATIVE : complete ? ExitCode.OK : ExitCode.INCOMPLETE;
            }
        });
    }

    private static Optional<Path> workTreeAbove(Path path) {
        for (Path parent = path.toAbsolutePath().normalize().getParent(); parent != null; parent = parent.getParent()) {
            if (Files.exists(parent.resolve(".git"))) {
                return Optional.of(parent);
            }
        }
        return Optional.empty();
    }

    /** Prints the current secrets last, where they stay on the screen, and returns their number. */
    private long print(TokenView view, Collection<Leaks.Leak> found, LeakLookup lookup) {
        boolean compared = lookup.gaps().isEmpty();
        for (Leaks.Leak leak : found) {
            if (leak.matches().isEmpty()) {
                view.print("%s %s: no token of the %s has this secret"
                        .formatted(
                                compared ? "not live" : "unknown",
                                safe(leak.id().orElse("")),
                                compared ? "selected clusters" : "nodes that responded"));
                places(view, leak);
            }
        }
        for (Leaks.Leak leak : found) {
            for (Leaks.Match match : leak.matches()) {
                view.print("%s %s on %s%s"
                        .formatted(
                                match.obstacle().isEmpty() ? "LIVE" : "INACTIVE",
                                match.token(),
                                match.cluster(),
                                match.obstacle()
                                        .map(": the secret is current, but %s"::formatted)
                                        .orElse("")));
                places(view, leak);
                leak.places().stream()
                        .flatMap(place -> GitObjects.blobAt(place).stream())
                        .findFirst()
                        .ifPresent(blob -> {
                            view.next("find the commits and the file:");
                            view.command(git(blob.repository()) + " log --all --reflog --name-only --find-object="
                                    + blob.id());
                        });
                view.next("revoke the token:");
                view.command("holdfast token revoke " + Shell.quote(match.token())
                        + Arguments.typed(spec)
                                .targets()
                                .filter(one -> !(lookup.hasSeveralClusters()
                                        && one.option().isNamed("--limit")))
                                .quoted()
                        + (lookup.hasSeveralClusters() ? " -l " + Shell.word(String.join(",", match.members())) : ""));
            }
        }
        return found.stream().filter(leak -> !leak.matches().isEmpty()).count();
    }

    private static String git(String repository) {
        return "git --git-dir " + Shell.word(safe(repository));
    }

    private static void places(TokenView view, Leaks.Leak leak) {
        leak.places().forEach(view::step);
        if (leak.count() > leak.places().size()) {
            view.step("%d times in total".formatted(leak.count()));
        }
    }

    private static String safe(String text) {
        return Clean.line(UUID.matcher(text).replaceAll("(UUID)"));
    }
}
