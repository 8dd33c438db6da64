package holdfast.model.proxmox;

import holdfast.base.text.Clean;
import holdfast.remote.cached.AccessEvent;
import holdfast.remote.cached.ConfigSnapshot;
import holdfast.remote.cached.KeyedDigests;
import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One member's view of the configuration that is compared with the approved run.
 *
 * @param shared the files of the cluster, by path
 * @param own the items of this member and of its guests, named as in {@link ConfigSnapshot}
 * @param ownGuests the VMIDs of its guests
 * @param all the names of all members, and the VMIDs of all guests
 */
public record ConfigFiles(
        String node,
        boolean quorate,
        Map<String, String> shared,
        Map<String, String> own,
        Set<String> ownGuests,
        Set<String> all) {

    /** The last of the {@code config-*.pl} scripts, which requires all others. */
    private static final PerlScript SCRIPT = PerlScript.beside(ConfigFiles.class, "config-runs.pl");

    /** The script receives apt's last result, and queries apt again only if the packages have changed. */
    private static final Probe<Sections> FILES = Probe.recalling(
            Probe.command(
                            "config.files",
                            Perl.command(SCRIPT),
                            Duration.ofSeconds(15),
                            output -> Sections.parse(output.stdout()).finished())
                    .withSources("The watched files: `/etc/pve/firewall`, `host.fw`, `storage.cfg`, `user.cfg`,"
                            + " `/etc/network/interfaces`, `/etc/sudoers`, the crontabs, `domains.cfg`, `jobs.cfg`,"
                            + " `datacenter.cfg`, `notifications.cfg`, `tfa.cfg`, the Linux accounts, and the"
                            + " configuration of PAM, systemd, apt and sshd; the task list, dpkg's file lists, the logs"
                            + " of apt and dpkg, and `apt-cache policy`"),
            new CacheMode.Continued(
                            earlier -> Sections.parse(earlier).text("offered").orElse(""), (_, later) -> later)
                    .reusedByFix());

    public static final Probe<ConfigFiles> PROBE = Probe.both(
            Probe.both(Membership.PROBE, ClusterFiles.PROBE, Map::entry),
            Probe.both(FILES, GuestSettings.PROBE, Map::entry),
            (cluster, read) -> of(cluster.getKey(), cluster.getValue(), read.getKey(), read.getValue()));

    /**
     * The node's digests, which show whether a stored configuration was read with the key of the present CA. There are
     * none if the private key that they were computed with is not known to be that of the CA certificate.
     */
    public static final Probe<KeyedDigests> DIGESTS_OF_CA = Probe.both(
            PROBE,
            AuthorityCertificate.HAS_PRIVATE_KEY,
            (files, hasKey) -> KeyedDigests.of(hasKey ? snapshot(List.of(files)).items() : Map.of()));

    /** Stands for an account in {@link #KEYS}, with the key by which the node's root logs in to other members. */
    public static final String OWN_KEY = "/own";

    /** The keys in each account's {@code ~/.ssh}. */
    public static final Probe<Set<AccessEvent.Access>> KEYS = FILES.map(ConfigFiles::keys);

    /** What the node's latest runs did to the watched files. */
    public static final Probe<List<FileWrite>> WRITES =
            FILES.map(sections -> FileWrite.all(files(sections.text("written").orElse(""))));

    private record KeyRow(
            String account, @FieldSyntax("SHA256:\\S+") String fingerprint) {}

    private static Set<AccessEvent.Access> keys(Sections sections) {
        return sections.section("keys").isEmpty()
                ? Set.of()
                : sections.rows("keys", KeyRow.class).stream()
                        .map(row -> new AccessEvent.Access(AccessEvent.Type.KEY, row.account(), row.fingerprint()))
                        .collect(Collectors.toSet());
    }

    private static ConfigFiles of(
            Membership membership, ClusterFiles cluster, Sections sections, List<GuestSettings> settings) {
        List<Guest> guests = cluster.guests().orThrow();
        String node = membership.nodeName();
        Map<String, String> own = new HashMap<>(files(sections.text("guests").orThrow()));
        files(sections.text("own").orThrow()).forEach((path, text) -> own.put(node + ":" + path, text));
        own.put(node + ":/", "");
        Map<String, String> shared = files(sections.text("shared").orThrow());
        cluster.authority().ifKnown(authority -> shared.put(ConfigSnapshot.AUTHORITY, authority.item()));
        if (Stream.of("cluster", "accounts", "system").anyMatch(sections.all()::containsKey)) {
            for (String section : List.of("accounts", "system")) {
                files(sections.text(section).orThrow()).forEach((path, text) -> own.put(node + ":" + path, text));
            }
            shared.putAll(files(sections.text("cluster").orThrow()));
            shared.put(
                    ConfigSnapshot.GUESTS,
                    guests.stream().map(guest -> guest.id() + "\n").sorted().collect(Collectors.joining()));
        }
        settings.stream()
                .filter(guest -> !guest.nics().isEmpty())
                .forEach(guest -> own.put(
                        guest.name(),
                        guest.nics().stream()
                                .map(nic -> nic.name() + ": " + nic.text() + "\n")
                                .collect(Collectors.joining())));
        if (own.containsKey(node + ":" + ConfigSnapshot.SSHD_READ)) {
            own.put(
                    node + ":" + ConfigSnapshot.TEMPLATES,
                    settings.stream()
                            .filter(GuestSettings::template)
                            .map(guest -> guest.id() + "\n")
                            .sorted()
                            .collect(Collectors.joining()));
        }
        return new ConfigFiles(
                node,
                !membership.clustered() || membership.members().orThrow().quorate(),
                shared,
                own,
                settings.stream().map(GuestSettings::id).collect(Collectors.toSet()),
                Stream.concat(
                                membership.memberNames().stream(),
                                guests.stream().map(guest -> Integer.toString(guest.id())))
                        .collect(Collectors.toSet()));
    }

    static Map<String, String> files(String listing) {
        Map<String, String> files = new HashMap<>();
        for (String file : listing.isEmpty() ? new String[0] : listing.split("\n(?!\t)")) {
            if (!file.startsWith("/")) {
                throw new IllegalArgumentException("unrecognized line in the list of files");
            }
            files.put(
                    file.lines().findFirst().orElseThrow(),
                    file.lines()
                            .skip(1)
                            .map(line -> Clean.line(line.strip()) + "\n")
                            .collect(Collectors.joining()));
        }
        return files;
    }

    /** Returns the text of a firewall file as the probe reports it. */
    public static String firewall(String text) {
        return Stream.of(text.replaceAll("#[^\n]*", "").split("\n", -1))
                .map(line -> line.replaceAll("\\s+", " ").strip())
                .filter(line -> !line.isEmpty())
                .map(line -> Clean.line(line) + "\n")
                .collect(Collectors.joining());
    }

    /** Combines the views of at least one member. The shared files come from a member with quorum, if there is one. */
    public static ConfigSnapshot snapshot(Collection<ConfigFiles> members) {
        ConfigFiles current =
                members.stream().max(Comparator.comparing(ConfigFiles::quorate)).orElseThrow();
        SortedMap<String, String> items = new TreeMap<>(current.shared());
        Set<String> unread = new HashSet<>(current.all());
        for (ConfigFiles member : members) {
            items.putAll(member.own());
            unread.remove(member.node());
            unread.removeAll(member.ownGuests());
        }
        // Most texts equal those of other nodes, or those of the baseline file, which is in memory at the same time.
        SortedMap<String, String> sharing = new TreeMap<>();
        items.forEach((item, text) -> sharing.put(item.intern(), text.intern()));
        return new ConfigSnapshot(sharing, unread);
    }
}
