package holdfast.checks.cluster;

import holdfast.base.text.Shell;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Service;
import holdfast.remote.remedy.SshdService;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/** The commands that override a setting of sshd or ssh for the logins between members, and leave other logins as they are. */
final class SshRepairs {

    private static final String MAIN_FILE = "/etc/ssh/sshd_config";
    private static final String CLIENT_FILE = "/root/.ssh/config";

    private SshRepairs() {}

    /** Sets keywords of sshd for root's logins from these sources. The Match block is read first, and so takes precedence. */
    static Advice forRootFrom(String instruction, String name, Collection<String> sources, List<String> settings) {
        List<String> lines = new ArrayList<>(settings);
        lines.addFirst("Match User root Address " + String.join(",", sources));
        return dropIn(instruction, name, lines);
    }

    /**
     * Writes a drop-in file of sshd. A hardening script may have removed the line that includes such files. A file that
     * sshd rejects must not stay, because sshd would not start with it.
     */
    static Advice dropIn(String instruction, String name, List<String> lines) {
        String file = "%s.d/00-%s.conf".formatted(MAIN_FILE, name);
        String include =
                "grep -qi '^Include %1$s.d/[*]' %1$s || sed -i '1i Include %2$s' %1$s".formatted(MAIN_FILE, file);
        return Advice.onNode(
                        instruction,
                        "printf '%%s\\n' %1$s > %2$s && { %3$s; } && { sshd -t || rm %2$s; } && sshd -t && %4$s"
                                .formatted(words(lines), file, include, SshdService.RESTART))
                .loading(Service.SSHD.restart());
    }

    /** Sets a keyword of root's ssh for these hosts. ssh uses the first value that it reads. */
    static Advice forLoginsTo(String instruction, Collection<String> hosts, String setting) {
        List<String> lines = List.of("Host " + String.join(" ", hosts), setting, "Host *");
        return Advice.onNode(
                instruction, "printf '%%s\\n' %1$s \"$(cat %2$s)\" > %2$s".formatted(words(lines), CLIENT_FILE));
    }

    private static String words(List<String> lines) {
        return lines.stream().map(Shell::quote).collect(Collectors.joining(" "));
    }
}
