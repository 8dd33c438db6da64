package holdfast.model.fact;

import java.util.Locale;

/** The comparisons that a check file can use. */
public enum Matcher {
    EQUALS,
    NOT_EQUALS,
    ONE_OF,
    NOT_ONE_OF,
    AT_LEAST,
    AT_MOST,
    CONTAINS,
    NOT_CONTAINS,
    MATCHES,
    NOT_MATCHES;

    /** The key in a check file. */
    public String key() {
        return name().toLowerCase(Locale.ROOT);
    }

    public boolean appliesTo(ValueType type) {
        return switch (this) {
            case EQUALS, NOT_EQUALS -> true;
            case ONE_OF, NOT_ONE_OF -> type != ValueType.BOOLEAN;
            case AT_LEAST, AT_MOST -> type.isOrdered();
            case CONTAINS, NOT_CONTAINS, MATCHES, NOT_MATCHES -> type.isText();
        };
    }

    /** Whether the matcher accepts a list of values. */
    public boolean takesList() {
        return this == ONE_OF || this == NOT_ONE_OF || this == CONTAINS || this == NOT_CONTAINS;
    }

    public boolean takesPattern() {
        return this == MATCHES || this == NOT_MATCHES;
    }
}
