package holdfast.remote.node.ssh.config;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Walks the configuration files for one host to find the blocks and settings that apply. */
final class SshConfigSearch {

    private final String original;
    private final SshConfigValues values;
    private final SshConfigContext context;
    private boolean finalPassWanted;
    private @Nullable String finalHost;

    SshConfigSearch(String original, SshConfigValues values, SshConfigContext context) {
        this.original = original;
        this.values = values;
        this.context = context;
    }

    /** Reads the files, with a second pass if {@code Match final} or host name canonicalization requires one. */
    String read(List<SshConfigFile> files) throws SshConfigException, InterruptedException {
        for (SshConfigFile file : files) {
            read(file, true);
        }
        String host = new CanonicalNames(values, context.lookup()).of(hostName());
        if (finalPassWanted || CanonicalNames.isEnabled(values)) {
            finalHost = host;
            for (SshConfigFile file : files) {
                read(file, true);
            }
        }
        return host;
    }

    private void read(SshConfigFile file, boolean reachable) throws SshConfigException, InterruptedException {
        boolean active = reachable;
        for (SshConfigFile.Item item : file.items()) {
            switch (item) {
                case SshConfigFile.Included included -> {
                    for (SshConfigFile inner : included.files()) {
                        read(inner, active);
                    }
                }
                case SshConfigFile.Setting setting -> {
                    SshConfigLine line = setting.line();
                    switch (line.keyword()) {
                        case "host" -> {
                            line.value();
                            String name = finalHost == null ? original : finalHost;
                            active = SshPatterns.matchesList(name, line.words()) && reachable;
                        }
                        case "match" -> active = matches(line, reachable);
                        default -> {
                            if (active) {
                                values.take(line);
                            }
                        }
                    }
                }
            }
        }
    }

    private boolean matches(SshConfigLine line, boolean reachable) throws SshConfigException, InterruptedException {
        String host = hostName();
        Tokens state = HostSettingsReader.tokens(
                original, host, values.text("hostkeyalias").orElse(host), values, context.environment());
        MatchLine match = new MatchLine(line, state, values.text("tag").orElse(""), finalHost != null, context);
        boolean result = match.matches(reachable);
        finalPassWanted |= match.wantsFinalPass();
        return result;
    }

    private String hostName() throws SshConfigException {
        if (finalHost != null) {
            return finalHost;
        }
        SshConfigLine line = values.line("hostname");
        return line == null ? original : Tokens.hostName(line.value(), original, line);
    }
}
