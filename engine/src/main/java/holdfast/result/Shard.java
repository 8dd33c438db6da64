package holdfast.result;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One of several runs that have the nodes of one run among them.
 *
 * @param number which one, from 1
 * @param count how many there are
 * @param hosts how many hosts all of them have together
 * @param round the name that all of them were given; empty for none
 */
public record Shard(int number, int count, int hosts, String round) {

    /** More would hardly have a node each. */
    public static final int MOST = 1000;

    private static final Pattern LABEL = Pattern.compile("([1-9]\\d{0,3})/([1-9]\\d{0,3})");

    public Shard(int number, int count, int hosts) {
        this(number, count, hosts, "");
    }

    /** The same as a part of this round. */
    public Shard in(String name) {
        return new Shard(number, count, hosts, name);
    }

    /** The one that {@code 3/8} stands for; empty where the text is none. */
    public static Optional<Shard> of(String label, int hosts) {
        Matcher matcher = LABEL.matcher(label);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        Shard shard = new Shard(Integer.parseInt(matcher.group(1)), Integer.parseInt(matcher.group(2)), hosts);
        return shard.number <= shard.count && shard.count <= MOST ? Optional.of(shard) : Optional.empty();
    }

    /** The same of so many hosts. */
    public Shard among(int all) {
        return new Shard(number, count, all, round);
    }

    /** Such as {@code 3/8}. */
    public String label() {
        return number + "/" + count;
    }
}
