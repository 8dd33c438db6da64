package holdfast.model.proxmox;

import holdfast.remote.probe.ExpectedLines;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalInt;

/**
 * The state of a member's running corosync, queried from the daemon rather than from files.
 *
 * @param settings the effective settings, or why they could not be read
 * @param links the links, or why they could not be read
 * @param device the QDevice client; unknown if it is not running or not installed
 * @param hasDeviceClient whether the package corosync-qdevice is installed
 * @param servesDevice whether the server of this cluster's own QDevice runs on the member, or in one of its guests
 */
public record RunningCorosync(
        Reading<Settings> settings,
        Reading<LinkStates> links,
        Reading<QuorumDevice> device,
        boolean hasDeviceClient,
        Reading<Boolean> servesDevice) {

    /**
     * The running settings.
     *
     * @param conf the effective configuration
     * @param waitingForAll no quorum until all members have been seen once ({@code wait_for_all})
     * @param lowestId the lowest member ID when this member was last quorate by its votes
     * @param highestId the highest member ID at that time
     * @param isReloadRefused whether corosync refused its last reload, although it could parse the file
     * @param token how long corosync waits for a lost token, in milliseconds
     * @param consensus how long it then waits for the members to agree on a new membership
     */
    public record Settings(
            CorosyncConf conf,
            boolean waitingForAll,
            OptionalInt lowestId,
            OptionalInt highestId,
            boolean isReloadRefused,
            OptionalInt token,
            OptionalInt consensus) {

        /**
         * Parses cmap output.
         *
         * @throws IllegalArgumentException if the node list is missing or a number is invalid
         */
        static Settings parse(String text) {
            Map<String, String> flat = CorosyncConf.map(text);
            return new Settings(
                    CorosyncConf.parseMap(text),
                    flat.getOrDefault("runtime.votequorum.wait_for_all_status", "0")
                            .equals("1"),
                    number(flat.get("runtime.votequorum.lowest_node_id")),
                    number(flat.get("runtime.votequorum.highest_node_id")),
                    !flat.getOrDefault(CorosyncConf.RELOAD_STATUS, "1").equals("1"),
                    number(flat.get("runtime.config.totem.token")),
                    number(flat.get("runtime.config.totem.consensus")));
        }

        private static OptionalInt number(@org.jspecify.annotations.Nullable String text) {
            return text == null || !text.matches("\\d{1,9}")
                    ? OptionalInt.empty()
                    : OptionalInt.of(Integer.parseInt(text));
        }
    }

    /**
     * The prefixes exclude {@code totem.key}, which can contain the cluster's shared secret. Each tool takes a few
     * milliseconds, so running them in sequence is cheaper than an extra process for each.
     */
    private static final Probe<RunningCorosync> STATE = Probe.command(
                    "cluster.corosync",
                    Sections.SHELL + ScriptFile.beside(RunningCorosync.class, "qdevice-server.sh") + """
                    section map corosync-cmapctl totem.c totem.secauth totem.transport nodelist. quorum. runtime.votequorum. runtime.config.totem.token runtime.config.totem.consensus config.reload_status
                    section links corosync-cfgtool -s
                    if command -v corosync-qdevice-tool >/dev/null; then
                        section device corosync-qdevice-tool -s
                        qdevice_server
                    fi
                    """
                            + Sections.LAST,
                    Duration.ofSeconds(5),
                    output -> of(Sections.parse(output.stdout()).finished()))
            .withSources("corosync's state: `corosync-cmapctl`, `corosync-cfgtool -s` and `corosync-qdevice-tool"
                    + " -s`; where `corosync-qnetd` runs, also `getent ahosts` and `ip addr`");

    public static final Probe<RunningCorosync> PROBE =
            ExpectedLines.of(STATE, "cluster.corosync", Map.of("map", CorosyncConf.MAP_LINES));

    /** Only the links, for checks that need their addresses. A corosync that does not run makes just this value unknown. */
    public static final Probe<Reading<LinkStates>> LINKS =
            new Probe.Excerpt<>(Probe.attempt(STATE), state -> state.then(RunningCorosync::links));

    static RunningCorosync of(Sections sections) {
        return new RunningCorosync(
                parsed(sections.text("map"), Settings::parse),
                parsed(sections.text("links"), LinkStates::parse),
                sections.section("device").isEmpty()
                        ? Reading.unknown("corosync-qdevice is not installed")
                        : QuorumDevice.of(sections),
                sections.section("device").isPresent(),
                QuorumDevice.isServedLocally(sections));
    }

    private static <T> Reading<T> parsed(Reading<String> text, java.util.function.Function<String, T> parser) {
        return text.then(known -> {
            try {
                return Reading.known(parser.apply(known));
            } catch (IllegalArgumentException e) {
                return new Reading.Unknown<>(String.valueOf(e.getMessage()));
            }
        });
    }
}
