package holdfast.remote.node.ssh;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.remote.node.KeyChoice;
import holdfast.remote.node.ssh.config.HostSettings;
import holdfast.remote.probe.LoginTest;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.apache.sshd.common.config.keys.OpenSshCertificate;

/**
 * Selects the keys to offer to a host, and their order. A key set by {@code --private-key} is the only one offered, as
 * with {@code ssh -o IdentitiesOnly=yes -i}. A key set by the inventory or {@code ansible.cfg} comes first, and the keys
 * that the policy lists for the user come next. Otherwise the order is: agent keys configured for the host, other
 * configured key files and, unless {@code IdentitiesOnly} is set, the remaining agent keys and the default key files. A
 * certificate precedes its key.
 */
final class Identities {

    /** This name can become the comment of an authorized key, so its limit must not change. */
    private static final int STORED_KEY_NAME_LENGTH = 60;

    /** {@code MaxAuthTries} defaults to 6, and Debian 13 blocks a source address after a few failures. */
    static final int OFFER_LIMIT = 5;

    /** A hardened node may allow only three attempts, so no more are made if a key file is named. */
    static final int NAMED_KEY_LIMIT = 3;

    /** Cache entries expire because the user may add a key to the agent during a long-running command. */
    private static final Duration CACHE_TTL = Duration.ofSeconds(20);

    /** Enough for an agent that has been unlocked since its timeout. */
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(2);

    /** Everything that the selection depends on; the same for most hosts in a fleet. */
    private record CacheKey(
            List<Path> identityFiles,
            boolean configured,
            boolean only,
            Optional<Path> agent,
            List<Path> certificateFiles,
            Optional<Path> explicit,
            KeyChoice choice,
            Set<String> listedForUser,
            int limit) {}

    private record Found(List<Identity> identities, long at) {}

    private final Map<CacheKey, Found> found = new ConcurrentHashMap<>();
    private final Map<Path, KeyFile> files = new ConcurrentHashMap<>();
    private final Map<Path, String> keyErrors = new ConcurrentHashMap<>();
    private final CachingPrompter prompter;
    private final Consumer<String> notices;
    private final Duration agentTimeout;

    private final ReentrantLock listing = new ReentrantLock();

    /** The agents whose last request timed out. Another long wait for one could outlast a rollback timer. */
    private final Set<Path> hung = new HashSet<>();

    Identities(CachingPrompter prompter, Consumer<String> notices) {
        this(prompter, notices, AgentClient.TIMEOUT);
    }

    Identities(CachingPrompter prompter, Consumer<String> notices, Duration agentTimeout) {
        this.agentTimeout = agentTimeout;
        this.prompter = prompter;
        this.notices = notices;
    }

    /**
     * Returns the keys for a host.
     *
     * @throws KeyFile.Unusable if the explicitly requested key cannot be used, and no other key can replace it
     */
    List<Identity> of(HostSettings host, Optional<Path> explicit, KeyChoice choice, int limit) throws KeyFile.Unusable {
        CacheKey cacheKey = new CacheKey(
                host.identityFiles(),
                host.identitiesConfigured(),
                host.identitiesOnly(),
                host.agent(),
                host.certificateFiles(),
                explicit,
                choice,
                choice.listed().getOrDefault(host.user(), Set.of()),
                limit);
        // One request at a time, so that a locked agent prompts once and not for each host.
        listing.lock();
        try {
            Found known = found.get(cacheKey);
            if (known == null || System.nanoTime() - known.at() > CACHE_TTL.toNanos()) {
                Agent agent = agent(host);
                known = new Found(selectKeys(host, cacheKey, agent), System.nanoTime());
                // An agent that failed at once may respond for the next host.
                if (host.agent().isEmpty()
                        || agent.maybe().isPresent()
                        || hung.contains(host.agent().get())) {
                    found.put(cacheKey, known);
                }
            }
            return known.identities();
        } finally {
            listing.unlock();
        }
    }

