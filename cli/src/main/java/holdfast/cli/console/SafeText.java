package holdfast.cli.console;

import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Text that is safe for a terminal. This is the one place where the console cleans text.
 *
 * <p>Every value is cleaned and cut, unless it is a {@code SafeText} already. A view therefore needs this type in two
 * cases only: to keep the colors of {@link Terminal#paint}, and to keep a command or a list {@link #uncut}.
 *
 * <p>As a {@link CharSequence}, it has no colors. Concatenating it with a string loses them.
 */
public final class SafeText implements CharSequence {

    /** The only escape sequences in it are the colors that {@link #painted} has added. */
    private final String withColors;

    private SafeText(String withColors) {
        this.withColors = withColors;
    }

    /** Cleans a value, and cuts it at {@link TextSize#PARAGRAPH}. */
    public static SafeText of(CharSequence value) {
        return value instanceof SafeText safe ? safe : new SafeText(Clean.line(value.toString(), TextSize.PARAGRAPH));
    }

    /** Cleans text that is useless if it is incomplete, such as a command to copy or a line of a diff. Tabs stay. */
    public static SafeText uncut(CharSequence text) {
        return text instanceof SafeText safe ? safe : new SafeText(Clean.tabbedLine(text.toString()));
    }

    /** Like {@link #uncut}, for text with several lines, such as a file. A node's line breaks stay too. */
    public static SafeText block(String text) {
        return new SafeText(Clean.block(text));
    }

    /** Fills a constant format. Each argument but a number is treated as in {@link #of}. */
    @FormatMethod
    public static SafeText format(@FormatString String format, @Nullable Object... arguments) {
        Object[] cleaned = Arrays.stream(arguments).map(SafeText::argument).toArray();
        return new SafeText(String.format(Locale.ROOT, format, cleaned));
    }

    private static Object argument(@Nullable Object value) {
        return switch (value) {
            case Number number -> number;
            case SafeText safe -> safe.withColors;
            case null, default -> of(String.valueOf(value)).withColors;
        };
    }

    /** Joins parts, each of which is treated as in {@link #of}. */
    public static SafeText join(String separator, List<? extends CharSequence> parts) {
        return new SafeText(
                parts.stream().map(part -> of(part).withColors).collect(Collectors.joining(of(separator).withColors)));
    }

    /** Like {@link #join}, without a separator. */
    public static SafeText concat(CharSequence... parts) {
        return join("", List.of(parts));
    }

    public SafeText stripTrailing() {
        return new SafeText(withColors.stripTrailing());
    }

    /** Wraps this text after a prefix, with a hanging indent. */
    public List<SafeText> wrappedAfter(CharSequence head, int columns) {
        return Text.wrap(of(head).withColors, withColors, columns).stream()
                .map(SafeText::new)
                .toList();
    }

    /** Splits a {@link #block}. */
    public List<SafeText> lines() {
        return withColors.lines().map(SafeText::new).toList();
    }

    SafeText painted(String code) {
        return new SafeText("\033[" + code + "m" + withColors + "\033[0m");
    }

    String withColors() {
        return withColors;
    }

    @Override
    public int length() {
        return toString().length();
    }

    @Override
    public char charAt(int index) {
        return toString().charAt(index);
    }

    @Override
    public CharSequence subSequence(int start, int end) {
        return toString().subSequence(start, end);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SafeText safe && withColors.equals(safe.withColors);
    }

    @Override
    public int hashCode() {
        return withColors.hashCode();
    }

    @Override
    public String toString() {
        return Text.withoutColors(withColors);
    }
}
