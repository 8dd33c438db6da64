package holdfast.checks.time;

import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import java.util.List;

/** A time server in the configuration of an installed daemon other than chrony. */
record FormerServer(String daemon, String name, boolean isAuthenticated) {

    static Reading<List<FormerServer>> of(Sections sections) {
        return sections.section("former-servers").isEmpty()
                ? Reading.known(List.of())
                : sections.text("former-servers")
                        .map(text -> sections.rows("former-servers", "[a-z-]+\t\\S+\t(?:plain|authenticated)")
                                .map(row -> new FormerServer(row[0], row[1], !row[2].equals("plain")))
                                .toList());
    }

    String describe() {
        return "%s (%s)".formatted(name, daemon);
    }
}
