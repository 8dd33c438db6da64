package holdfast.cli.options;

import holdfast.audit.check.CheckRegistry;
import holdfast.audit.framework.Framework;
import holdfast.audit.result.Run;
import holdfast.cli.console.Operator;
import holdfast.cli.console.Version;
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
    public static Run.Context context(InventoryOptions inventory, List<Host> hosts, CheckRegistry registry) {
        return context(inventory, hosts, registry, series(Optional.empty(), inventory, ""));
    }

    /** Describes who runs the command, from where, and against what. */
    public static Run.Context context(
            InventoryOptions inventory, List<Host> hosts, CheckRegistry registry, String series) {
        return new Run.Context(
                        Version.number(),
                        Operator.name(),
                        Operator.machine(),
                        inventory.sources,
                        registry.policyDigest(Inventory.policyDigest(hosts)),
                        inventory.limit == null ? "" : inventory.limit,
                        series)
                .with(PolicySummary.of(Inventory.policies(hosts))
                        .withFrameworks(registry.frameworks().stream()
                                .map(Framework::name)
                                .toList()));
    }

    /** Identifies the inventory, hosts and checks. Only runs that share them form a trend. */
    public static String series(Optional<String> name, InventoryOptions inventory, String selection) {
        return Stream.of(
                        name.orElseGet(() -> seriesOf(inventory.sources)),
                        inventory.limit == null ? "" : "-l " + inventory.limit,
                        selection)
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(" "));
    }

    /** Returns the series of complete scans of an inventory. */
    public static String seriesOf(List<String> sources) {
        return Settings.ofInventory(sources, SettingKey.SERIES).orElseGet(() -> String.join(" ", absolute(sources)));
    }

    /** Returns the series that covers all hosts and checks of the same inventory and frameworks. */
    public static String fullSeriesOf(String series) {
        // The parts are in the order inventory, -l, --framework, other selections.
        return series.replaceFirst(" -l .*?(?= --framework |$)", "").replaceFirst(" (--checks|-t|--skip-tags) .*", "");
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
