package holdfast.checks.sshd;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Predicts sshd's settings without one of holdfast's drop-ins, as a new node has them. */
public final class WithoutDropIn {
    /** The keywords of the drop-ins, with their defaults in sshd_config(5). */
    public static final Map<String, String> DEFAULTS = Map.of(
            "maxauthtries", "6",
            "permitrootlogin", "prohibit-password",
            "passwordauthentication", "yes",
            "kbdinteractiveauthentication", "yes");

    private final Sshd sshd;
    private final List<ConfigLines.Line> own;
    private final ConfigLines others;

    WithoutDropIn(Sshd sshd, String path) {
        ConfigLines all = sshd.written();
        this.sshd = sshd;
        this.own = all.lines().stream().filter(line -> line.file().equals(path)).toList();
        this.others = new ConfigLines(
                all.main(),
                all.lines().stream().filter(line -> !line.file().equals(path)).toList(),
                all.include(),
                all.matches());
    }

    /** Whether the drop-in gives a keyword this value outside its Match blocks. */
    boolean sets(String keyword, String value) {
        return own.stream()
                .anyMatch(line -> line.keyword().equals(keyword)
                        && line.isGlobal()
                        && line.value().equals(value));
    }

    /** Whether the prediction for a keyword is certain. Only sshd knows whom a Match block applies to. */
    boolean isCertain(String keyword) {
        return others.lines().stream().noneMatch(line -> line.keyword().equals(keyword) && line.isInMatchBlock());
    }

    Sshd.Caller caller(Sshd.Caller present) {
        Sshd.Caller result = present;
        for (Map.Entry<String, String> setting : DEFAULTS.entrySet()) {
            Predicate<ConfigLines.Line> isOfKeyword =
                    line -> SshdKeyword.of(line.keyword()).equals(setting.getKey());
            if (own.stream().anyMatch(isOfKeyword)) {
                result = result.with(
                        setting.getKey(),
                        others.winner(isOfKeyword, present)
                                .map(ConfigLines.Line::value)
                                .orElse(setting.getValue()));
            }
        }
        return result;
    }

    Sshd sshd() {
        return new Sshd(
                sshd.callers().stream().map(this::caller).toList(),
                sshd.algorithms(),
                others,
                sshd.missingPeers(),
                sshd.peerNetworks(),
                sshd.otherServer(),
                sshd.agents(),
                sshd.wrappers(),
                sshd.stale(),
                sshd.socketActivated(),
                sshd.login(),
                sshd.keys(),
                sshd.unrecognized());
    }
}
