package holdfast.model.access;

import static holdfast.testkit.Fuzzing.require;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import holdfast.base.text.Clean;
import holdfast.testkit.Fuzzing;
import java.util.Optional;

/** Any {@code user.cfg} is parsed or rejected, the result is consistent, and legacy TFA keys are never disclosed. */
public final class UserConfigFuzz {

    private static final String KEY = "JBSWY3DPEHPK3PXP";

    private UserConfigFuzz() {}

    public static void fuzzerTestOneInput(byte[] data) {
        String given = new String(data, ISO_8859_1);
        if (given.contains(KEY)) {
            return;
        }
        String text = given + "\nuser:old@pve:1:0:A:B:c@d:e:" + KEY + ":\n";
        for (Privileges release : new Privileges[] {Privileges.PVE_8, Privileges.PVE_9}) {
            Optional<UserConfig> read = Fuzzing.unlessRefused(() -> UserConfig.parse(text, release));
            read.ifPresent(UserConfigFuzz::check);
        }
    }

    private static void check(UserConfig config) {
        require(config.user(UserConfig.ROOT).isPresent(), "root@pam always exists");
        require(config.user("old@pve").orElseThrow().legacyKeys(), "legacy keys are detected");
        require(!config.toString().contains(KEY), "legacy keys are not disclosed");
        for (UserConfig.Token token : config.tokens().values()) {
            require(config.user(token.user()).isPresent(), "each token's user exists");
        }
        for (UserConfig.Grant grant : config.grants()) {
            require(config.role(grant.role()).isPresent(), "each entry's role exists");
        }
        for (UserConfig.Dropped dropped : config.dropped()) {
            require(dropped.why().equals(Clean.line(dropped.why())), "the reason for a dropped line is printable");
        }
        Permissions permissions = new Permissions(config);
        require(permissions.isAdministrator(Principal.user(UserConfig.ROOT)), "root@pam is an administrator");
        config.users().keySet().stream().limit(5).forEach(user -> permissions.at(Principal.user(user), "/vms/100"));
        config.tokens().keySet().stream().limit(5).forEach(token -> permissions.at(Principal.token(token), "/vms/100"));
    }
}
