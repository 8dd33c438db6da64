package holdfast.proxmox;

import holdfast.probe.Perl;
import holdfast.probe.Probe;
import holdfast.probe.Recall;
import holdfast.probe.ScriptFile;
import holdfast.probe.Sections;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Whether root of one member gets in on the others, as migration, replication and shells need it.
 *
 * @param name the member that logs in
 * @param isRootKeyKnown whether its root's key is among those that the cluster lets in
 * @param isHostKeyKnown whether its host key is the one that the others expect
 * @param isLinked whether root's own list of keys is the cluster's: a file in its place holds keys that are nowhere else
 * @param refused the members that it logged in to, online ones and no more than eight: nothing where that worked, otherwise
 *     what ssh says
 */
public record MemberLogins(
        String name,
        boolean isRootKeyKnown,
        boolean isHostKeyKnown,
        boolean isLinked,
        Map<String, Optional<String>> refused) {

    /** The shell function {@code peer_ssh NAME ADDRESS COMMAND [OPTION]}. */
    public static final String PEER_SSH = ScriptFile.beside(MemberLogins.class, "peer-ssh.sh");

    private static final String LOGIN = "login ";

    /** A login to each member takes processes on both sides, and seconds where one does not answer. */
    public static final Probe<MemberLogins> PROBE = Probe.recalling(
            Probe.command(
                    "cluster.member-logins",
                    Perl.command(
                            ClusterFiles.COMMON + ScriptFile.beside(MemberLogins.class, "member-logins.pl"), PEER_SSH),
                    Duration.ofSeconds(25),
                    output -> of(Sections.parse(output.stdout()).finished())),
            new Recall.Daily(
                    answer -> Sections.parse(answer).all().values().stream().allMatch(Sections.Section::ok)));

    public MemberLogins {
        refused = Collections.unmodifiableMap(new LinkedHashMap<>(refused));
    }

    private static MemberLogins of(Sections sections) {
        Map<String, Optional<String>> refused = new LinkedHashMap<>();
        sections.all().entrySet().stream()
                .filter(entry -> entry.getKey().startsWith(LOGIN))
                .sorted(Map.Entry.comparingByKey())
                .forEach(entry -> refused.put(
                        entry.getKey().substring(LOGIN.length()),
                        entry.getValue().ok()
                                ? Optional.empty()
                                : Optional.of(reason(entry.getValue().text()))));
        return new MemberLogins(
                sections.section("name")
                        .map(section -> section.text().strip())
                        .orElseThrow(() -> new IllegalArgumentException("the member's name was not answered")),
                isOk(sections, "root-key"),
                isOk(sections, "host-key"),
                isOk(sections, "linked"),
                refused);
    }

    /** The last line: before it come banners and warnings. Where its time is over, ssh says nothing. */
    private static String reason(String said) {
        return said.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .reduce((first, last) -> last)
                .orElse("no answer");
    }

    private static boolean isOk(Sections sections, String name) {
        return sections.section(name)
                .orElseThrow(() -> new IllegalArgumentException(name + " was not answered"))
                .ok();
    }
}
