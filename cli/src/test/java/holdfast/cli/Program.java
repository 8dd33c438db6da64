package holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.checks.Catalogue;
import holdfast.cli.console.Environment;
import holdfast.cli.console.RunLabels;
import holdfast.cli.console.Terminal;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.operation.journal.JournalDirectory;
import holdfast.remote.node.Connection;
import holdfast.remote.node.Connector;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.ssh.config.Timeouts;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** The program inside a test, with the test's own state directory, connector and clock. */
public record Program(Path state, Function<Supplier<Connector>, Connector> connector, Clock clock) {

    private static final Environment.Limits LIMITS =
            new Environment.Limits(Timeouts.standard(), Duration.ofMillis(300), Duration.ofMillis(300));

    /** With real connections and the system's clock. */
    public static Program in(Path state) {
        return new Program(state, Supplier::get, Clock.systemUTC());
    }

    /** With a state directory that exists as long as the cluster does. */
    public static Program of(SimulatedCluster cluster) {
        return in(cluster.directory().resolve("controller-state"));
    }

    /** Replaces the results of a connection's methods. */
    public interface Interceptor {
        /** Returns empty to call the real method. */
        Optional<Object> result(String method, List<Object> arguments) throws NodeException;
    }

    public Program intercepting(Interceptor interceptor) {
        return new Program(state, real -> proxy(Connector.class, connector.apply(real), interceptor), clock);
    }

    private static <T> T proxy(Class<T> type, T real, Interceptor interceptor) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    Optional<Object> replaced =
                            interceptor.result(method.getName(), arguments == null ? List.of() : List.of(arguments));
                    try {
                        Object result = replaced.isPresent() ? replaced.get() : method.invoke(real, arguments);
                        return result instanceof Connection opened
                                ? proxy(Connection.class, opened, interceptor)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                }));
    }

    public Environment environment(Terminal terminal) {
        return new Environment(
                terminal,
                connector,
                clock,
                () -> state,
                LIMITS,
                Catalogue::registry,
                new RunLabels(Map.of()),
                Optional.empty());
    }

    public JournalDirectory runs() {
        return environment(Terminal.ofProcess()).runs();
    }

    public Invocation run(List<String> args) {
        return run(args.toArray(String[]::new));
    }

    public Invocation run(String... args) {
        return runWithColumns(100, args);
    }

    public Invocation runWithColumns(int columns, String... args) {
        return run(columns, new ByteArrayOutputStream(), args);
    }

    /** Runs the action once, on the program's thread, when the text appears on standard error. */
    public Invocation runAndReact(String text, Runnable action, String... args) {
        ByteArrayOutputStream err = new ByteArrayOutputStream() {
            private boolean seen;

            @Override
            public void flush() {
                if (!seen && toString(UTF_8).contains(text)) {
                    seen = true;
                    action.run();
                }
            }
        };
        return run(100, err, args);
    }

    /** Runs in a terminal that gives these answers and then ends. Prompts and answers appear on standard output. */
    public Invocation answering(List<String> answers, String... args) {
        Iterator<String> remaining = answers.iterator();
        return run(
                100,
                new ByteArrayOutputStream(),
                terminal -> terminal.withInput(prompt -> {
                    Optional<String> answer = remaining.hasNext() ? Optional.of(remaining.next()) : Optional.empty();
                    terminal.out().document(prompt + answer.orElse("") + "\n");
                    return answer;
                }),
                args);
    }

    private Invocation run(int columns, ByteArrayOutputStream err, String... args) {
        return run(columns, err, UnaryOperator.identity(), args);
    }

    private Invocation run(int columns, ByteArrayOutputStream err, UnaryOperator<Terminal> input, String... args) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Terminal terminal = new Terminal(
                new PrintStream(out, true, UTF_8),
                new PrintStream(err, true, UTF_8),
                false,
                false,
                false,
                true,
                columns);
        int code = Main.run(environment(input.apply(terminal)), args);
        return new Invocation(code, out.toString(UTF_8), err.toString(UTF_8), this);
    }
}