    /** Returns the first key for a host that the node authorizes and that needs no passphrase or touch. */
    Optional<Identity> listed(HostSettings host, Optional<Path> explicit, KeyChoice choice, LoginTest test) {
        try {
            return of(host, explicit, choice.withoutList(), Integer.MAX_VALUE).stream()
                    .filter(key -> host.publicKeys()
                            && key.isListedIn(test)
                            && key.unattended().getAsBoolean())
                    .findFirst();
        } catch (KeyFile.Unusable e) {
            return Optional.empty();
        }
    }

    /** Whether a key file would be offered, although the policy lists only other keys for the host's user. */
    boolean isUnlisted(HostSettings host, Path named, KeyChoice choice) {
        Set<String> listed = choice.listed().getOrDefault(host.user(), Set.of());
        listing.lock();
        try {
            List<Identity> offers = offersOf(named, host, agent(host));
            return !listed.isEmpty() && !offers.isEmpty() && offers.stream().noneMatch(key -> key.isAmong(listed));
        } finally {
            listing.unlock();
        }
    }

    /** The file may be a colleague's, so its passphrase is needed only if the server accepts the key. */
    private List<Identity> offersOf(Path named, HostSettings host, Agent agent) {
        List<Identity> offers = new ArrayList<>();
        for (Candidate candidate : candidates(List.of(named))) {
            offer(host, candidate.file, candidate.key, agent, offers);
        }
        return offers;
    }

    private List<Identity> selectKeys(HostSettings host, CacheKey wanted, Agent agent) throws KeyFile.Unusable {
        List<Identity> offers = wanted.explicit().isPresent()
                ? startingWith(wanted.explicit().get(), host, wanted, agent)
                : preferring(wanted.listedForUser(), usualKeys(host, host.identityFiles(), agent));
        if (wanted.choice().isOnlyListed() && !wanted.listedForUser().isEmpty()) {
            // A later login offers no more keys than the limit, so a key beyond it verifies nothing.
            offers = offers.stream()
                    .limit(wanted.limit())
                    .filter(key -> key.isAmong(wanted.listedForUser()))
                    .toList();
            if (offers.isEmpty()) {
                // A key file in the inventory overrides --private-key.
                String option =
                        wanted.choice().allowsOtherKeys() ? "-e ansible_ssh_private_key_file=FILE" : "--private-key";
                throw new KeyFile.Unusable(
                        "none of the SSH keys that holdfast can offer is listed for %s in the policy; add a listed key to ssh-agent, or select it with %s"
                                .formatted(host.user(), option));
            }
        }
        // The named key usually works, so the keys after it need no notice.
        if (offers.size() > wanted.limit() && wanted.explicit().isEmpty()) {
            notices.accept("offering only the first %d of %d SSH keys: select a key with --private-key or IdentityFile"
                    .formatted(wanted.limit(), offers.size()));
        }
        return offers.stream().limit(wanted.limit()).toList();
    }

    /** Returns the named key, and the others that may follow it. As in ssh, the default key files are not among them. */
    private List<Identity> startingWith(Path named, HostSettings host, CacheKey wanted, Agent agent)
            throws KeyFile.Unusable {
        List<Identity> offers = new ArrayList<>();
        boolean mayHaveOthers = !agent.keys.isEmpty() || host.identitiesConfigured();
        if (wanted.choice().allowsOtherKeys() && mayHaveOthers) {
            offers.addAll(offersOf(named, host, agent));
            List<Identity> others =
                    usualKeys(host, host.identitiesConfigured() ? host.identityFiles() : List.of(), agent);
            if (offers.isEmpty() && !others.isEmpty() && !file(named).exists()) {
                notices.accept("private key %s does not exist; offering your other SSH keys".formatted(named));
            }
            Set<String> listedForAny = new HashSet<>();
            wanted.choice().listed().values().forEach(listedForAny::addAll);
            for (Identity other : preferring(wanted.listedForUser(), preferring(listedForAny, others))) {
                addOnce(other, offers);
            }
        }
        if (offers.isEmpty()) {
            KeyFile file = file(named);
            PublicKey key = file.publicKey();
            if (!agent.has(key)) {
                // Prompt for the passphrase now, before the server's login timer starts.
                file.pair();
            }
            offer(host, file, key, agent, offers);
        }
        return offers;
    }

