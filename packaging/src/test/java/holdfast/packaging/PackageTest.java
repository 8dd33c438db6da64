package holdfast.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import holdfast.lab.container.ExecOutcome;
import holdfast.lab.container.RealCluster;
import holdfast.lab.container.RealNode;
import holdfast.lab.container.Release;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The packages are reproducible and can be installed, used, upgraded and removed on Debian 12 and 13 without Java. */
@Tag("containers")
@Tag("exhaustive")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class PackageTest {

    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    @TempDir
    private static Path packages = Path.of("");

    private static String run(List<String> command) throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(ROOT.toFile()).redirectErrorStream(true);
        builder.environment().put("HOLDFAST_JAR", "cli/target/holdfast.jar");
        builder.environment().put("DOCKER_BUILDKIT", "0");
        // lintian validates the address, and the committer's may not be acceptable.
        builder.environment().put("DEBEMAIL", "packages@example.org");
        Process process = builder.start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    private List<Path> made(String directory) throws IOException, InterruptedException {
        List<Path> made = new ArrayList<>();
        Path to = Files.createDirectories(packages.resolve(directory));
        for (String name : run(List.of("sh", "-c", "./package && ./package nojre"))
                .lines()
                .filter(line -> line.startsWith("dist/"))
                .toList()) {
            made.add(Files.copy(ROOT.resolve(name), to.resolve(Path.of(name).getFileName())));
        }
        return made;
    }

    @BeforeAll
    void buildPackages() throws IOException, InterruptedException {
        List<Path> first = made("first");
        List<Path> second = made("second");
        assertThat(first).hasSize(4);
        for (int i = 0; i < first.size(); i++) {
            assertThat(Files.mismatch(first.get(i), second.get(i)))
                    .as("%s, made twice", first.get(i))
                    .isEqualTo(-1);
        }
        Files.move(first.get(0), packages.resolve("holdfast.tar.gz"));
        Files.move(first.get(1), packages.resolve("new.deb"));
        Files.move(first.get(2), packages.resolve("nojre.tar.gz"));
        Files.move(first.get(3), packages.resolve("nojre.deb"));
        // The same package with an older version number, for the upgrade test.
        Path old = packages.resolve("old");
        run(List.of("dpkg-deb", "-R", packages.resolve("new.deb").toString(), old.toString()));
        Path control = old.resolve("DEBIAN/control");
        Files.writeString(control, Files.readString(control).replaceFirst("(?m)^Version: .*", "Version: 0.0.1"));
        run(List.of(
                "dpkg-deb",
                "--root-owner-group",
                "-Zgzip",
                "-b",
                old.toString(),
                packages.resolve("old.deb").toString()));
        try (Stream<Path> all = Files.walk(packages)) {
            assertThat(all).anyMatch(path -> path.endsWith("old.deb"));
        }
        run(List.of("chmod", "-R", "a+rX", packages.toString()));
    }

    @Test
    @Tag("lintian")
    void lintianReportsNoErrors() throws IOException, InterruptedException {
        run(List.of(
                "lintian",
                "--allow-root",
                "--fail-on",
                "error",
                packages.resolve("new.deb").toString(),
                packages.resolve("nojre.deb").toString()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"holdfast.tar.gz", "nojre.tar.gz"})
    void manualIsShippedWithoutInternals(String archive) throws IOException, InterruptedException {
        assertThat(ROOT.resolve("docs/internals")).isNotEmptyDirectory();
        assertThat(run(List.of("tar", "-tzf", packages.resolve(archive).toString())))
                .contains("/share/doc/holdfast/docs/changelog.md", "/share/doc/holdfast/CHANGELOG.md")
                .doesNotContain("/docs/internals");
    }

    @ParameterizedTest
    @CsvSource({"holdfast.tar.gz,true", "nojre.tar.gz,false"})
    void sbomListsTheRuntimeOnlyIfItIsBundled(String archive, boolean isBundled)
            throws IOException, InterruptedException {
        String sbom = run(
                List.of("tar", "-xzOf", packages.resolve(archive).toString(), "--wildcards", "*/holdfast.cdx.json"));
        assertThat(sbom).contains("sshd-core");
        assertThat(sbom.contains("pkg:generic/openjdk@")).isEqualTo(isBundled);
    }

    @Test
    void nojrePackagesRequireAndUseSystemJava() {
        try (RealCluster lab = RealCluster.standaloneBuilder(1, Release.TRIXIE)
                .readable(packages, Path.of("/packages"))
                .start()) {
            RealNode node = lab.nodes().getFirst();
            assertThat(node.sh("dpkg-deb -f /packages/nojre.deb Architecture").strip())
                    .isEqualTo("all");
            assertThat(node.exec("apt-get -s install /packages/nojre.deb").out())
                    .contains("java25-runtime-headless");
            node.sh("mkdir /opt/there && tar -xzf /packages/nojre.tar.gz -C /opt/there --strip-components 1");
            ExecOutcome withoutJava = node.exec("/opt/there/bin/holdfast --version");
            assertThat(withoutJava.exit()).isEqualTo(2);
            assertThat(withoutJava.err()).contains("requires Java 25");

            // The lab has no Java package, so make one from the bundled runtime.
            node.writeFile("/opt/jre/DEBIAN/control", """
                    Package: jre
                    Version: 1
                    Architecture: all
                    Provides: java25-runtime-headless
                    Maintainer: test
                    Description: test
                    """);
            node.sh("dpkg -i /packages/new.deb && mkdir -p /opt/jre/usr/lib/jvm"
                    + " && cp -a /usr/lib/holdfast/runtime /opt/jre/usr/lib/jvm"
                    + " && dpkg-deb -Znone -b /opt/jre /opt/jre.deb && dpkg -i /opt/jre.deb");
            assertThat(node.sh("/opt/there/bin/holdfast --version")).startsWith("holdfast 0.");

            node.sh("dpkg -i /packages/nojre.deb && test ! -e /usr/lib/holdfast/runtime");
            assertThat(node.sh("holdfast checks")).contains("sshd.root-login");
        }
    }

    @ParameterizedTest
    @EnumSource(Release.class)
    void packageCanBeInstalledUsedUpgradedAndRemoved(Release release) throws IOException {
        try (RealCluster lab = RealCluster.standaloneBuilder(2, release)
                .readable(packages, Path.of("/packages"))
                .start()) {
            RealNode target = lab.nodes().get(0);
            RealNode controller = lab.nodes().get(1);
            assertThat(controller.exec("command -v java").exit()).isNotZero();
            controller.sh("dpkg -i /packages/old.deb && useradd -m jo");
            assertThat(controller.sh("find /var/cache/holdfast ! -user root; find /var/cache/holdfast -name classes"))
                    .as("made at install")
                    .startsWith("/var/cache/holdfast/cache-");

            controller.writeFile(
                    "/home/jo/.ssh/id_ed25519", Files.readString(lab.keys().privateKey()));
            controller.writeFile("/home/jo/.ssh/known_hosts", target.knownHosts());
            controller.sh("chown -R jo: /home/jo/.ssh && chmod 700 /home/jo/.ssh && chmod 600 /home/jo/.ssh/*");
            String scan = "scan -i ops@%s, -b -t sshd".formatted(target.address());
            ExecOutcome first = as(controller, scan);
            assertThat(first.exit()).as(first.out() + first.err()).isEqualTo(1);
            assertThat(first.out()).contains("sshd.password-authentication");
            assertThat(controller.exec("ls /home/jo/.cache/holdfast").exit())
                    .as("root's cache is used")
                    .isNotZero();

            controller.sh(
                    "mkdir -p /var/lib/holdfast/armed && touch /etc/holdfast/fleet.yml && dpkg -i /packages/new.deb");
            assertThat(as(controller, scan).exit()).isEqualTo(1);
            assertThat(as(controller, "history").out().lines().filter(line -> line.contains(" scan ")))
                    .hasSize(2);
            assertThat(as(controller, "--version").out()).startsWith("holdfast 0.");

            controller.sh("dpkg -r holdfast && dpkg -P holdfast");
            controller.sh(
                    "test -e /home/jo/.local/state/holdfast/history.db && test -d /var/lib/holdfast/armed && test -e /etc/holdfast/fleet.yml");
            assertThat(controller
                            .exec("ls -d /usr/lib/holdfast /var/cache/holdfast")
                            .exit())
                    .isNotZero();

            controller.sh("mkdir /opt/there && tar -xzf /packages/holdfast.tar.gz -C /opt/there --strip-components 1");
            assertThat(controller.sh("su jo -c '/opt/there/bin/holdfast --version'"))
                    .startsWith("holdfast 0.");
        }
    }

    private static ExecOutcome as(RealNode node, String words) {
        return node.exec("su - jo -c 'holdfast " + words + "'");
    }

    /** The image of the container nodes is available locally. It lacks Git, so it gets Debian's repository, which Debian's own image has. */
    private static String buildImage() throws IOException, InterruptedException {
        String tag = "holdfast-package-test";
        run(List.of("sh", "-c", """
                docker build -q -t "$0" - <<END
                FROM holdfast-lab:trixie
                RUN echo 'deb http://deb.debian.org/debian trixie main' >/etc/apt/sources.list
                END
                """, tag));
        run(List.of(
                "docker",
                "build",
                "-q",
                "--network",
                "host",
                "--build-arg",
                "BASE=" + tag,
                "-f",
                "Containerfile",
                "-t",
                tag,
                "."));
        return tag;
    }

    @Test
    void packageReportsTheVersionOfItsRuntime(@TempDir Path tree) throws IOException, InterruptedException {
        assertThat(run(List.of("./package", "tree", tree.toString()))).containsPattern("Java runtime is \\d+");
    }

    /** Prints the CronJob of a node whose key has a passphrase, and whose sudo needs a password. */
    private static String printCronJob(RealCluster lab, String image, Path home)
            throws IOException, InterruptedException {
        RealNode node = lab.nodes().getFirst();
        node.sh("echo ops:sudo-secret | chpasswd; echo 'ops ALL=(ALL) PASSWD: ALL' >/etc/sudoers.d/zz-password");
        assertThat(node.exec("su ops -c 'sudo -n true'").exit()).isNotZero();
        Files.copy(lab.knownHosts(), Files.createDirectory(home.resolve(".ssh")).resolve("known_hosts"));
        Files.copy(lab.keys().privateKey(), home.resolve("key"));
        Files.writeString(
                home.resolve("fleet.yml"),
                "all: {hosts: {pve1: {ansible_host: %s, ansible_user: ops, ansible_become: true, ansible_ssh_private_key_file: %s/key}}}\n"
                        .formatted(node.address(), home));
        String script = """
                cd "$1" && chmod 600 key && ssh-keygen -qp -N key-secret -f key >/dev/null && echo key-secret >passphrase && echo sudo-secret >sudo
                tar -xzf "$2" --strip-components 1
                JAVA_TOOL_OPTIONS=-Duser.home=$1 HOLDFAST_CACHE=none bin/holdfast schedule print --format kubernetes --image "$3" --randomized-delay 0 \\
                    --credential holdfast.passphrase=passphrase --credential holdfast.sudo-password=sudo \\
                    -- -i fleet.yml -t sshd --time-factor 5 --report json=fleet.json >holdfast.yaml
                """;
        run(List.of(
                "sh",
                "-ec",
                script,
                "sh",
                home.toString(),
                packages.resolve("holdfast.tar.gz").toString(),
                image));
        return Files.readString(home.resolve("holdfast.yaml"));
    }

    @Test
    void podScansInTheImageAndFailsVisibly(@TempDir Path home, @TempDir Path volumes)
            throws IOException, InterruptedException {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can give the volumes the pod's group");
        String image = buildImage();
        try (RealCluster lab = RealCluster.standalone(1, Release.BOOKWORM)) {
            String manifest = printCronJob(lab, image, home);
            assertThat(manifest).doesNotContain("key-secret", "sudo-secret");
            Pod pod = new Pod(manifest, volumes);

            ExecOutcome scan = pod.scan();
            assertThat(scan.exit()).as(scan.out()).isZero();
            assertThat(pod.volume("state").resolve("reports/fleet.json"))
                    .content()
                    .contains("sshd.root-login", "\"fail\"");
            assertThat(pod.run(List.of(), List.of("approve", "last", "--why", "reviewed"))
                            .out())
                    .contains("approved run");
            assertThat(pod.run(List.of(), List.of("report", "show", "last", "--format", "html"))
                            .out())
                    .contains("<html");

            assertThat(pod.scan("--env=JAVA_TOOL_OPTIONS=-XX:+UseG1GC").exit())
                    .as("a Java that cannot start")
                    .isOne();
            Files.delete(pod.volume("secrets").resolve("holdfast.passphrase"));
            ExecOutcome withoutPassphrase = pod.scan();
            assertThat(withoutPassphrase.exit()).isEqualTo(3);
            assertThat(withoutPassphrase.out()).contains("holdfast.passphrase", "/etc/holdfast/secrets");
            Files.move(pod.volume("state"), volumes.resolve("former"));
            Files.createDirectory(pod.volume("state"));
            assertThat(pod.scan().exit()).as("a volume that ignores fsGroup").isNotZero();
        } finally {
            run(List.of("docker", "image", "rm", "-f", image));
        }
    }

    @Test
    void containerImageRunsDemoWithoutNetwork() throws IOException, InterruptedException {
        String tag = buildImage();
        try {
            assertThat(run(List.of("docker", "run", "--rm", "--network", "none", tag, "demo")))
                    .contains("changed, verified and confirmed");
            String job =
                    "cd && git init -q . && f=$(printf 'M\\303\\274nchen') && echo pve1 >$f && holdfast-job validate -i $f";
            assertThat(run(List.of("docker", "run", "--rm", "--network", "none", "--entrypoint", "sh", tag, "-c", job)))
                    .contains("No errors in 1 host");
        } finally {
            run(List.of("docker", "image", "rm", "-f", tag));
        }
    }
}
