import java.io.File;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Prints the copyright file from the CycloneDX list of libraries. Runs in the root of the checkout. */
final class Copyright {

    private Copyright() {}

    public static void main(String[] args) {
        System.out.println(
                new File("LICENSE").isFile()
                        ? "The license of holdfast is in share/doc/holdfast/LICENSE."
                        : "holdfast has no license yet. Until its owner chooses one, all rights are reserved.");
        System.out.println("""

                holdfast.jar includes the following libraries. Their licenses are in share/doc/holdfast/licences. On Debian, the
                standard texts are also in /usr/share/common-licenses.
                """);
        for (JsonNode component :
                JsonMapper.builder().build().readTree(new File(args[0])).path("components")) {
            if (component.path("group").asString("").equals("holdfast")) {
                continue;
            }
            String name = component.path("name").asString("") + " "
                    + component.path("version").asString("");
            List<String> licences = new ArrayList<>();
            for (JsonNode one : component.path("licenses")) {
                JsonNode licence = one.path("license");
                licences.add(
                        one.has("expression")
                                ? one.path("expression").asString("")
                                : licence.path("id")
                                        .asString(licence.path("name").asString("")));
            }
            licences.removeIf(String::isBlank);
            if (licences.isEmpty()) {
                throw new IllegalStateException("no known license for " + name);
            }
            System.out.println("  " + name + ": " + String.join(", ", licences));
        }
    }
}
