package holdfast.model.netfilter;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Two network namespaces connected by a veth pair. One listens and has its own packet filter; the other can connect
 * from many source addresses. No traffic leaves them.
 */
final class TwoHosts implements AutoCloseable {

    static final String ADDRESS = "192.0.2.1";
    static final String ADDRESS6 = "2001:db8:1::1";
    static final String INTERFACE = "eth0";

    private final String host;
    private final String caller;
    private final Process listener;
    private final Process dialer;
    private final List<Process> others = new ArrayList<>();
    private final Writer calls;
    private final BufferedReader results;

    TwoHosts(List<Integer> ports) throws IOException, InterruptedException {
        String id = Long.toString(ProcessHandle.current().pid(), 36);
        host = "hf-h" + id;
        caller = "hf-c" + id;
        run("""
                ip netns add %1$s && ip netns add %2$s
                ip link add %3$s netns %1$s type veth peer name %3$s netns %2$s
                for n in %1$s %2$s; do ip -n $n link set lo up; ip -n $n link set %3$s up; done
                ip -n %1$s addr add %4$s/30 dev %3$s; ip -n %1$s route add default via 192.0.2.2
                ip -n %2$s addr add 192.0.2.2/30 dev %3$s
                ip -n %1$s addr add %5$s/64 dev %3$s nodad; ip -n %1$s -6 route add default via 2001:db8:1::2
                ip -n %2$s addr add 2001:db8:1::2/64 dev %3$s nodad
                for net in 10.0.0.0/8 172.16.0.0/12 192.168.0.0/16 198.51.100.0/24 203.0.113.0/24; do
                    ip -n %2$s route add local $net dev lo
                done
                # For IPv4 the routes are enough.
                ip netns exec %2$s sh -c 'echo 1 >/proc/sys/net/ipv6/ip_nonlocal_bind'
                ip -n %2$s -6 route add local 2001:db8:2::/48 dev lo; ip -n %2$s -6 route add local fd00::/8 dev lo
                """.formatted(host, caller, INTERFACE, ADDRESS, ADDRESS6));
        List<String> listen = new ArrayList<>(List.of("listen"));
        ports.forEach(port -> listen.add(Integer.toString(port)));
        listener = peer(host, listen);
        dialer = peer(caller, List.of("dial"));
        calls = dialer.outputWriter(UTF_8);
        results = dialer.inputReader(UTF_8);
        try (BufferedReader ready = new BufferedReader(new InputStreamReader(listener.getInputStream(), UTF_8))) {
            ready.readLine();
        }
        results.readLine();
        // The first packet is delayed by neighbor discovery, and a test connection does not wait that long.
        for (int look = 0;
                look < 50
                        && !call(List.of("2001:db8:1::2"), ADDRESS6, ports.subList(0, 1))
                                .getFirst();
                look++) {
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }

    private static Process peer(String namespace, List<String> words) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                "ip",
                "netns",
                "exec",
                namespace,
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                Peer.class.getName()));
        command.addAll(words);
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** Runs a script as root on this machine and stops at the first failing command. */
    private static String run(String script) throws IOException, InterruptedException {
        Process shell = new ProcessBuilder("/bin/sh", "-ec", script)
                .redirectErrorStream(true)
                .start();
        shell.getOutputStream().close();
        String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
        if (!shell.waitFor(60, TimeUnit.SECONDS) || shell.exitValue() != 0) {
            throw new IllegalStateException(output + "\nfrom:\n" + script);
        }
        return output;
    }

    /** Runs a script in the listener's namespace. */
    String on(String script) throws IOException, InterruptedException {
        return run("ip netns exec %s /bin/sh -e <<'END'\n%s\nEND\n".formatted(host, script));
    }

    /** Starts another program in the listener's namespace and waits for its first line of output. */
    void start(String... command) throws IOException {
        List<String> words = new ArrayList<>(List.of("ip", "netns", "exec", host));
        words.addAll(List.of(command));
        others.add(new ProcessBuilder(words)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start());
        others.getLast().inputReader(UTF_8).readLine();
    }

    /** Returns which of these connections succeeded. */
    List<Boolean> call(List<String> from, String to, List<Integer> ports) throws IOException {
        for (int i = 0; i < from.size(); i++) {
            calls.write("%s %s %d\n".formatted(from.get(i), to, ports.get(i)));
        }
        calls.write("\n");
        calls.flush();
        return results.readLine().chars().mapToObj(result -> result == '+').toList();
    }

    @Override
    public void close() {
        others.forEach(Process::destroyForcibly);
        for (Process peer : List.of(listener, dialer)) {
            peer.destroyForcibly();
        }
        try {
            run("ip netns del %s; ip netns del %s".formatted(host, caller));
        } catch (IOException | IllegalStateException e) {
            throw new IllegalStateException("failed to delete the namespaces: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
