package holdfast.architecture;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullUnmarked;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Finds the methods of a class that concatenate a value of one type with a string, or pass it to a format string. It
 * misses the direct result of a generic method, such as {@code List.get}, whose type is not in the bytecode.
 */
@NullUnmarked
final class ImplicitText extends ClassVisitor {

    private final String descriptor;
    private final Set<String> methods = new LinkedHashSet<>();

    ImplicitText(Class<?> type) {
        super(Opcodes.ASM9);
        descriptor = Type.getDescriptor(type);
    }

    Set<String> methods() {
        return methods;
    }

    @Override
    public MethodVisitor visitMethod(int access, String name, String signature, String generics, String[] exceptions) {
        return new Finder(name);
    }

    /**
     * The value that an instruction has loaded.
     *
     * @param type its descriptor; empty for a local variable, whose type follows at the end of the method
     * @param labels how many labels precede the instruction
     */
    private record Value(String type, int variable, int labels) {}

    private final class Finder extends MethodVisitor {
        private final String method;
        private final List<Label> labels = new ArrayList<>();
        /** The elements of the varargs arrays that are being filled. */
        private final Deque<List<Value>> arrays = new ArrayDeque<>();

        private final List<Value> converted = new ArrayList<>();
        private Value last = new Value("", -1, 0);

        Finder(String method) {
            super(Opcodes.ASM9);
            this.method = method;
        }

        private void load(String type) {
            last = new Value(type, -1, 0);
        }

        @Override
        public void visitLabel(Label label) {
            labels.add(label);
        }

        @Override
        public void visitVarInsn(int opcode, int variable) {
            last = new Value("", variable, labels.size());
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String type) {
            load(type);
        }

        @Override
        public void visitLdcInsn(Object constant) {
            load("");
        }

        @Override
        public void visitTypeInsn(int opcode, String type) {
            if (opcode == Opcodes.ANEWARRAY) {
                arrays.push(new ArrayList<>());
            }
            load(opcode == Opcodes.CHECKCAST ? "L" + type + ";" : "");
        }

        @Override
        public void visitInsn(int opcode) {
            if (opcode == Opcodes.AASTORE && !arrays.isEmpty()) {
                arrays.peek().add(last);
            }
            load("");
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String signature, boolean isInterface) {
            // javac compiles a concatenation to calls of String.valueOf.
            if (owner.matches("java/lang/String(Builder)?") && name.matches("valueOf|append")) {
                converted.add(last);
            }
            if (signature.matches(".*\\[L[^;]+;\\).*") && !arrays.isEmpty()) {
                List<Value> arguments = arrays.pop();
                if (name.equals("formatted") || signature.contains("Ljava/lang/String;[Ljava/lang/Object;)")) {
                    converted.addAll(arguments);
                }
            }
            load(Type.getReturnType(signature).getDescriptor());
        }

        @Override
        public void visitLocalVariable(
                String name, String type, String generics, Label start, Label end, int variable) {
            for (Value value : converted) {
                boolean isInScope = labels.indexOf(start) < value.labels() && value.labels() <= labels.indexOf(end);
                if (value.variable() == variable && isInScope && type.equals(descriptor)) {
                    methods.add(method);
                }
            }
        }

        @Override
        public void visitEnd() {
            if (converted.stream().anyMatch(value -> value.type().equals(descriptor))) {
                methods.add(method);
            }
        }
    }
}