    /** Moves the keys with these fingerprints to the front, and otherwise keeps the order. */
    private static List<Identity> preferring(Set<String> fingerprints, List<Identity> keys) {
        return keys.stream()
                .sorted(Comparator.comparing(key -> !key.isAmong(fingerprints)))
                .toList();
    }

    private static void addOnce(Identity identity, List<Identity> offers) {
        if (offers.stream().noneMatch(offer -> offer.offered().equals(identity.offered()))) {
            offers.add(identity);
        }
    }

    private List<Identity> usualKeys(HostSettings host, List<Path> keyFiles, Agent agent) {
        List<Identity> offers = new ArrayList<>();
        List<Candidate> candidates = candidates(keyFiles);
        List<Candidate> inAgent = candidates.stream()
                .filter(candidate -> agent.has(candidate.key))
                .toList();
        List<Candidate> others = candidates.stream()
                .filter(candidate -> !agent.has(candidate.key))
                .toList();
        for (Candidate candidate : inAgent) {
            offer(host, candidate.file, candidate.key, agent, offers);
        }
        if (host.identitiesConfigured()) {
            for (Candidate candidate : others) {
                offer(host, candidate.file, candidate.key, agent, offers);
            }
        }
        if (!host.identitiesOnly()) {
            for (AgentClient.Key key : agent.keys) {
                agent.identity(key).ifPresent(identity -> addOnce(identity, offers));
            }
        }
        if (!host.identitiesConfigured()) {
            for (Candidate candidate : others) {
                offer(host, candidate.file, candidate.key, agent, offers);
            }
        }
        return offers;
    }

    /** Returns the reasons why existing key files for a host were not used. */
    List<String> keyErrors(HostSettings host) {
        return host.identityFiles().stream()
                .flatMap(file -> Optional.ofNullable(keyErrors.get(file)).stream())
                .toList();
    }

    /** Returns the configured file of a key, if a login to the other host would not offer that key. */
    Optional<Path> onlyFor(HostSettings host, HostSettings other, String fingerprint) {
        boolean isOffered = usualKeys(other, other.identityFiles(), agent(other)).stream()
                .limit(OFFER_LIMIT)
                .anyMatch(identity -> identity.isAmong(Set.of(fingerprint)));
        return isOffered
                ? Optional.empty()
                : candidates(host.identityFiles()).stream()
                        .filter(candidate -> Blobs.fingerprint(candidate.key()).equals(fingerprint))
                        .map(candidate -> candidate.file().path())
                        .findFirst();
    }

    private record Candidate(KeyFile file, PublicKey key) {}

    private List<Candidate> candidates(List<Path> keyFiles) {
        List<Candidate> candidates = new ArrayList<>();
        for (Path path : keyFiles) {
            KeyFile file = file(path);
            try {
                byte[] publicHalf = KeyFile.publicFileBlob(path);
                if (publicHalf != null) {
                    // IdentityFile may name the public key of a private key that only the agent holds.
                    candidates.add(new Candidate(file, Blobs.decode(publicHalf)));
                } else if (file.exists()) {
                    candidates.add(new Candidate(file, file.publicKey()));
                } else {
                    byte[] beside = KeyFile.publicFileBlob(path.resolveSibling(path.getFileName() + ".pub"));
                    if (beside != null) {
                        candidates.add(new Candidate(file, Blobs.decode(beside)));
                    }
                }
            } catch (KeyFile.Unusable e) {
                keyErrors.put(path, e.why());
                notices.accept(e.why() + "; skipping this key");
            } catch (GeneralSecurityException e) {
                notices.accept("skipping key %s: unsupported key type".formatted(path));
            }
        }
        return candidates;
    }

