package holdfast.audit.check;

import java.util.List;

/**
 * The identity and metadata of a check, whether it is written in Java or loaded from a file. {@link CheckInfo}
 * describes the components.
 */
public record CheckDefinition(
        String id,
        String title,
        String problem,
        List<Headline> headlines,
        Severity severity,
        List<String> tags,
        List<String> references,
        boolean proxmoxOnly,
        int since) {

    /** Cached, because definitions are looked up very often. */
    private static final ClassValue<CheckDefinition> ANNOTATED = new ClassValue<>() {
        @Override
        protected CheckDefinition computeValue(Class<?> type) {
            CheckInfo info = type.getAnnotation(CheckInfo.class);
            if (info == null) {
                throw new IllegalStateException(type + " has no @CheckInfo");
            }
            return new CheckDefinition(
                    info.id(),
                    info.title(),
                    info.problem(),
                    List.of(info.headlines()),
                    info.severity(),
                    List.of(info.tags()),
                    List.of(info.references()),
                    info.proxmoxOnly(),
                    info.since());
        }
    };

    public CheckDefinition {
        headlines = List.copyOf(headlines);
        tags = List.copyOf(tags);
        references = List.copyOf(references);
    }

    /** Returns a copy for a built-in check that was introduced in this {@link ChecksVersion}. */
    public CheckDefinition since(int version) {
        return new CheckDefinition(id, title, problem, headlines, severity, tags, references, proxmoxOnly, version);
    }

    /** Returns the definition in a class's {@link CheckInfo}. */
    public static CheckDefinition of(Class<?> type) {
        return ANNOTATED.get(type);
    }
}
