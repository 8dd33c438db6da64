import java.io.File;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Prints a CycloneDX list of libraries with the Java runtime that runs this program, from which the bundled one is made. */
final class Sbom {

    private Sbom() {}

    public static void main(String[] args) {
        JsonMapper json = JsonMapper.builder().build();
        ObjectNode bom = (ObjectNode) json.readTree(new File(args[0]));
        String version = Runtime.version().toString();
        String purl = "pkg:generic/openjdk@" + version.replace("+", "%2B");
        ObjectNode runtime = bom.withArray("components")
                .addObject()
                .put("type", "platform")
                .put("bom-ref", purl)
                .put("publisher", System.getProperty("java.vendor"))
                .put("name", "openjdk")
                .put("version", version)
                .put("description", "The bundled Java runtime")
                .put("cpe", "cpe:2.3:a:oracle:openjdk:%s:*:*:*:*:*:*:*".formatted(System.getProperty("java.version")))
                .put("purl", purl);
        runtime.putArray("licenses").addObject().put("expression", "GPL-2.0-only WITH Classpath-exception-2.0");
        JsonNode product = bom.at("/metadata/component/bom-ref");
        for (JsonNode one : bom.path("dependencies")) {
            if (one.path("ref").equals(product)) {
                ((ObjectNode) one).withArray("dependsOn").add(purl);
            }
        }
        System.out.println(json.writerWithDefaultPrettyPrinter().writeValueAsString(bom));
    }
}
