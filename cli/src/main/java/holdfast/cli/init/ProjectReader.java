package holdfast.cli.init;

import holdfast.cli.console.Prompts;
import holdfast.cli.console.UsageError;
import holdfast.cli.history.Baseline;
import holdfast.cli.inventory.MemberAddress;
import holdfast.cli.settings.Setting;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import holdfast.cli.settings.Trust;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Determines the state of a project, and reads the files that {@code init} keeps. */
final class ProjectReader {

    private final Project project;
    private final InventoryChoice inventory;
    private final Baseline baseline;
    private final boolean force;
    private final boolean namesHosts;

    /** The settings from before this run. */
    private final Settings stored;

    /** Whether the project's files may run programs. */
    private final boolean isTrusted;

    ProjectReader(
            Project project,
            InventoryChoice inventory,
            Baseline baseline,
            boolean force,
            boolean namesHosts,
            boolean isTrusted) {
        this.isTrusted = isTrusted;
        this.project = project;
        this.inventory = inventory;
        this.baseline = baseline;
        this.force = force;
        this.namesHosts = namesHosts;
        this.stored =
                force || !Files.isRegularFile(project.settings()) ? Settings.NONE : Settings.in(project.directory());
    }

    /** What init has to do. */
    enum State {
        /** Nothing is written yet, or --force discards it. */
        NEW,
        /** The user has an inventory, but no settings name it. */
        NEW_WITH_INVENTORY,
        /** init wrote the inventory, but not both the policy and the settings. */
        INTERRUPTED,
        /** All files exist, and no host needs to be discovered. */
        COMPLETE,
        /** All files exist, and a given host may belong to a further cluster. */
        EXTENDED
    }

    State state(List<MemberAddress> seeds) throws IOException {
        if (seeds.isEmpty()) {
            return isConfigured() ? State.COMPLETE : State.NEW_WITH_INVENTORY;
        }
        requireOwnInventory();
        if (force || !project.isStarted()) {
            return State.NEW;
        }
        if (!Files.exists(project.policy()) || !Files.exists(project.settings())) {
            return State.INTERRUPTED;
        }
        return undiscovered(seeds).isEmpty() ? State.COMPLETE : State.EXTENDED;
    }

    boolean isConfigured() {
        return !stored(SettingKey.INVENTORY).isEmpty()
                && !stored(SettingKey.POLICY).isEmpty();
    }

    boolean namesInventory() {
        return !inventory.given().sources.isEmpty() || inventory.given().ansible.namesInventoryHere();
    }

    void requireOwnInventory() throws IOException {
        List<String> sources = stored(SettingKey.INVENTORY);
        if (!stored(SettingKey.LIMIT).isEmpty()
                || (!sources.isEmpty()
                        && !project.hasForeignSettings()
                        && !Files.exists(project.inventory())
                        && !isOwn(sources))) {
            throw new UsageError(
                    "this project uses the inventory %s, which init does not edit; add the hosts there and to the limit in %s, then run: holdfast init"
                            .formatted(String.join(", ", sources), project.settings()));
        }
        if (!inventory.given().extraVars.isEmpty()) {
            throw new UsageError(
                    "-e applies to an existing inventory, and a discovery would store its values; use -i SOURCE in place of the hosts, or omit -e");
        }
    }

    /** Until there is a baseline, host keys may be missing. After a fix, a known member may refuse the given user. */
    List<MemberAddress> undiscovered(List<MemberAddress> seeds) throws IOException {
        if (!Files.exists(project.policy()) || !baseline.exists(project.sources())) {
            return seeds;
        }
        Inventory present = load(project.sources());
        List<MemberAddress> unknown = new ArrayList<>();
        for (MemberAddress seed : seeds) {
            if (!project.hasHost(seed.host(), present)) {
                unknown.add(seed);
            }
        }
        return unknown;
    }

    Fleet ownFleet() {
        return Fleet.own(
                project.sources(), policyFiles(), load(project.sources()).select());
    }

    Fleet storedFleet(List<String> sources, Inventory loaded) throws IOException {
        List<String> limit = stored(SettingKey.LIMIT);
        return fleet(
                sources,
                loaded,
                loaded.select(limit.isEmpty() ? "all" : limit.getFirst()),
                !limit.isEmpty() || !isOwn(sources) || !project.isStarted());
    }

    List<String> stored(SettingKey key) {
        return stored.get(key)
                .filter(setting -> setting.level() == Setting.Level.PROJECT)
                .map(Setting::values)
                .orElse(List.of());
    }

    /** Returns the policy files that exist and are kept. */
    List<Path> policies() {
        List<Path> named = stored(SettingKey.POLICY).stream().map(Path::of).toList();
        boolean usesNamed = !named.isEmpty() && (!namesHosts || isOwn(stored(SettingKey.INVENTORY)));
        List<Path> files = usesNamed ? named : List.of(project.policy());
        return force || !Files.exists(files.getFirst()) ? List.of() : files;
    }

    Inventory load(List<String> sources) {
        return inventory.load(
                sources, policies(), isTrusted || !inventory.given().sources.isEmpty());
    }

    Fleet fleet(List<String> sources, Inventory loaded, List<Host> hosts, boolean isAdopted) {
        return new Fleet(sources, policyFiles(), hosts, loaded.hosts(), isAdopted);
    }

    List<Path> policyFiles() {
        return policies().isEmpty() ? List.of(project.policy()) : policies();
    }

    private boolean isOwn(List<String> sources) {
        return isSame(sources, project.sources());
    }

    static boolean isSame(List<String> sources, List<String> others) {
        return Settings.real(sources).equals(Settings.real(others));
    }

    /** Returns a reader that applies the user's trust: the settings may come from another person, and can name programs. */
    ProjectReader withUsersTrust(Prompts prompts) throws IOException {
        boolean isCovered = Trust.covers(project.settings());
        if (!isCovered && !inventory.given().sources.isEmpty()) {
            inventory.confirmPrograms(inventory.given().sources, project, prompts);
        }
        return new ProjectReader(project, inventory, baseline, force, namesHosts, isCovered);
    }

    boolean isTrusted() {
        return isTrusted;
    }
}
