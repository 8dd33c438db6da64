package holdfast.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import holdfast.remote.remedy.Advice;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.objectweb.asm.ClassReader;

/** An {@link Advice} loses its declarations when it becomes text, so that must be written out, with {@code toString()}. */
@NullUnmarked
final class AdviceConcatenationTest {

    @Test
    void adviceNeverBecomesTextImplicitly() throws IOException {
        List<String> places = new ArrayList<>();
        for (JavaClass type : new ClassFileImporter()
                .withImportOption(new ArchitectureTest.MainClassesOnly())
                .importPackages("holdfast")) {
            places.addAll(conversionsIn(type.getName()));
        }
        assertThat(places)
                .as(
                        "These methods concatenate or format an Advice. Use Advice.prefixed, or call toString() if only the text is needed")
                .isEmpty();
    }

    @Test
    void findsConcatenationAndFormatting() throws IOException {
        assertThat(conversionsIn(Samples.class.getName()))
                .extracting(place -> place.substring(place.lastIndexOf('.') + 1))
                .containsExactlyInAnyOrder("parameter", "constant", "result", "formatted");
    }

    private static List<String> conversionsIn(String className) throws IOException {
        try (InputStream code =
                Advice.class.getClassLoader().getResourceAsStream(className.replace('.', '/') + ".class")) {
            ImplicitText finder = new ImplicitText(Advice.class);
            new ClassReader(code).accept(finder, 0);
            return finder.methods().stream()
                    .map(method -> className + "." + method)
                    .toList();
        }
    }

    static final class Samples {
        private static final Advice STEP = Advice.of("restart it");

        static String parameter(Advice step) {
            return "first " + step;
        }

        static String constant() {
            return STEP + ", and wait";
        }

        static String result(Advice step) {
            return "first " + Advice.or(step);
        }

        static String formatted(Advice step) {
            return "%s on %s".formatted(step, "pve1");
        }

        static String explicit(Advice step) {
            return "first " + step.toString();
        }

        static List<CharSequence> listed(Advice step) {
            return Arrays.asList(step, "wait");
        }
    }
}
