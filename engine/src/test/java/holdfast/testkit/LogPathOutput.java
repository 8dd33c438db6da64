package holdfast.testkit;

import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;

/** The output of the probe that reads whether logins are recorded. */
public final class LogPathOutput {

    public static final String NAME = "logging.path";

    public static final String HEALTHY = with("ForwardToSyslog yes default");

    public static final String ONLY_WARNINGS =
            with("ForwardToSyslog yes default\nMaxLevelStore warning /etc/systemd/journald.conf");

    private LogPathOutput() {}

    public static String with(String state) {
        return section("state", state) + section("access-log", "kept") + section("login", "recorded") + finished();
    }
}
