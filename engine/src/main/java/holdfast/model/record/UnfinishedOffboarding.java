package holdfast.model.record;

import holdfast.base.text.Clean;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What an offboarding that skipped a node was to remove. The other nodes record it, because they may have neither the
 * accounts nor the keys, and then no change shows their names.
 *
 * @param keys the fingerprints of the SSH keys
 */
public record UnfinishedOffboarding(String user, List<String> accounts, List<String> keys) {

    /** This text is part of a fingerprint, so its limit must not change. */
    private static final int FINGERPRINT_NAME_LENGTH = 200;

    // Nodes store these prefixes, so they must not change.
    private static final String USER = "offboard-user:";
    private static final String ACCOUNT = "offboard-account:";
    private static final String KEY = "offboard-key:";

    /** Returns it as entries of {@link NodeRecord#changes}. */
    public List<String> words() {
        List<String> words = new ArrayList<>(List.of(USER + user));
        accounts.forEach(account -> words.add(ACCOUNT + account));
        keys.forEach(key -> words.add(KEY + key));
        return words;
    }

    /**
     * Returns those that were not undone, by run ID.
     *
     * @param members the records of each member, newest first
     */
    public static Map<String, UnfinishedOffboarding> byRun(List<List<NodeRecord>> members) {
        Map<String, UnfinishedOffboarding> found = new TreeMap<>();
        for (List<NodeRecord> records : members) {
            for (NodeRecord record : records) {
                if (isNote(record)
                        && members.stream().allMatch(all -> record.undoneBy(all).isEmpty())) {
                    found.put(
                            record.run(),
                            new UnfinishedOffboarding(
                                    values(record, USER).getFirst(), values(record, ACCOUNT), values(record, KEY)));
                }
            }
        }
        return found;
    }

    static boolean isNote(NodeRecord record) {
        return !values(record, USER).isEmpty();
    }

    private static List<String> values(NodeRecord record, String prefix) {
        return record.changes().stream()
                .filter(word -> word.startsWith(prefix))
                .map(word -> Clean.line(word.substring(prefix.length()), FINGERPRINT_NAME_LENGTH))
                .toList();
    }
}
