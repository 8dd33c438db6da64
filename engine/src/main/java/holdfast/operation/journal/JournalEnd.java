package holdfast.operation.journal;

/**
 * The end of a journal. Each line contains the digest of the previous one, so this covers the entire journal.
 *
 * @param run the run id
 * @param lines the number of lines
 * @param digest the SHA-256 of the last line without its newline, as 64 lower-case hexadecimal digits
 */
public record JournalEnd(String run, int lines, String digest) {}