    private void offer(HostSettings host, KeyFile file, PublicKey key, Agent agent, List<Identity> offers) {
        boolean agentSigns = agent.has(key);
        if (!agentSigns && (!file.exists() || KeyFile.publicFileBlob(file.path()) != null)) {
            return;
        }
        List<Path> certificates = new ArrayList<>();
        certificates.add(file.path().resolveSibling(file.path().getFileName() + "-cert.pub"));
        certificates.addAll(host.certificateFiles());
        byte[] blob = Blobs.of(key);
        String name = file.path().getFileName().toString();
        for (Path path : certificates) {
            certificate(path, blob)
                    .ifPresent(certificate -> offers.add(
                            agentSigns
                                    ? Identity.ofAgent(agent.client(), name + "-cert", blob, certificate)
                                    : rename(Identity.ofFile(file, certificate), name + "-cert")));
        }
        if (!agentSigns && Blobs.typeOf(blob).startsWith("sk-")) {
            notices.accept("%s is backed by a security key: add it to ssh-agent to use it".formatted(file.path()));
            return;
        }
        offers.add(agentSigns ? Identity.ofAgent(agent.client(), name, blob, key) : Identity.ofFile(file, key));
    }

    private static Identity rename(Identity identity, String name) {
        return new Identity(name, identity.offered(), identity.unattended(), identity.signer());
    }

    /** Returns the certificate in a file if it belongs to this key and is currently valid. */
    private Optional<OpenSshCertificate> certificate(Path path, byte[] blob) {
        byte[] content = KeyFile.publicFileBlob(path);
        if (content == null) {
            return Optional.empty();
        }
        try {
            if (!(Blobs.decode(content) instanceof OpenSshCertificate certificate)
                    || !Arrays.equals(Blobs.of(certificate.getCertPubKey()), blob)) {
                return Optional.empty();
            }
            if (certificate.getType() != OpenSshCertificate.Type.USER) {
                notices.accept("skipping certificate %s: not a user certificate".formatted(path));
                return Optional.empty();
            }
            if (!OpenSshCertificate.isValidNow(certificate)) {
                notices.accept("skipping certificate %s: expired or not yet valid".formatted(path));
                return Optional.empty();
            }
            return Optional.of(certificate);
        } catch (GeneralSecurityException e) {
            notices.accept("skipping certificate %s: unsupported key type".formatted(path));
            return Optional.empty();
        }
    }

    private KeyFile file(Path path) {
        return files.computeIfAbsent(path.toAbsolutePath().normalize(), key -> new KeyFile(key, prompter));
    }

    private Agent agent(HostSettings host) {
        if (host.agent().isEmpty()) {
            return new Agent(Optional.empty(), List.of());
        }
        AgentClient client = new AgentClient(host.agent().get());
        Future<?> notice =
                AgentClient.ifSlow(() -> notices.accept("waiting for the ssh-agent at %s; unlock it if it prompts"
                        .formatted(host.agent().get())));
        try {
            return new Agent(
                    Optional.of(client), client.keys(hung.remove(host.agent().get()) ? RETRY_TIMEOUT : agentTimeout));
        } catch (IOException | RuntimeException e) {
            if (e.getCause() instanceof ClosedChannelException
                    && !Thread.currentThread().isInterrupted()) {
                hung.add(host.agent().get());
            }
            notices.accept("cannot use the ssh-agent at %s: %s"
                    .formatted(host.agent().get(), Clean.line(String.valueOf(e.getMessage()), TextSize.VALUE)));
            return new Agent(Optional.empty(), List.of());
        } finally {
            notice.cancel(false);
        }
    }

    /** A snapshot of the agent's keys. */
    private record Agent(Optional<AgentClient> maybe, List<AgentClient.Key> keys) {

        AgentClient client() {
            return maybe.orElseThrow();
        }

        boolean has(PublicKey key) {
            byte[] blob = Blobs.of(key);
            return keys.stream().anyMatch(held -> Arrays.equals(held.blob(), blob));
        }

        Optional<Identity> identity(AgentClient.Key key) {
            try {
                PublicKey decoded = Blobs.decode(key.blob());
                String name = key.comment().isEmpty() ? "agent key" : Clean.line(key.comment(), STORED_KEY_NAME_LENGTH);
                return Optional.of(Identity.ofAgent(client(), name, key.blob(), decoded));
            } catch (GeneralSecurityException | RuntimeException e) {
                return Optional.empty();
            }
        }
    }
}
