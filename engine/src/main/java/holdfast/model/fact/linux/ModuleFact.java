package holdfast.model.fact.linux;

import holdfast.base.text.Shell;
import holdfast.model.fact.Attribute;
import holdfast.model.fact.Condition;
import holdfast.model.fact.Deviation;
import holdfast.model.fact.Fact;
import holdfast.model.fact.FactProbe;
import holdfast.model.fact.FactSchema;
import holdfast.model.fact.Observation;
import holdfast.model.fact.Query;
import holdfast.model.fact.Rows;
import holdfast.model.fact.ValueOrigin;
import holdfast.model.fact.ValueType;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.DashIfEmpty;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Edit;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.UndoScript;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** A kernel module: whether it is loaded, and whether modprobe would load it. */
public final class ModuleFact implements Fact<Rows> {

    private static final String LOADED = "loaded";
    private static final ValueOrigin BUILT_IN = ValueOrigin.other("built into the kernel");
    private static final String LOADABLE = "loadable";
    private static final String BLACKLISTED = "blacklisted";

    /** modprobe uses the first install line that it finds. */
    private static final String FILE_NAME = "00-holdfast.conf";

    private static final String FILE = "/etc/modprobe.d/" + FILE_NAME;

    private static final Pattern NAME = Pattern.compile("\\w[\\w-]{0,55}");
    private static final Pattern BLOCKS = Pattern.compile("install +(/usr)?(/bin/)?(false|true)\\b[^;&|]*");

    /** Loaded on demand by Proxmox VE, so an unused one may still be needed at the next start of a guest or service. */
    private static final Pattern NEEDED = Pattern.compile(
            "fuse|kvm(_intel|_amd)?|vhost(_net)?|tun|tap|veth|bridge"
                    + "|br_netfilter|bonding|8021q|softdog|zfs|spl|dm_(mod|thin_pool)|nf_(tables|conntrack)|x_tables|ip6?_tables|ip_set");

    /** Unloading these removes interfaces or rules, whatever their reference count. */
    private static final Pattern NETWORK = Pattern.compile(".*/(drivers/net|netfilter|openvswitch)/.*");

    private static final FactSchema SCHEMA = new FactSchema(
            "module",
            "The name of a kernel module",
            new Attribute(LOADED, ValueType.BOOLEAN, "Whether it is loaded or built into the kernel"),
            List.of(
                    new Attribute(LOADABLE, ValueType.BOOLEAN, "Whether 'modprobe NAME' would load it"),
                    new Attribute(
                            BLACKLISTED, ValueType.BOOLEAN, "Whether a blacklist line prevents automatic loading")),
            List.of(),
            true);

    private static final FactProbe<Rows> PROBE = FactProbe.bySubject(
            "module", Perl.command(PerlScript.beside(ModuleFact.class, "module.pl")), Duration.ofSeconds(15));

    @Override
    public FactSchema schema() {
        return SCHEMA;
    }

    @Override
    public String shownBy(Query query) {
        return "lsmod; modprobe -nv " + query.subject();
    }

    @Override
    public Optional<String> problem(Query query) {
        return NAME.matcher(query.subject()).matches()
                ? Optional.empty()
                : Optional.of("expected the name of a kernel module, such as usb-storage");
    }

    @Override
    public Probe<Rows> probe(Query query, Policy policy) {
        return PROBE.reading(name(query));
    }

    private static String name(Query query) {
        return query.subject().replace('-', '_');
    }

    @Override
    public Reading<List<Observation>> observe(Rows state, Query query) {
        return state.of(name(query))
                .then(rows -> Found.of(name(query), rows)
                        .map(found -> found.observe(query))
                        .orElseGet(() -> Reading.unknown("the output of modprobe was not recognized")));
    }

    /** The install line explains only whether the module is loadable. */
    @Override
    public String describe(Observation found, Condition condition, String value) {
        boolean explains =
                condition.attribute().name().equals(LOADABLE) || found.origin().equals(BUILT_IN);
        return Fact.super.describe(explains ? found : found.from(ValueOrigin.NONE), condition, value);
    }

    @Override
    public Optional<Remedy> fix(Rows state, Query query, List<Deviation> deviations) {
        return state.of(name(query))
                .toOptional()
                .flatMap(rows -> Found.of(name(query), rows))
                .map(found -> found.fix(deviations.getFirst()));
    }

