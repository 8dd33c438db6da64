package holdfast.base.text;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Where the text of a step or message may be wrapped. A command or policy snippet comes last, after a colon or on its own,
 * and must stay as it is, so that it can be copied. This decides only the layout.
 *
 * @param instruction the instruction; empty if the command is self-explanatory
 * @param command a shell command for the node, a holdfast command or option, a firewall rule or a policy snippet; empty if there is none
 */
public record AdviceLayout(String instruction, String command) {

    private static final Pattern POLICY = Pattern.compile("[a-z_]+: \\{[^{}]*}");

    private static final Pattern OPTION = Pattern.compile("--[a-z-]+ '.*'");

    private static final Pattern RULE =
            Pattern.compile("IN (?:ACCEPT|DROP|\\w+\\(\\w+\\))(?: -[\\w-]+ [\\w.:/,+-]+)*+");

    /** The programs that advice refers to, as named on a Proxmox VE node, and one line of ssh_config. */
    private static final Set<String> PROGRAMS = Set.of("""
            ProxyCommand age-keygen ansible-inventory ansible-vault apt apt-cache apt-get apt-mark augenrules awk bash
            bridge btrfs cat ceph chage chgrp chmod chown chronyc chronyd corosync corosync-cfgtool corosync-cmapctl
            corosync-keygen corosync-qdevice-tool corosync-qnetd-tool corosync-quorumtool cp curl cut
            debconf-set-selections df diff dpkg du echo fail2ban-client false findmnt fuser getent git gpasswd grep
            ha-manager holdfast hostnamectl ifreload ifup install ip ip6tables ip6tables-legacy ip6tables-nft iptables
            iptables-legacy iptables-nft iptables-save journalctl kill loginctl ls lsblk lvconvert lvextend lvs mdadm
            mkdir mount multipath mv nft openssl pam-auth-update passwd pct ping postqueue printf
            proxmox-backup-client proxmox-boot-tool pve-firewall pve8to9 pveceph pvecm pvenode pvesh pvesm pvesr
            pvesubscription pveum qm
            readlink rm scp sed setfacl setpriv sgdisk sh sha256sum shutdown sleep smartctl sort ss ssh ssh-copy-id
            ssh-keygen ssh-keyscan sshd su sudo sync sysctl systemctl systemd-analyze tail test timedatectl timeout
            touch typeset udevadm ufw update-ca-certificates update-grub update-initramfs useradd usermod visudo zfs
            zpool""".split("\\s"));

    private static final Pattern QUOTED = Pattern.compile("'[^']*+'|\"(?:[^\"\\\\]++|\\\\.)*+\"");

    /** Common English words. Text that contains one of them is a sentence, not a command. */
    private static final Set<String> PROSE =
            Set.of("on", "each", "it", "there", "and", "with", "which", "that", "them", "the");

    /** Splits a step into its two parts. */
    public static AdviceLayout of(String step) {
        if (isBlock(step)) {
            String[] parts = step.split(":\n", 2);
            return new AdviceLayout(parts[0], parts[1]);
        }
        for (int at = 0; at >= 0; at = after(step, at)) {
            String rest = step.substring(at);
            boolean isSnippet = Stream.of(POLICY, OPTION, RULE)
                    .anyMatch(pattern -> pattern.matcher(rest).matches());
            if (isSnippet || isCommand(rest)) {
                return new AdviceLayout(at == 0 ? "" : step.substring(0, at - 2), rest);
            }
        }
        return new AdviceLayout(step, "");
    }

    private static int after(String step, int at) {
        int colon = step.indexOf(": ", at);
        return colon < 0 ? -1 : colon + 2;
    }

    /** Whether every command in the text starts a known program. An unquoted comma indicates a sentence. */
    private static boolean isCommand(String text) {
        List<String> parts = parts(text);
        return !parts.isEmpty() && parts.stream().allMatch(AdviceLayout::startsProgram);
    }

    private static boolean startsProgram(String part) {
        // Quoted text is a value, regardless of its content.
        String bare = QUOTED.matcher(part).replaceAll("x");
        List<String> words = List.of(
                bare.replaceFirst("^[{(!\\s]*(?:[A-Z_]+=\\S+ +(?=\\S))*", "").split("[\\s)]+"));
        String first = words.get(0);
        return first.isEmpty()
                || first.equals("}")
                || (PROGRAMS.contains(first) && words.stream().noneMatch(PROSE::contains));
    }

    /** Splits the text into simple commands at {@code ;}, {@code &&} and similar operators; empty for a sentence. */
    private static List<String> parts(String text) {
        List<String> parts = new ArrayList<>();
        StringBuilder part = new StringBuilder();
        char quote = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (quote == 0 && c == ',' && text.startsWith(", ", i)) {
                return List.of();
            }
            boolean isRedirection = text.startsWith(">&", i - 1);
            if (quote == 0 && ";&|\n".indexOf(c) >= 0 && !isRedirection) {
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

    public static boolean isBlock(String step) {
        return step.contains("\n") && step.lines().findFirst().orElse("").endsWith(":");
    }
}
