package holdfast.cli.options;

import holdfast.audit.check.CheckRegistry;
import holdfast.audit.framework.Framework;
import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.base.problem.ProblemsException;
import holdfast.base.text.Attribution;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Operator;
import holdfast.cli.console.Version;
import holdfast.cli.settings.Setting;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.model.policy.PolicySummary;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What identifies a run in the history: its ID, its series and its context. */
public final class RunIdentity {
    private static final DateTimeFormatter RUN_TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    private RunIdentity() {}

    public static String newId(Instant started) {
        return RUN_TIME.format(started) + "-%06x".formatted(new SecureRandom().nextInt(1 << 24));
    }

    /** Returns the context of a command that has no {@code --series} and selects no checks. */
    public static Run.Context context(InventoryLoader inventory, List<Host> hosts, CheckRegistry registry) {
        return context(inventory, hosts, registry, series(Optional.empty(), inventory, new CheckSelection()));
    }

    /** Describes who runs the command, from where, and against what. */
    public static Run.Context context(
            InventoryLoader inventory, List<Host> hosts, CheckRegistry registry, Series series) {
        return new Run.Context(
                        Version.number(),
                        Operator.name(),
                        Operator.machine(),
                        inventory.options.sources,
                        registry.policyDigest(Inventory.policyDigest(hosts)),
                        inventory.options.limit == null ? "" : inventory.options.limit,
                        series)
                .with(inventory.attribution())
                .with(PolicySummary.of(Inventory.policies(hosts))
                        .withFrameworks(
                                registry.frameworks().stream()
                                        .map(Framework::name)
                                        .toList(),
                                registry.frameworks().stream()
                                        .filter(framework ->
                                                !framework.edition().isEmpty())
                                        .collect(Collectors.toMap(Framework::name, Framework::edition))));
    }

    /** Returns who runs this command. The commit is that of the inventory's project, or else of the inventory. */
    public static Attribution attribution(Environment environment, List<String> inventory) {
        List<Path> files = Stream.concat(
                        ReportPaths.project(inventory).stream(), ReportPaths.firstFile(inventory).stream())
                .toList();
        return environment.labels().of(configuredOperator(environment), files);
    }

    private static Optional<String> configuredOperator(Environment environment) {
        try {
            return Settings.ofProcess().get(SettingKey.OPERATOR).map(Setting::value);
        } catch (ProblemsException e) {
            // The notification about these errors still needs an operator.
            return Optional.ofNullable(environment.labels().variables().get(SettingKey.OPERATOR.variable()))
                    .filter(name -> !name.isBlank());
        }
    }

    /**
     * Returns the series of a run.
     *
     * @param name the value of {@code --series}
     */
    public static Series series(Optional<String> name, InventoryLoader inventory, CheckSelection selection) {
        Series series = new Series(
                name.orElseGet(() -> seriesOf(inventory.options.sources).text()),
                Optional.ofNullable(inventory.options.limit).filter(limit -> !limit.isEmpty()),
                selection.frameworks.addingChecks(),
                selection.asOptions());
        // A path or a pattern can contain what looks like an option, and the history knows only the text.
        return Series.parse(series.fleet().isEmpty() ? series.text().stripLeading() : series.text());
    }

    /** Returns the series of complete scans of an inventory. */
    public static Series seriesOf(List<String> sources) {
        return Series.parse(
                Settings.ofInventory(sources, SettingKey.SERIES).orElseGet(() -> String.join(" ", absolute(sources))));
    }

    /** Returns the series of the inventory that these settings name; empty if they name none. */
    public static Optional<Series> seriesOf(Settings settings) {
        return settings.ofOwnInventory(SettingKey.SERIES)
                .map(name -> Series.parse(name.value()))
                .or(() -> settings.get(SettingKey.INVENTORY).map(inventory -> seriesOf(inventory.values())));
    }

    /** Returns the inventory sources with absolute paths. */
    public static List<String> absolute(List<String> sources) {
        return sources.stream()
                .map(source -> !source.contains(",") && Files.exists(Path.of(source))
                        ? Path.of(source).toAbsolutePath().normalize().toString()
                        : source)
                .toList();
    }
}
