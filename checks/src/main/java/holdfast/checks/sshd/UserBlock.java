package holdfast.checks.sshd;

import holdfast.base.text.Shell;
import holdfast.remote.remedy.Advice;
import java.util.Optional;

/**
 * Advises a Match block that changes a setting for one user. An edit of the line itself would also admit other users.
 *
 * @param from the sources, separated by commas; empty for any address
 */
record UserBlock(ConfigLines written, String user, String from) {

    /** sshd uses the first block that matches, so this name sorts before holdfast's own drop-ins. */
    static final String FILE = ConfigLines.DROP_IN_DIRECTORY + "00-exceptions.conf";

    /** Returns the step that overrides the present line, or the default if there is none. */
    Advice overriding(String keyword, String value, Optional<ConfigLines.Line> present) {
        String match = "Match User " + user + (from.isEmpty() ? "" : " Address " + from);
        String setting = keyword + " " + value;
        boolean readsDropIns =
                written.include().filter(ConfigLines.Line::isGlobal).isPresent();
        Optional<ConfigLines.Line> inEarlierBlock = present.filter(ConfigLines.Line::isInMatchBlock)
                .filter(line -> !readsDropIns || line.file().equals(FILE) || line.isReadBefore(FILE));
        if (inEarlierBlock.isPresent()) {
            return Advice.of("insert the lines '%s' and '%s' above the Match block that contains %s"
                    .formatted(match, setting, inEarlierBlock.get().place()));
        }
        String place = present.map(line -> " in " + line.place()).orElse("");
        String file = readsDropIns || written.main().isEmpty() ? FILE : written.main();
        return Advice.onNode(
                "override %s%s for %s".formatted(keyword, place, user),
                "printf '\\n%%s\\n%%s\\n' %s %s >> %s"
                        .formatted(Shell.quote(match), Shell.quote(setting), Shell.word(file)));
    }
}
