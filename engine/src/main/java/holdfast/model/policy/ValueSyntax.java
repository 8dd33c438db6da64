package holdfast.model.policy;

import java.util.List;
import java.util.stream.Collectors;

/** The values that a policy key accepts. */
public sealed interface ValueSyntax {
    /** Describes the valid values. */
    String expected();

    /** One of these words. If they include {@code yes} and {@code no}, YAML booleans are accepted for them. */
    record Choice(List<String> words) implements ValueSyntax {
        @Override
        public String expected() {
            return String.join(" | ", words);
        }
    }

    /** A boolean. */
    record Flag() implements ValueSyntax {
        @Override
        public String expected() {
            return "true | false";
        }
    }

    /** An integer from {@code min} to {@code max}. */
    record IntegerRange(int min, int max) implements ValueSyntax {
        @Override
        public String expected() {
            return "an integer from " + min + " to " + max;
        }
    }

    /** A list without duplicates. */
    record ListOf(ItemFormat item) implements ValueSyntax {
        @Override
        public String expected() {
            return "a list of " + item.plural;
        }
    }

    /** A single string. */
    record One(ItemFormat item) implements ValueSyntax {
        @Override
        public String expected() {
            return item.singular;
        }
    }

    /** A certificate file on the controller; empty for none. */
    record CaFilePath() implements ValueSyntax {
        @Override
        public String expected() {
            return "the path of a certificate file (PEM)";
        }
    }

    /**
     * A list of maps.
     *
     * @param one what each map represents, with its article
     * @param fields the allowed fields, in reference order
     */
    record Maps(String one, List<Field> fields) implements ValueSyntax {
        public Maps {
            fields = List.copyOf(fields);
        }

        @Override
        public String expected() {
            return "a list of maps with " + fields.stream().map(Field::name).collect(Collectors.joining(", "));
        }
    }

    /** The variables of check files. */
    record Variables() implements ValueSyntax {
        @Override
        public String expected() {
            return "a map of names to values or lists of values";
        }
    }

    /** The list of waivers. */
    record Waivers() implements ValueSyntax {
        static final List<String> REQUIRED = List.of("check", "nodes", "reason", "owner", "expires");

        @Override
        public String expected() {
            return "a list of maps, each with " + String.join(", ", REQUIRED) + ", and optionally subjects";
        }
    }

    /** A field of a map in a list.
     *
     * @param required whether the field is mandatory
     */
    record Field(String name, ValueSyntax type, boolean required, String doc) {
        static Field required(String name, ItemFormat format, String doc) {
            return new Field(name, new One(format), true, doc);
        }

        static Field optional(String name, ItemFormat format, String doc) {
            return new Field(name, new One(format), false, doc);
        }

        static Field requiredList(String name, ItemFormat format, String doc) {
            return new Field(name, new ListOf(format), true, doc);
        }

        static Field list(String name, ItemFormat format, String doc) {
            return new Field(name, new ListOf(format), false, doc);
        }

        static Field flag(String name, String doc) {
            return new Field(name, new Flag(), false, doc);
        }

        static Field integer(String name, int max, String doc) {
            return new Field(name, new IntegerRange(1, max), false, doc);
        }
    }
}
