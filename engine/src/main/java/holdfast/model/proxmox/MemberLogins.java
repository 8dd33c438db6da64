package holdfast.model.proxmox;

import holdfast.base.text.Cidr;
import holdfast.base.text.Shell;
import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.FieldFlag;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Whether root on one member can log in to the others, as migration, replication and shells require.
 *
 * @param name the member that logs in
 * @param isRootKeyKnown whether its root key is authorized in the cluster
 * @param isHostKeyKnown whether its host key is the one that the others expect
 * @param isLinked whether root's authorized_keys links to the cluster's; a regular file can contain keys that exist
 *     nowhere else
 * @param logins to at most eight other online members, and from each of them back to this one
 * @param tunnels between the same members, if the cluster has a VM and their login works
 * @param tunnelSources the migration network, or else the members' addresses
 * @param isTerminalDeniedToKey whether the cluster authorizes its root key with an option that forbids terminals
 */
public record MemberLogins(
        String name,
        boolean isRootKeyKnown,
        boolean isHostKeyKnown,
        boolean isLinked,
        List<Login> logins,
        List<MigrationTunnel> tunnels,
        List<Cidr> tunnelSources,
        boolean isTerminalDeniedToKey,
        MemberSshSettings settings) {

    /**
     * One login, by the members' names in the cluster.
     *
     * @param network the migration or replication network; empty for the members' main addresses
     * @param error what ssh printed; empty if the login worked
     * @param timedOut whether it was ended at the time limit, which a busy node can cause
     * @param isAmbiguous whether the target has several addresses in the network, which Proxmox VE refuses
     * @param losesTicket whether the login worked, but {@link #TICKET_VARIABLE} did not arrive
     */
    public record Login(
            String from,
            String to,
            String network,
            Optional<String> error,
            boolean timedOut,
            boolean isAmbiguous,
            boolean losesTicket) {}

    /** The name of the section of a login to a peer, or back from it. The network may be missing. */
    private record LoginTitle(
            @FieldFlag(yes = "login", no = "return") boolean isOutgoing,
            String peer,
            @FieldSyntax(".*") String network) {}

    private record TunnelTitle(@FieldSyntax("tunnel") String keyword, String from, String to) {}

    /** The fingerprint key of a login that fails only in a network. Its values are the two members and the network. */
    public static final String NETWORK_FAULT = "network-login-failed";

    /** The fingerprint key of a console or shell that fails although the login works. Its values are a member and the cause. */
    public static final String CONSOLE_FAULT = "console-failed";

    /** The API passes the password of a VM's console to the VM's member in this variable (qemu-server, vncproxy). */
    public static final String TICKET_VARIABLE = "LC_PVE_TICKET";

    /** How ssh begins its message about root's own private key. */
    public static final String UNUSABLE_KEY = "Load key \"/root/.ssh/id_rsa\"";

    private static final String EXPIRED_ACCOUNT = "Your account has expired";

    /** The exit status of timeout(1). */
    private static final int TIMED_OUT = 124;

    /** The exit status of {@code single_address_ssh} for a member with several addresses. */
    private static final int AMBIGUOUS = 8;

    /** The exit status of {@code ticket_ssh} if the variable does not arrive. */
    private static final int TICKET_LOST = 7;

    /** The shell function {@code peer_ssh NAME ADDRESS COMMAND [OPTION]}. */
    public static final String PEER_SSH = ScriptFile.beside(MemberLogins.class, "peer-ssh.sh");

    /** {@link #PEER_SSH} and the shell function {@code network_ssh NAME ADDRESS NETWORK}. */
    public static final String NETWORK_SSH = PEER_SSH + ScriptFile.beside(MemberLogins.class, "network-ssh.sh");

    private static final String MIGRATION_SSH = "tunnel_source=%s\ntunnel_target=%s\n%s%s"
            .formatted(
                    Shell.quote(PerlScript.beside(MemberLogins.class, "tunnel-source.pl")
                            .text()),
                    Shell.quote("perl -e "
                            + Shell.quote(PerlScript.beside(MemberLogins.class, "tunnel-target.pl")
                                    .text())),
                    NETWORK_SSH,
                    ScriptFile.beside(MemberLogins.class, "migration-ssh.sh"));

    /** Cached: each login needs processes on both sides, and takes seconds if a member does not respond. */
    public static final Probe<MemberLogins> PROBE = Probe.recalling(
            Probe.command(
                            "cluster.member-logins",
                            Perl.command(PerlScript.beside(MemberLogins.class, "member-logins.pl"), MIGRATION_SSH),
                            Duration.ofSeconds(25),
                            output -> of(Sections.parse(output.stdout()).finished()))
                    .withSources("Logins between members: `ssh` as root, `/etc/pve/priv/authorized_keys` and"
                            + " `/etc/pve/nodes/*/ssh_known_hosts`"),
            new CacheMode.Daily(
                    output -> Sections.parse(output).all().values().stream().allMatch(Sections.Section::ok)));

    public MemberLogins {
        logins = List.copyOf(logins);
    }

    private static MemberLogins of(Sections sections) {
        String name = sections.section("name")
                .filter(Sections.Section::ok)
                .map(section -> section.text().strip())
                .filter(text -> text.matches("\\S+"))
                .orElseThrow(() -> new IllegalArgumentException("the member's name is missing"));
        List<Login> logins = new ArrayList<>();
        List<MigrationTunnel> tunnels = new ArrayList<>();
        new TreeMap<>(sections.all()).forEach((key, section) -> {
            boolean losesTicket = section.exit() == TICKET_LOST;
            Optional<String> error =
                    section.ok() || losesTicket ? Optional.empty() : Optional.of(reason(section.text()));
            boolean timedOut = section.exit() == TIMED_OUT;
            boolean isAmbiguous = section.exit() == AMBIGUOUS;
            List<String> title = List.of(key.split(" ", -1));
            RowFormat.parseLeading(LoginTitle.class, title).ifPresent(login -> {
                String from = login.isOutgoing() ? name : login.peer();
                String to = login.isOutgoing() ? login.peer() : name;
                logins.add(new Login(from, to, login.network(), error, timedOut, isAmbiguous, losesTicket));
            });
            RowFormat.parseLeading(TunnelTitle.class, title)
                    .ifPresent(tunnel -> tunnels.add(MigrationTunnel.of(tunnel.from(), tunnel.to(), section)));
        });
        // The web interface stores a migration network with the address of a node, as in 10.0.0.1/24.
        List<Cidr> sources = sections.section("sources").isEmpty()
                ? List.of()
                : sections.lines("sources", "[0-9a-fA-F.:/]+").stream()
                        .flatMap(source -> Cidr.enclosing(source).stream())
                        .toList();
        return new MemberLogins(
                name,
                isOk(sections, "root-key"),
                isOk(sections, "host-key"),
                isOk(sections, "linked"),
                logins,
                tunnels,
                sources,
                sections.section("no-terminal").isPresent(),
                MemberSshSettings.of(sections));
    }

    /**
     * Returns the last line, after any banners and warnings, together with an earlier line that names the cause.
     * ssh prints nothing when it is killed by the timeout.
     */
    private static String reason(String output) {
        List<String> lines = output.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .toList();
        String last = lines.isEmpty() ? "no response" : lines.getLast();
        return lines.stream()
                .filter(line -> line.startsWith(UNUSABLE_KEY) || line.startsWith(EXPIRED_ACCOUNT))
                .findFirst()
                .map(cause -> cause + "; " + last)
                .orElse(last);
    }

    private static boolean isOk(Sections sections, String name) {
        return sections.section(name)
                .orElseThrow(() -> new IllegalArgumentException(name + " is missing from the output"))
                .ok();
    }
}
