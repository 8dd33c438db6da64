package holdfast.cli.vulnerabilities;

import holdfast.audit.scan.NodeReader;
import holdfast.cli.arguments.Arguments;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.ProgramName;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.CheckSources;
import holdfast.cli.options.Connections;
import holdfast.cli.options.ForksOption;
import holdfast.cli.options.FormatOption;
import holdfast.cli.options.InventoryLoader;
import holdfast.cli.options.ScreenOptions;
import holdfast.cli.options.VulnerabilityOptions;
import holdfast.inventory.Host;
import holdfast.model.vulnerability.AdvisoryFile;
import holdfast.model.vulnerability.InstalledPackages;
import holdfast.model.vulnerability.KernelChangelogs;
import holdfast.model.vulnerability.VulnerabilityData;
import holdfast.output.download.FeedDownload;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Shows which nodes are exposed to known vulnerabilities. */
@Command(
        name = "vulnerabilities",
        sortOptions = false,
        description = "List the known vulnerabilities that have a fix, or show which nodes are exposed to one.",
        exitCodeList = {
            "0:no node is exposed, as far as the data covers it",
            "1:a node is exposed",
            "2:usage, inventory or policy error, or no data; no node was contacted",
            "3:a result is unknown, even if a node is exposed"
        },
        footer = {
            "",
            "Without a network, use --data with a copy of " + FeedDownload.DEBIAN
                    + ". A kernel's CVE id also needs this data, because it can affect other packages.",
            "",
            "Debian's data does not cover the packages that Proxmox builds; add your own advisories for those. A CVE id is also looked up in the changelogs of the installed Proxmox kernels. To include the check updates.vulnerabilities in scans, set vulnerability_download or vulnerability_data. See docs/guides/vulnerabilities.md.",
            "",
            "Examples:",
            "  holdfast vulnerabilities --download",
            "  holdfast vulnerabilities CVE-2024-6387 --data /srv/tracker.json"
        })
public final class VulnerabilitiesCommand implements Callable<Integer> {

    @Parameters(
            paramLabel = "ID",
            description = "Vulnerability to look for: a CVE id, or that of one of your advisories")
    private List<String> ids = new ArrayList<>();

    @Mixin
    private VulnerabilityOptions options;

    @Option(
            names = {"-v", "--verbose"},
            description = "List all nodes, vulnerabilities and packages that are not covered")
    @NotRepeated
    private boolean verbose;

    @Mixin
    private InventoryLoader inventory;

    @Mixin
    private CheckSources sources;

    @Mixin
    private ForksOption forks = new ForksOption();

    @Mixin
    private FormatOption format = new FormatOption();

    @Mixin
    private ScreenOptions view = new ScreenOptions();

    @Mixin
    private Connections ssh;

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    private final Environment environment;

    VulnerabilitiesCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws InterruptedException {
        Terminal screen = environment.terminal();
        ids.stream().filter(id -> !id.matches(AdvisoryFile.ID)).findFirst().ifPresent(id -> {
            throw new UsageError(
                    "'%s' is not an id such as CVE-2024-6387; to select nodes, use -i or -l".formatted(id));
        });
        ssh.options.validate();
        Notices notices = new Notices(environment, view.quiet);
        List<Host> hosts = inventory.selectMembers(notices);
        options.update(notices);
        sources.load(options);
        sources.ignored(inventory.options.sources).forEach(notices);
        // Unlike a scan, this command also uses an earlier download without being told to.
        VulnerabilityData data = sources.vulnerabilityData(
                options.location().or(() -> Optional.of(options.downloaded()).filter(Files::isDirectory)));
        boolean hasCve = ids.stream().anyMatch(id -> id.matches("(?i)CVE-.*"));
        if (data.advisories().isEmpty() && data.feeds().values().stream().noneMatch(Reading::isKnown)) {
            throw new UsageError(new TreeMap<>(data.feeds())
                            .descendingMap().values().stream()
                                    .flatMap(feed -> feed instanceof Reading.Unknown<?>(var why)
                                            ? Stream.of(why)
                                            : Stream.<String>empty())
                                    .findFirst()
                                    .orElse("there is no vulnerability data")
                    + "; get it with --download, or without a network, use --data with a copy of "
                    + FeedDownload.DEBIAN);
        }
        FleetExposure fleet = new FleetExposure(data, ids.stream().distinct().toList(), environment.now());
        Probe<InstalledPackages> probe = InstalledPackages.probe("", InstalledPackages::parse);
        Probe<Sections> changelogs = hasCve ? KernelChangelogs.PROBE : Probe.constant(Sections.parse(""));
        ssh.on(
                hosts,
                notices,
                (sessions, nodes, progress) -> new NodeReader(sessions, forks.reads(), progress)
                        .readAll(
                                nodes,
                                node -> Stream.concat(probe.commands(), changelogs.commands())
                                        .toList(),
                                node -> {
                                    fleet.add(
                                            node.assignment().target().name(),
                                            node.source().then(probe::read),
                                            node.source().then(changelogs::read));
                                    return node.state();
                                }));
        if (format.json()) {
            screen.out().document(ExposureJson.of(fleet));
        } else {
            new ExposureView(screen, fleet, verbose)
                    .show(ProgramName.asTyped() + " maintain --upgrade "
                            + (fleet.needsReboot ? "--reboot if-needed" : "--in-place")
                            + Arguments.typed(spec).targets().quoted());
        }
        return fleet.exitCode();
    }
}