    /** The first field of a row of {@code module.pl}. */
    private enum Role {
        BUILT_IN,
        LOADED,
        INSTALL,
        BLACKLIST,
        SOFTDEP,
        FORBIDDEN,
        STEP
    }

    private record Row(Role role) {}

    /** What modprobe would do. */
    private record Step(
            Role role,

            @FieldSyntax("\\s*(insmod|builtin|install) .*\\S\\s*")
            String command) {}

    /** The reference count is {@code -} if the kernel cannot unload modules. */
    private record Use(
            Role role,
            String references,
            @DashIfEmpty @FieldSyntax(".*") String holders,
            boolean hasDevices) {}

    /** A line of modprobe's configuration. */
    private record ConfigLine(Role role, String file, int number) {
        boolean precedesDropIn() {
            return file.substring(file.lastIndexOf('/') + 1).compareTo(FILE_NAME) < 0;
        }

        String place() {
            return file + ":" + number;
        }
    }

    private record Found(String name, Map<Role, List<String>> firstRows, List<String> steps) {

        /** Returns empty if a row is not recognized. */
        static Optional<Found> of(String name, List<List<String>> rows) {
            Found found = new Found(name, new EnumMap<>(Role.class), new ArrayList<>());
            for (List<String> fields : rows) {
                Optional<Role> role = RowFormat.parseLeading(Row.class, fields).map(Row::role);
                Optional<Step> step = RowFormat.parseLeading(Step.class, fields);
                if (role.isEmpty() || (role.get() == Role.STEP && step.isEmpty())) {
                    return Optional.empty();
                }
                if (role.get() == Role.STEP) {
                    found.steps.add(step.orElseThrow().command().strip());
                }
                found.firstRows.putIfAbsent(role.get(), fields);
            }
            return Optional.of(found);
        }

        <T extends Record> Optional<T> first(Role role, Class<T> type) {
            return Optional.ofNullable(firstRows.get(role)).map(fields -> RowFormat.of(type, fields));
        }

        boolean has(Role role) {
            return firstRows.containsKey(role);
        }

        /** The step that loads this module, and not one of its dependencies. */
        Optional<String> insertion() {
            return steps.stream()
                    .filter(step ->
                            step.startsWith("insmod ") && step.replace('-', '_').contains("/" + name + ".ko"))
                    .findFirst();
        }

        Reading<List<Observation>> observe(Query query) {

            boolean isPresent = has(Role.BUILT_IN) || insertion().isPresent();
            if (!isPresent && !steps.isEmpty() && !steps.getLast().startsWith("install ")) {
                return Reading.unknown("it is an alias: use the name of the module (%s)", steps.getLast());
            }
            if (query.attributes().isEmpty() && !isPresent && steps.isEmpty() && !has(Role.LOADED)) {
                return Reading.known(List.of());
            }
            Reading<String> loadable =
                    Reading.known(Boolean.toString(has(Role.BUILT_IN) || (isPresent && !has(Role.FORBIDDEN))));
            if (!isPresent
                    && !steps.isEmpty()
                    && !BLOCKS.matcher(steps.getLast()).matches()) {
                loadable = Reading.unknown("modprobe runs a custom install command");
            }
            ValueOrigin origin = has(Role.BUILT_IN)
                    ? BUILT_IN
                    : first(Role.INSTALL, ConfigLine.class)
                            .map(row -> isPresent
                                    ? ValueOrigin.other("a softdep line overrides " + row.place())
                                    : ValueOrigin.setIn(row.place()))
                            .orElse(isPresent ? ValueOrigin.NONE : ValueOrigin.other("the kernel has no such module"));
            return Reading.known(List.of(Observation.of(
                            query.subject(),
                            Map.of(
                                    LOADED, Boolean.toString(has(Role.LOADED) || has(Role.BUILT_IN)),
                                    BLACKLISTED, Boolean.toString(has(Role.BLACKLIST) || has(Role.FORBIDDEN))))
                    .with(LOADABLE, loadable)
                    .from(origin)));
        }

