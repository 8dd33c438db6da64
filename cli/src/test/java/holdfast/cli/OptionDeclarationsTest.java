package holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.arguments.DeclaredOption;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.arguments.Repeated;
import holdfast.cli.arguments.ValueKind;
import holdfast.cli.console.Environment;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** An option that is repeated wrongly breaks a timer or an undo much later, so every option must decide this. */
final class OptionDeclarationsTest {
    private static final CommandLine ROOT = Main.line(Environment.ofProcess());

    private static List<OptionSpec> options(CommandLine command) {
        List<OptionSpec> options = new ArrayList<>(command.getCommandSpec().options());
        options.removeIf(option -> option.usageHelp() || option.versionHelp());
        command.getSubcommands().values().forEach(subcommand -> options.addAll(options(subcommand)));
        return options;
    }

    private static CommandSpec command(String name) {
        return Objects.requireNonNull(ROOT.getSubcommands().get(name)).getCommandSpec();
    }

    private static List<OptionSpec> repeated() {
        return options(ROOT).stream()
                .filter(option -> has(option, Repeated.class))
                .toList();
    }

    private static boolean has(OptionSpec option, Class<? extends Annotation> annotation) {
        return ((AnnotatedElement) option.userObject()).isAnnotationPresent(annotation);
    }

    @Test
    void everyOptionDeclaresWhereItIsRepeated() {
        assertThat(options(ROOT))
                .filteredOn(option -> has(option, Repeated.class) == has(option, NotRepeated.class))
                .map(OptionSpec::userObject)
                .as("add either @Repeated or @NotRepeated to these options; see \"Add an option\" in CONTRIBUTING.md")
                .isEmpty();
    }

    @Test
    void everyCommandAcceptsNoColor() {
        assertThat(commands(ROOT)).allMatch(command -> command.getCommandSpec().findOption("--no-color") != null);
        assertThat(Invocation.of("checks", "--no-color").code()).isZero();
    }

    private static List<CommandLine> commands(CommandLine command) {
        List<CommandLine> all = new ArrayList<>(List.of(command));
        command.getSubcommands().values().forEach(subcommand -> all.addAll(commands(subcommand)));
        return all;
    }

    @Test
    void repeatedPathIsDeclaredAsOne() {
        assertThat(repeated())
                .filteredOn(option -> List.of(option.auxiliaryTypes()).contains(Path.class)
                        || option.paramLabel().matches(".*(FILE|DIR|PATH).*"))
                // This file is on the nodes.
                .filteredOn(option -> !option.longestName().equals("--overwrite"))
                .filteredOn(option -> DeclaredOption.of(option).kind() == ValueKind.TEXT)
                .map(OptionSpec::longestName)
                .as("a timer or an undo runs in another directory; give these options a ValueKind such as FILE")
                .isEmpty();
    }

    @Test
    void journalHasOnlyOptionsThatItCanRestore() {
        assertThat(repeated())
                .filteredOn(option -> DeclaredOption.of(option).journal() != Repeated.Journal.NO)
                .isNotEmpty()
                .allSatisfy(option -> {
                    assertThat(command("fix").options())
                            .map(OptionSpec::userObject)
                            .as(
                                    "a journal's options are parsed by fix, so it needs the same field for %s",
                                    option.longestName())
                            .contains(option.userObject());
                    Class<?> type = option.auxiliaryTypes()[0];
                    assertThat(type.isEnum()
                                    || List.of(String.class, Path.class, Integer.class, boolean.class)
                                            .contains(type))
                            .as(
                                    "%s must be a String, Path, Integer, boolean or enum, or a list of one of these",
                                    option.longestName())
                            .isTrue();
                    assertThat(String.valueOf(option.initialValue()))
                            .as(
                                    "%s must be unset until it is given, or the journal's value is never restored",
                                    option.longestName())
                            .isIn("null", "false", "", "[]");
                });
    }

    @Test
    void fixAcceptsTheOptionsThatItInheritsFromAScan() {
        assertThat(command("scan").options())
                .filteredOn(option -> DeclaredOption.of(option).hint().compareTo(Repeated.Hint.FIX_AFTER_SCAN) >= 0)
                .map(OptionSpec::longestName)
                .isNotEmpty()
                .isSubsetOf(command("fix").optionsMap().keySet());
    }

    @Test
    void replacingOptionsExist() {
        assertThat(repeated())
                .flatMap(option -> DeclaredOption.of(option).unless())
                .isSubsetOf(command("fix").optionsMap().keySet());
    }
}
