import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;

/**
 * Adds stack maps to the classes in a JAR that were compiled for Java 5, such as picocli's. Without them the classes
 * are excluded from the JVM's cache, and JDK 25 crashes when writing one (docs/internals/adr/0003).
 */
final class StackMaps {

    private StackMaps() {}

    public static void main(String[] args) throws IOException {
        Path file = Path.of(args[0]);
        int changed = 0;
        try (URLClassLoader loader = new URLClassLoader(new URL[] {file.toUri().toURL()});
                FileSystem jar = FileSystems.newFileSystem(file)) {
            List<Path> classes;
            try (Stream<Path> all = Files.walk(jar.getPath("/"))) {
                classes = all.filter(path -> path.toString().endsWith(".class"))
                        .sorted()
                        .toList();
            }
            for (Path path : classes) {
                byte[] bytes = Files.readAllBytes(path);
                if (((bytes[6] & 0xff) << 8 | (bytes[7] & 0xff)) < Opcodes.V1_6) {
                    FileTime time = Files.getLastModifiedTime(path);
                    Files.write(path, withStackMaps(bytes, loader));
                    Files.setLastModifiedTime(path, time);
                    changed++;
                }
            }
        }
        System.out.println("added stack maps to " + changed + " classes");
    }

    private static byte[] withStackMaps(byte[] bytes, ClassLoader loader) {
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_FRAMES) {
            @Override
            protected ClassLoader getClassLoader() {
                return loader;
            }
        };
        new ClassReader(bytes)
                .accept(
                        new ClassVisitor(Opcodes.ASM9, writer) {
                            @Override
                            public void visit(
                                    int version,
                                    int access,
                                    String name,
                                    String signature,
                                    String superName,
                                    String[] interfaces) {
                                super.visit(Opcodes.V1_8, access, name, signature, superName, interfaces);
                            }
                        },
                        0);
        return writer.toByteArray();
    }
}
