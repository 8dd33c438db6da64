package holdfast.output.store;

import holdfast.base.text.Digests;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The text of a run's policy. It is the content of a slot, so it is stored once, verified and pruned like a finding.
 * The run's entry has its digest, so the hash chain covers it.
 */
final class StoredPolicy {

    static final StoredScope SUBJECT = new StoredScope("policy", "", "");
    static final String ITEM = "policyText";

    private StoredPolicy() {}

    /** Adds the digest of a policy, if there is one, to the body of an entry. */
    static String linked(String body, String policy) {
        return policy.isEmpty()
                ? body
                : JsonMapper.shared()
                        .writeValueAsString(
                                ((ObjectNode) JsonMapper.shared().readTree(body)).put(ITEM, Digests.sha256(policy)));
    }

    /** Returns the text only if it has the digest that the entry names. */
    static Optional<String> read(Connection connection, ChainEntry link) throws SQLException, StoreException {
        String digest = EntryBodies.read(link).path(ITEM).asString("");
        List<String> found = new ArrayList<>();
        if (digest.matches("[0-9a-f]{64}")) {
            Sql.query(
                    connection,
                    "SELECT body FROM content WHERE digest = ?",
                    List.<Object>of(HexFormat.of().parseHex(digest)),
                    row -> found.add(new String(row.getBytes(1), StandardCharsets.UTF_8)));
        }
        return found.stream()
                .filter(text -> Digests.sha256(text).equals(digest))
                .findFirst();
    }
}
