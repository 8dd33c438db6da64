package holdfast.model.proxmox;

import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.Optional;

/**
 * Whether pvedaemon responds. It handles logins and changes, but pveproxy serves most other requests without it.
 *
 * @param fault why it does not work; empty if it does
 */
public record ApiDaemon(Optional<String> fault) {

    public static final String ADDRESS = "127.0.0.1:85";

    /** The list of realms needs no credentials, so the request is not a failed login. Below sshd, bash would read .bashrc. */
    private static final String REQUEST = """
            echo '#: response'
            timeout -k 1 10 bash --norc -c 'exec 3<>/dev/tcp/127.0.0.1/85 &&
            printf "GET /api2/json/access/domains HTTP/1.0\\r\\n\\r\\n" >&3 && read -r line <&3 && echo "$line"' 2>&1
            printf '\\n#= %s\\n' "$?"
            """;

    public static final Probe<ApiDaemon> PROBE = Probe.any(
                    "proxmox.api-daemon",
                    REQUEST,
                    Duration.ofSeconds(15),
                    output -> output.ok()
                            ? of(Sections.parse(output.stdout()))
                            : Reading.unknown("%s", output.errorMessage()))
            .withSources("pvedaemon: the list of realms on `127.0.0.1:85`, without a login");

    private static Reading<ApiDaemon> of(Sections sections) {
        Optional<Sections.Section> response = sections.section("response");
        if (response.isPresent() && response.get().exit() == 124) {
            return failing("does not respond within the time limit");
        }
        if (response.isPresent() && response.get().text().contains("Connection refused")) {
            return failing("refuses connections");
        }
        return sections.text("response").then(ApiDaemon::ofStatusLine);
    }

    private static Reading<ApiDaemon> ofStatusLine(String line) {
        if (line.matches("HTTP/1\\.[01] 200 OK")) {
            return Reading.known(new ApiDaemon(Optional.empty()));
        }
        return line.matches("HTTP/1\\.[01] 5\\d\\d .*")
                ? failing("returns HTTP " + line.split(" ", 2)[1])
                : Reading.unknown("unrecognized input: %s", line);
    }

    private static Reading<ApiDaemon> failing(String fault) {
        return Reading.known(new ApiDaemon(Optional.of("pvedaemon on %s %s".formatted(ADDRESS, fault))));
    }
}
