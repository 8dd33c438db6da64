package holdfast.remote.node.ssh.config;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** SSH configuration files, resolved per host by OpenSSH's rules: the first value wins. */
final class SshConfig {

    /** The same restrictions as in ssh, because a {@code Match exec} command may contain the host and user. */
    private static final Pattern HOST = Pattern.compile("(?!-)[^'`\"$\\\\;&<>|(){},\\s\\p{Cntrl}]+");

    private static final Pattern USER = Pattern.compile("(?!-)(?:(?!\\s-|\\\\$)[^'`\";&<>|(){}\\p{Cntrl}])+");

    private final List<SshConfigFile> files;
    private final SshConfigContext context;

    private SshConfig(List<SshConfigFile> files, SshConfigContext context) {
        this.files = files;
        this.context = context;
    }

    /** Reads the files; the first is the user's own, the others are the system's. */
    static SshConfig read(List<Path> paths, SshConfigContext context) throws SshConfigException {
        List<SshConfigFile> files = new ArrayList<>();
        for (Path path : paths) {
            files.add(SshConfigFile.read(path, files.isEmpty(), context.environment()));
        }
        return new SshConfig(files, context);
    }

    List<Path> userFiles() {
        return files.getFirst().withIncluded();
    }

    /**
     * Returns the settings for a host. The destination's port and user override its arguments, which override the
     * files.
     */
    HostSettings resolve(SshDestination destination) throws SshConfigException, InterruptedException {
        if (!HOST.matcher(destination.host()).matches()) {
            throw new SshConfigException(
                    "'%s' is not a valid host name".formatted(Clean.line(destination.host(), TextSize.NAME)));
        }
        SshConfigValues values = new SshConfigValues();
        String place = "the inventory";
        if (destination.port().isPresent()) {
            values.take(
                    SshConfigLine.of("port", Integer.toString(destination.port().getAsInt()), place));
        }
        if (destination.user().isPresent()) {
            values.take(SshConfigLine.of("user", destination.user().get(), place));
        }
        for (SshConfigLine line : destination.arguments().settings()) {
            values.take(line);
        }
        Optional<String> user = values.text("user");
        if (user.isPresent() && !USER.matcher(user.get()).matches()) {
            throw new SshConfigException(
                    "'%s' is not a valid user name".formatted(Clean.line(user.get(), TextSize.NAME)));
        }
        String host = new SshConfigSearch(destination.host(), values, context).read(files);
        return new HostSettingsReader(destination, host, values, context).read();
    }
}
