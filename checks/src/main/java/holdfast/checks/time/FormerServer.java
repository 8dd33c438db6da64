package holdfast.checks.time;

import holdfast.remote.probe.FieldFlag;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import java.util.List;

/** A time server in the configuration of an installed daemon other than chrony. */
record FormerServer(
        @FieldSyntax("[a-z-]+") String daemon,
        @FieldSyntax("\\S+") String name,
        @FieldFlag(yes = "authenticated", no = "plain") boolean isAuthenticated) {

    static Reading<List<FormerServer>> of(Sections sections) {
        return sections.section("former-servers").isEmpty()
                ? Reading.known(List.of())
                : sections.text("former-servers").map(_ -> sections.rows("former-servers", FormerServer.class));
    }

    String describe() {
        return "%s (%s)".formatted(name, daemon);
    }
}
