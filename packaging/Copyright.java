import java.io.File;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Prints the copyright file from the CycloneDX list of libraries. */
final class Copyright {

    private Copyright() {}

    public static void main(String[] args) {
        System.out.println("""
                holdfast has no license yet. Until its owner chooses one, all rights are reserved.

                The Java runtime in /usr/lib/holdfast/runtime is OpenJDK, licensed under GPL-2.0 with the Classpath Exception (on
                Debian, see /usr/share/common-licenses/GPL-2). Its notices are in its "legal" directory.

                holdfast.jar includes the following libraries. Their licenses are in the "licences" directory next to this file:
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
