package holdfast.audit.result;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One of several runs that divide the nodes of a scan among them.
 *
 * @param number the shard number, starting at 1
 * @param count the number of shards
 * @param hosts the total number of hosts in all shards
 * @param round the name shared by all shards; empty for none
 */
public record Shard(int number, int count, int hosts, String round) {

    /** The maximum number of shards. With more, many would have no nodes. */
    public static final int MAX_COUNT = 1000;

    private static final Pattern LABEL = Pattern.compile("([1-9]\\d{0,3})/([1-9]\\d{0,3})");

    public Shard(int number, int count, int hosts) {
        this(number, count, hosts, "");
    }

    /** Returns a copy that belongs to this round. */
    public Shard withRound(String name) {
        return new Shard(number, count, hosts, name);
    }

    /** Parses a label such as {@code 3/8}; empty if it is invalid. */
    public static Optional<Shard> of(String label, int hosts) {
        Matcher matcher = LABEL.matcher(label);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        Shard shard = new Shard(Integer.parseInt(matcher.group(1)), Integer.parseInt(matcher.group(2)), hosts);
        return shard.number <= shard.count && shard.count <= MAX_COUNT ? Optional.of(shard) : Optional.empty();
    }

    /** Returns a copy with this total number of hosts. */
    public Shard withHosts(int all) {
        return new Shard(number, count, all, round);
    }

    /** Returns a label such as {@code 3/8}. */
    public String label() {
        return number + "/" + count;
    }
}
