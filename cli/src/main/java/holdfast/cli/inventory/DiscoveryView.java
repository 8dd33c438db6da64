package holdfast.cli.inventory;

import holdfast.cli.console.Printer;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.Text;
import holdfast.inventory.discovery.Discovered;
import holdfast.inventory.discovery.KeyCheck;
import holdfast.remote.node.HostKey;
import java.util.stream.Collectors;

/** Prints a discovered cluster: each member and the result of verifying its host keys. */
final class DiscoveryView {

    private static final int INDENT = 6;

    private final Terminal terminal;
    private final Printer out;

    DiscoveryView(Terminal terminal, Printer out) {
        this.terminal = terminal;
        this.out = out;
    }

    void show(Discovered found) {
        out.line(
                "%s, as reported by %s",
                found.roster().cluster().map(name -> "  cluster " + name).orElse("  standalone node"),
                found.roster().self());
        found.route().ifPresent(route -> out.line("  through the jump host %s", route.shared()));
        int names = found.members().stream()
                .mapToInt(member -> member.name().length())
                .max()
                .orElse(4);
        int hosts = found.members().stream()
                .mapToInt(member -> member.host().length())
                .max()
                .orElse(4);
        for (Discovered.Member member : found.members()) {
            out.line(
                    "  %s %s  %s  %s",
                    symbol(member.check().state()),
                    Text.pad(member.name(), names),
                    Text.pad(member.host(), hosts),
                    word(member.check().state()));
            if (member.check().state() == KeyCheck.State.VERIFIED) {
                wrapped(member.check().keys().stream().map(HostKey::toString).collect(Collectors.joining(", ")));
            }
            member.check().remarks().forEach(this::wrapped);
            if (member.check().state() == KeyCheck.State.UNANSWERED
                    && !member.check().keys().isEmpty()) {
                wrapped(
                        !member.keyLines().isEmpty()
                                ? "the cluster reports it offline; added to the inventory, with the host key stored in the cluster"
                                : "added to the inventory; the host key stored in the cluster could not be verified and is written only as a comment");
            }
        }
        found.roster().warnings().forEach(warning -> {
            out.line("  %s warning", symbol(KeyCheck.State.UNVERIFIED));
            wrapped(warning);
        });
    }

    private static String word(KeyCheck.State state) {
        return switch (state) {
            case VERIFIED -> "verified: the host key matches the record in /etc/pve";
            case MISMATCH -> "HOST KEY MISMATCH: no key saved; do not log in until you know the cause";
            case UNVERIFIED -> "not verified: no key saved";
            case UNANSWERED -> "no response";
        };
    }

    private SafeText symbol(KeyCheck.State state) {
        return switch (state) {
            case VERIFIED -> terminal.paint(terminal.unicode() ? "✓" : "+", "32");
            case MISMATCH -> terminal.paint(terminal.unicode() ? "✗" : "x", "31;1");
            case UNVERIFIED, UNANSWERED -> terminal.paint("?", Terminal.WARNING_COLOR);
        };
    }

    private void wrapped(String text) {
        out.wrapped(" ".repeat(INDENT), text);
    }
}