        Remedy fix(Deviation deviation) {
            Map<String, String> restricting = Map.of(LOADED, "false", LOADABLE, "false", BLACKLISTED, "true");
            Set<String> attributes = deviation.attributes();
            if (!attributes.stream()
                    .allMatch(one -> restricting.containsKey(one)
                            && deviation.wanted(one).equals(Optional.of(restricting.get(one))))) {
                return Remedy.refused(
                        "holdfast only blocks and unloads modules",
                        "change the files in /etc/modprobe.d and /etc/modules-load.d manually");
            }
            Optional<String> obstacle = obstacle();
            if (obstacle.isPresent()) {
                return Remedy.refused(
                        "the module %s %s".formatted(name, obstacle.get()),
                        "waive the check for this node, or remove what uses the module");
            }
            List<Change> changes = new ArrayList<>();
            if (attributes.contains(LOADABLE)) {
                Optional<ConfigLine> earlier =
                        first(Role.INSTALL, ConfigLine.class).filter(ConfigLine::precedesDropIn);
                earlier = earlier.or(() -> first(Role.SOFTDEP, ConfigLine.class).filter(ConfigLine::precedesDropIn));
                if (earlier.isPresent()) {
                    return Remedy.refused(
                            "%s would override %s".formatted(earlier.get().place(), FILE),
                            "change or remove the line in " + earlier.get().place());
                }
                changes.add(unconfigured());
                changes.add(line("install %s /bin/false"));
                if (has(Role.SOFTDEP)) {
                    // modprobe ignores the install line of a module that has soft dependencies.
                    changes.add(line("softdep %s pre:"));
                }
            }
            if (attributes.contains(LOADABLE) || attributes.contains(BLACKLISTED)) {
                changes.add(line("blacklist %s"));
            }
            if (attributes.contains(LOADED)) {
                // Unlike "modprobe -r", rmmod leaves the dependencies loaded.
                changes.add(new Change.Run(
                                "! grep -q %s /proc/modules || rmmod %s"
                                        .formatted(Shell.quote("^" + name + " "), Shell.quote(name)),
                                "unload the module " + name,
                                new UndoScript(
                                                "load the module " + name,
                                                "modprobe --ignore-install " + Shell.quote(name))
                                        .text(),
                                List.of(),
                                Duration.ofSeconds(30))
                        .manual("rmmod " + name));
            }
            return Remedy.steps(changes.toArray(Change[]::new));
        }

        /** A module that is not loaded now may be needed at the next boot, mount or guest start. */
        private Change unconfigured() {
            String word = name.replace("_", "[-_]");
            String pattern =
                    "(^\\s*|^\\s*\\S+\\s+\\S+\\s+(?=\\S+\\s+\\w+[,\\s])|^Type=|fstype=|mount=([\\w.]+;)*|modprobe\\s+"
                            + "|\\stype\\s+)" + word + "(?![\\w.-])";
            return Change.Precondition.unused(
                    "mentions " + Shell.quote(pattern)
                            + " /etc/modules /etc/modules-load.d /etc/initramfs-tools/modules"
                            + " /etc/fstab /etc/auto.* /etc/systemd/system/*.mount /etc/network/interfaces*"
                            + " /etc/rc.local /etc/pve/nodes/*/lxc",
                    "the node's configuration needs the module " + name,
                    "remove those lines if they are no longer needed, or waive the check for this node");
        }

        private Optional<String> obstacle() {
            if (has(Role.BUILT_IN)) {
                return Optional.of("is built into the kernel");
            }
            if (NEEDED.matcher(name).matches()) {
                return Optional.of("is needed by Proxmox VE");
            }
            return first(Role.LOADED, Use.class).flatMap(use -> {
                String holders = String.join(", ", ValueType.words(use.holders()));
                if (!use.references().equals("0") || !holders.isEmpty()) {
                    return Optional.of("is in use" + (holders.isEmpty() ? "" : " by " + holders));
                }
                if (use.hasDevices()) {
                    return Optional.of("is the driver of a device");
                }
                if (insertion().isEmpty()) {
                    return Optional.of("is loaded although modprobe would not load it, so its use is unknown");
                }
                return insertion()
                        .filter(NETWORK.asMatchPredicate())
                        .map(step -> "is loaded, and interfaces or firewall rules may use it");
            });
        }

        private Change line(String format) {
            return new Change.EditFile(FILE, new AddLine(format.replace("%s", name)), false);
        }
    }

    record AddLine(String line) implements Edit {
        @Override
        public String apply(Optional<String> current) {
            String text = current.orElse("# Written by holdfast.\n");
            return text.lines().anyMatch(line::equals) ? text : text + (text.endsWith("\n") ? "" : "\n") + line + "\n";
        }

        @Override
        public String purpose() {
            return "add the line '%s'".formatted(line);
        }
    }
}
