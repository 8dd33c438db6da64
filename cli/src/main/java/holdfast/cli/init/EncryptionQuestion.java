package holdfast.cli.init;

import holdfast.base.text.Recipient;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.UsageError;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;

/**
 * Offers to encrypt the configuration backups. It accepts a key only after that key has decrypted a test file.
 *
 * @param keyFile where this machine may store the private key; empty on a node, whose loss would include the key
 */
record EncryptionQuestion(Prompts prompts, Optional<Path> keyFile) {

    /** The name of the key in the commands for the operator's own computer. */
    private static final String OWN_KEY = "~/holdfast-backup.key";

    private static final SecureRandom RANDOM = new SecureRandom();

    /** With {@code isExposed}, the fix would refuse an unencrypted backup. */
    Optional<Recipient> decide(boolean isExposed) {
        say("The configuration backups contain the cluster's private keys and password hashes. "
                + (isExposed
                        ? "Other users can read new files at their destination, so holdfast fix sets them up only with encryption."
                        : "The administrators of their destination can read them unless they are encrypted."));
        while (!AgeProgram.isInstalled()) {
            say("Encryption needs the program age on this machine. Install it in another terminal:");
            command("apt install age");
            if (!prompts.confirm("Is age installed now? With 'no', the backups are not encrypted.", false)) {
                return Optional.empty();
            }
        }
        return keyFile.isPresent() ? keyOnThisMachine(keyFile.get()) : keyElsewhere();
    }

    private Optional<Recipient> keyOnThisMachine(Path file) {
        boolean hasFailed = false;
        while (prompts.confirm(
                "Encrypt the backups with %s key in %s?".formatted(Files.exists(file) ? "the" : "a new", file),
                !hasFailed)) {
            try {
                return Optional.of(tested(file));
            } catch (UsageError e) {
                hasFailed = true;
                prompts.terminal()
                        .err()
                        .line("the key cannot be used: %s; correct that, or move %s away", e.why(), file);
            }
        }
        return Optional.empty();
    }

    private Recipient tested(Path file) {
        if (!Files.exists(file)) {
            AgeProgram.createKey(file);
            prompts.terminal().out().line("wrote %s", file);
        }
        Recipient key = AgeProgram.publicKey(file);
        String code = code();
        if (!AgeProgram.decrypt(AgeProgram.encrypt(code, key), file).equals(code)) {
            throw new UsageError("it did not decrypt a test file");
        }
        say(
                "The key has decrypted a test file. No backup can be restored without it, so keep a copy outside the cluster, for example in a password manager.");
        return key;
    }

    private Optional<Recipient> keyElsewhere() {
        say("The private key must not be stored on a node. Create it on your own computer, and keep a copy of it:");
        command(Recipient.CREATE_AGE_KEY);
        return prompts.optional("Public key that encrypts the backups (age1…)", Optional.empty(), Challenge::of)
                .filter(this::isAnswered)
                .map(Challenge::key);
    }

    /** A test file that only the holder of the private key can read. */
    private record Challenge(Recipient key, String code, String file) {
        static Challenge of(String answer) {
            if (Recipient.isPostQuantum(answer)) {
                throw new UsageError(Recipient.POST_QUANTUM + "; move that key away, and create a classic one: "
                        + Recipient.CREATE_AGE_KEY);
            }
            // The error does not repeat the answer, which may be the private key.
            Recipient key = Recipient.parse(answer)
                    .filter(Recipient::isAgeKey)
                    .orElseThrow(() -> new UsageError("type the public key, which starts with age1, or 'none'"));
            String code = EncryptionQuestion.code();
            return new Challenge(key, code, AgeProgram.encrypt(code + "\n", key));
        }
    }

    private boolean isAnswered(Challenge test) {
        say("To test the key, decrypt this file on your own computer:");
        command("echo %s | base64 -d | age -d -i %s"
                .formatted(Base64.getEncoder().encodeToString(test.file().getBytes(StandardCharsets.UTF_8)), OWN_KEY));
        return prompts.value("The code that it prints, or 'none' for no encryption", "", answer -> {
            if (!answer.equals(test.code()) && !answer.equalsIgnoreCase(Prompts.NONE)) {
                throw new UsageError("that is not the code in the test file");
            }
            return answer.equals(test.code());
        });
    }

    private static String code() {
        return Integer.toString(RANDOM.nextInt(100_000, 1_000_000));
    }

    private void say(String text) {
        prompts.terminal().say(text);
    }

    private void command(String line) {
        prompts.terminal().out().line("  %s", SafeText.uncut(line));
    }
}
