package holdfast.text;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A step of advice. Where it ends with a command, or with keys for a policy, those stand behind a colon, or alone, and can
 * be copied as they stand.
 *
 * @param say what is to be done, or when; empty where the rest says it all
 * @param copy a command for a shell on the node, one of holdfast's own, or keys for a policy; empty where there is none
 */
public record Advice(String say, String copy) {

    private static final Pattern POLICY = Pattern.compile("[a-z_]+: \\{[^{}]*}");

    /** What advice tells people to start, by the names that a Proxmox VE node has. */
    private static final Set<String> PROGRAMS = Set.of(
            "apt",
            "btrfs",
            "cat",
            "chronyc",
            "chronyd",
            "corosync-cfgtool",
            "corosync-cmapctl",
            "corosync-keygen",
            "cp",
            "df",
            "diff",
            "dpkg",
            "du",
            "echo",
            "fail2ban-client",
            "false",
            "findmnt",
            "grep",
            "holdfast",
            "install",
            "ip",
            "journalctl",
            "ls",
            "lvs",
            "mdadm",
            "mv",
            "openssl",
            "printf",
            "proxmox-backup-client",
            "proxmox-boot-tool",
            "pve-firewall",
            "pvecm",
            "pvenode",
            "pvesh",
            "pvesm",
            "pveum",
            "readlink",
            "rm",
            "sed",
            "sgdisk",
            "sha256sum",
            "smartctl",
            "ss",
            "ssh-copy-id",
            "ssh-keygen",
            "ssh-keyscan",
            "sshd",
            "systemctl",
            "test",
            "timedatectl",
            "timeout",
            "update-grub",
            "update-initramfs",
            "zfs",
            "zpool");

    private static final Pattern QUOTED = Pattern.compile("'[^']*+'|\"(?:[^\"\\\\]++|\\\\.)*+\"");

    /** Words of a sentence: what has one of them among a command's is none that could be typed. */
    private static final Set<String> PROSE =
            Set.of("on", "each", "it", "there", "and", "with", "which", "that", "them");

    /** The step in its two parts. */
    public static Advice of(String step) {
        for (int at = 0; at >= 0; at = after(step, at)) {
            String rest = step.substring(at);
            if (POLICY.matcher(rest).matches() || isCommand(rest)) {
                return new Advice(at == 0 ? "" : step.substring(0, at - 2), rest);
            }
        }
        return new Advice(step, "");
    }

    private static int after(String step, int at) {
        int colon = step.indexOf(": ", at);
        return colon < 0 ? -1 : colon + 2;
    }

    /** Whether each of its commands starts a program that is known; a comma outside of quotes belongs to a sentence. */
    private static boolean isCommand(String text) {
        List<String> parts = parts(text);
        return !parts.isEmpty() && parts.stream().allMatch(Advice::startsProgram);
    }

    private static boolean startsProgram(String part) {
        // What stands in quotes is a value, whatever it says.
        String bare = QUOTED.matcher(part).replaceAll("x");
        List<String> words = List.of(bare.replaceFirst("^[{(!\\s]+", "").split("[\\s)]+"));
        String first = words.get(0);
        return first.isEmpty()
                || first.equals("}")
                || (PROGRAMS.contains(first) && words.stream().noneMatch(PROSE::contains));
    }

    /** The simple commands between {@code ;}, {@code &&} and their kin; none for what is a sentence. */
    private static List<String> parts(String text) {
        List<String> parts = new ArrayList<>();
        StringBuilder part = new StringBuilder();
        char quote = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (quote == 0 && c == ',' && text.startsWith(", ", i)) {
                return List.of();
            }
            if (quote == 0 && ";&|\n".indexOf(c) >= 0) {
                parts.add(part.toString());
                part.setLength(0);
                continue;
            }
            if (quote == 0 && (c == '\'' || c == '"')) {
                quote = c;
            } else if (c == quote) {
                quote = 0;
            }
            part.append(c);
        }
        parts.add(part.toString());
        return quote == 0 ? parts : List.of();
    }
}
