package holdfast.model.proxmox;

import static holdfast.testkit.Fuzzing.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.testkit.Fuzzing;

/** Any {@code corosync.conf} or runtime map is either rejected or parsed into countable votes. */
public final class CorosyncConfFuzz {

    private CorosyncConfFuzz() {}

    public static void fuzzerTestOneInput(byte[] data) {
        String text = new String(data, UTF_8);
        Fuzzing.unlessRefused(() -> CorosyncConf.parse(text)).ifPresent(CorosyncConfFuzz::check);
        Fuzzing.unlessRefused(() -> CorosyncConf.parseMap(text)).ifPresent(CorosyncConfFuzz::check);
    }

    private static void check(CorosyncConf conf) {
        require(conf.votes() >= 0, "the vote count is not negative");
        require(conf.nodes().size() <= CorosyncConf.MEMBER_LIMIT, "the member count is within corosync's limit");
    }
}
