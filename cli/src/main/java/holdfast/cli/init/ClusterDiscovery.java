package holdfast.cli.init;

import holdfast.base.text.Plural;
import holdfast.cli.console.OutputFile;
import holdfast.cli.console.Printer;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.UsageError;
import holdfast.cli.console.Version;
import holdfast.cli.inventory.FingerprintOption;
import holdfast.cli.inventory.MemberAddress;
import holdfast.cli.inventory.MemberDiscovery;
import holdfast.inventory.Inventory;
import holdfast.inventory.discovery.Discovered;
import holdfast.inventory.discovery.KeyCheck;
import holdfast.remote.node.JumpRoute;
import holdfast.remote.node.LoginFailure;
import holdfast.remote.node.NodeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Discovers clusters for a project's own inventory, and saves their host keys. */
record ClusterDiscovery(
        Project project,
        @Nullable Path knownHosts,
        FingerprintOption fingerprints,
        MemberDiscovery reader,
        LoginQuestions logins,
        boolean confirmsHostKeys) {

    private static final String OTHER_SITE = """
            If the key in your own known_hosts belongs to another site with the same address, do not remove it.
            Show the fingerprint on the console of this project's node:
              ssh-keygen -lf /etc/ssh/ssh_host_rsa_key.pub
            Then run init again, and add: --trust --fingerprint SHA256:FINGERPRINT""";

    /**
     * Returns the cluster of a member; empty if that could not be read.
     *
     * @param replacesKeys whether to discard the host keys that the project has
     */
    Optional<Discovered> read(MemberAddress member, boolean replacesKeys) throws IOException, InterruptedException {
        // With a fingerprint, the user's file can have the keys of another site for the same addresses.
        Optional<OutputFile> own = fingerprints.isGiven() && knownHosts == null
                ? Optional.empty()
                : Optional.of(OutputFile.shared("--known-hosts", keys()).check(true));
        OutputFile projectKeys = OutputFile.shared("--directory", project.knownHosts());
        boolean startsFile = replacesKeys || !projectKeys.exists();
        boolean hasOtherCluster = !replacesKeys && project.isStarted();
        List<NodeException> errors = new ArrayList<>();
        Predicate<NodeException> resolves = error -> {
            errors.add(error);
            var failure = new LoginQuestions.Failure(member.host(), error, /* lacksUser= */ false);
            return !logins.resolve(List.of(failure), hasOtherCluster).isEmpty();
        };
        // Only this login prompts for a host key. The keys of the other members must match the cluster's.
        reader.ssh().confirmHostKeys(confirmsHostKeys);
        Optional<Discovered> found = fingerprints.isGiven()
                ? reader.readConfirmed(member, resolves, fingerprints, projectKeys)
                : reader.readWithRoute(member, resolves);
        reader.ssh().confirmHostKeys(false);
        if (found.isPresent()) {
            Discovered cluster = found.get();
            Printer out = reader.screen().out();
            reader.show(cluster, out);
            own.map(file -> cluster.route().isPresent()
                            ? reader.saveFreeKeys(cluster, file)
                            : reader.saveKeys(cluster, file, /* replaces= */ false))
                    .ifPresent(saved -> out.line(saved.summary()));
            out.line(reader.saveKeys(cluster, projectKeys, startsFile).summary());
            cluster.route().ifPresent(route -> useRoute(route, startsFile));
            warnOfUnreachable(cluster, out);
        } else if (!fingerprints.isGiven()
                && errors.getLast().loginFailure().equals(Optional.of(LoginFailure.HOST_KEY_CHANGED))) {
            reader.screen().err().line(SafeText.block(OTHER_SITE));
        }
        return found;
    }

    private void useRoute(JumpRoute route, boolean hasWrittenAllKeys) {
        reader.ssh().options.usePersonal(route);
        if (hasWrittenAllKeys && Files.notExists(project.settings())) {
            // This run has verified each of these keys, and the user's own can be those of another site.
            reader.ssh().options.useHostKeys(() -> project.hostKeys(/* grantsTrust= */ true));
        }
    }

    private static void warnOfUnreachable(Discovered cluster, Printer out) {
        List<String> unreachable = cluster.members().stream()
                .filter(member -> member.check().state() == KeyCheck.State.UNANSWERED && !member.isOffline())
                .map(Discovered.Member::name)
                .toList();
        if (!unreachable.isEmpty()) {
            out.line(
                    "warning: %s cannot be reached from here, and init needs every member for a baseline.",
                    Plural.list(unreachable, 6));
            out.line(
                    "  Correct the route and run init again. For another address, add: --force --address NODE=ADDRESS");
        }
    }

    /** Returns the inventory of a project's first cluster. */
    String inventory(Discovered found) {
        return found.sharedInventory(
                reader.notices().environment().now(),
                Version.number(),
                reader.usesSudo(found),
                project.relative(project.knownHosts()));
    }

    /** Returns the entry of a further cluster. */
    Discovered.Addition addition(Discovered found, Inventory present, Optional<String> user) {
        Set<String> taken = new HashSet<>(present.groups().keySet());
        present.hosts().forEach(host -> taken.add(host.name()));
        return found.addition(
                reader.notices().environment().now(),
                Version.number(),
                reader.usesSudo(found),
                project.relative(project.knownHosts()),
                taken,
                user);
    }

    static Path defaultKnownHosts() {
        return Path.of(System.getProperty("user.home", ""), ".ssh", "known_hosts");
    }

    private Path keys() throws IOException {
        if (knownHosts != null) {
            return knownHosts;
        }
        Path file = defaultKnownHosts();
        Path parent = file.getParent();
        if (parent != null
                && reader.screen().canPrompt()
                && Files.notExists(parent)
                && Files.isWritable(parent.resolveSibling(""))) {
            Files.createDirectory(
                    parent, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
        if (parent == null || !Files.isDirectory(parent)) {
            throw new UsageError("cannot save host keys: directory %s does not exist; create it or use --known-hosts"
                    .formatted(parent));
        }
        return file;
    }
}
