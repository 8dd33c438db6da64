package holdfast.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The release scripts, in a minimal checkout with a throwaway key, an empty package, and stubs for docker and gh. */
@Tag("integration")
@Tag("apt")
final class ReleaseTest {

    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    private static final String SIGN = "release/sign \"file:$PWD/dist/site/\"\n";

    /** Configures apt to use only the signed repository, and none of this machine's settings or state. */
    private static final String APT = """
            mkdir -p apt/etc/apt/sources.list.d apt/var/lib/apt/lists/partial apt/var/cache/apt/archives/partial
            sed "s,/etc/apt/keyrings,$PWD/dist/site/apt," dist/site/apt/holdfast.sources >apt/etc/apt/sources.list.d/h.sources
            printf 'Dir "%s/apt"; Dir::State::status "/dev/null"; APT::Sandbox::User "root";' "$PWD" >apt/config
            export APT_CONFIG="$PWD/apt/config"
            """;

    @TempDir
    private Path checkout = Path.of("");

    private record Result(int code, String output) {}

    private Result run(String script) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-ec", "export SIGNING_KEY=\"$(cat key)\"\n" + script)
                .directory(checkout.toFile())
                .redirectErrorStream(true);
        String path = checkout.resolve("bin") + ":" + System.getenv("PATH");
        builder.environment().clear();
        builder.environment().put("PATH", path);
        builder.environment().put("HOME", checkout.toString());
        builder.environment().put("ROOT", ROOT.toString());
        Process process = builder.start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.waitFor(), output);
    }

    private String succeed(String script) throws IOException, InterruptedException {
        Result result = run(script);
        assertThat(result.code()).as(result.output()).isZero();
        return result.output();
    }

    @BeforeEach
    void createCheckout() throws IOException, InterruptedException {
        Files.createFile(checkout.resolve("key"));
        succeed("""
                mkdir -p .mvn bin deb/DEBIAN dist/release
                cp -r "$ROOT/release" "$ROOT/deploy" .
                cp "$ROOT/.mvn/version" .mvn
                echo '  <version>0.1.0</version>' >pom.xml
                echo 'A license' >LICENSE
                mkdir -p cli/src/test/resources/recordings cli/src/test/resources/facts/pve9-fixed
                echo ' "origin" : "Proxmox VE 9"' >cli/src/test/resources/recordings/pve9-healthy.json
                echo 'fact.unit 0a Proxmox VE 9' >cli/src/test/resources/facts/pve9-fixed/origins.txt
                git init -q
                git config user.name test
                git config user.email test@example.org
                git add LICENSE
                git commit -qm first

                trap 'gpgconf --kill gpg-agent' EXIT
                gpg -q --batch --passphrase '' --quick-generate-key test ed25519 sign never
                gpg --armor --export-secret-keys >key

                chmod 0755 deb/DEBIAN
                printf 'Package: holdfast\\nVersion: 0.1.1\\nArchitecture: all\\nMaintainer: test\\nDescription: test\\n' >deb/DEBIAN/control
                dpkg-deb --build deb dist/release
                echo '{}' >dist/release/holdfast-0.1.1.cdx.json

                printf '#!/bin/sh\\necho "${0##*/} $*" >>calls; cat >>calls\\n' | tee bin/docker >bin/gh
                chmod +x bin/*
                """);
    }

    @Test
    void aptDownloadsPackageFromRepository() throws IOException, InterruptedException {
        assertThat(succeed(SIGN + APT + "apt-get update && apt-get download holdfast"))
                .doesNotContain("Conflicting distribution");
        assertThat(checkout.resolve("holdfast_0.1.1_all.deb"))
                .hasSameBinaryContentAs(checkout.resolve("dist/release/holdfast_0.1.1_all.deb"));
    }

    @Test
    void aptRejectsChangedIndex() throws IOException, InterruptedException {
        Result result = run(SIGN + APT + "sed -i s/^Label:.*/Label:changed/ dist/site/apt/InRelease; apt-get update");
        assertThat(result.code()).isNotZero();
        assertThat(result.output()).contains("is not signed");
    }

    @Test
    void signedChecksumsCoverEveryFileAfterRepeatedSigning() throws IOException, InterruptedException {
        String output = succeed(SIGN + SIGN + """
                cd dist/release
                gpg --dearmor <holdfast.asc >"$HOME/public.gpg"
                gpgv --keyring "$HOME/public.gpg" SHA256SUMS.asc SHA256SUMS
                sha256sum --check SHA256SUMS
                """);
        assertThat(output.lines().filter(line -> line.endsWith(": OK")))
                .containsExactlyInAnyOrder(
                        "holdfast_0.1.1_all.deb: OK", "holdfast-0.1.1.cdx.json: OK", "holdfast.asc: OK");
        assertThat(run("grep -r 'PRIVATE KEY' dist")).isEqualTo(new Result(1, ""));
    }

    @Test
    void publishPushesImageAndUploadsFiles() throws IOException, InterruptedException {
        succeed(SIGN + "release/publish v0.1.1 registry.example.org/Owner/holdfast");
        assertThat(Files.readString(checkout.resolve("calls")))
                .containsSubsequence(
                        "docker push registry.example.org/owner/holdfast:0.1.1\n",
                        "gh release create v0.1.1 ",
                        "/dist/site/apt/holdfast.sources")
                .contains("dist/release/SHA256SUMS.asc", "dist/release/holdfast_0.1.1_all.deb", "/reference/changes/");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            git rm -q --cached LICENSE; git commit -q --amend --allow-empty -m first | no LICENSE file
            unset SIGNING_KEY                                                        | SIGNING_KEY is not set
            SIGNING_KEY=$(cat dist/release/holdfast.asc)                             | gpg rejected SIGNING_KEY
            git commit -q --allow-empty -m second                                    | tag the commit as v0.1.2
            echo more >>LICENSE                                                      | uncommitted changes
            rm dist/release/SHA256SUMS.asc                                           | SHA256SUMS.asc is missing
            """)
    void incompleteReleaseIsNotPublished(String fault, String message) throws IOException, InterruptedException {
        Result result = run(SIGN + fault + "\nrelease/publish v0.1.1 registry.example.org/holdfast");
        assertThat(result.code()).as(result.output()).isEqualTo(1);
        assertThat(result.output()).contains(message, "release/README.md");
        assertThat(ROOT.resolve("release/README.md")).isRegularFile();
        assertThat(checkout.resolve("calls")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            recordings/pve9-healthy.json | '  "accounts" : "carried over from 9"' | accounts in pve9-healthy: carried over
            recordings/pve9-healthy.json | '  "accounts" : "container lab (13)"'  | accounts in pve9-healthy: container lab
            facts/pve9-fixed/origins.txt | fact.file 0b carried over from 9       | fact.file in pve9-fixed: carried over
            facts/pve9-fixed/origins.txt | fact.file 0b container lab (13)        | fact.file in pve9-fixed: container lab
            """)
    void markedProbeOutputPreventsRelease(String file, String line, String listed)
            throws IOException, InterruptedException {
        succeed("release/check v0.1.1");

        Result result = run("echo '%s' >>cli/src/test/resources/%s; release/check v0.1.1".formatted(line, file));

        assertThat(result.code()).as(result.output()).isEqualTo(1);
        assertThat(result.output()).contains("lab/README.md").containsOnlyOnce(" in pve9-");
        assertThat(result.output().lines()).contains(listed);
    }

    @Test
    @Tag("shellcheck")
    void shellcheckHasNoWarning() throws IOException, InterruptedException {
        succeed("shellcheck -x release/build release/check release/common.sh release/publish release/sign");
    }

    @ParameterizedTest
    @CsvSource({"25, true", "25.0.3, true", "25.0.4, false", "25.0.10, false", "26, false"})
    void runtimeInWhichScansCanHangIsNotReleased(String version, boolean isRefused)
            throws IOException, InterruptedException {
        Result build = run("""
                mkdir jdk
                echo 'JAVA_VERSION="%s"' >jdk/release
                printf '#!/bin/sh\\necho "$PWD/jdk"\\n' >.mvn/find-jdk
                printf '#!/bin/sh\\necho building; exit 1\\n' >bin/mkdocs
                chmod +x .mvn/find-jdk bin/mkdocs
                release/build
                """.formatted(version));
        assertThat(build.output()).contains(isRefused ? "cannot bundle Java " + version : "building");
    }
}
