package holdfast.model.proxmox;

import java.util.Optional;

/** A running kernel that is also chosen for the next boot, although a newer one is installed. */
public record PinnedKernel(String running, String newer) {

    public static final String KEY = "pinned-kernel";

    /** Reads one of a finding's details; empty for any other. */
    public static Optional<PinnedKernel> of(String detail) {
        String[] words = detail.split(" ", -1);
        return words.length == 3 && words[0].equals(KEY)
                ? Optional.of(new PinnedKernel(words[1], words[2]))
                : Optional.empty();
    }

    public String describe() {
        return "a pin on %s keeps the newer kernel %s from running".formatted(running, newer);
    }
}
