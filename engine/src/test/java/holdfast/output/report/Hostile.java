package holdfast.output.report;

import holdfast.testkit.Gen;
import java.util.List;

/** Malicious or careless input: arbitrary characters, and text with a special meaning in some format. */
final class Hostile {

    /** The individual fragments. */
    static final List<String> FRAGMENTS = List.of(
            "=cmd|' /C calc'!A0",
            "+1",
            "-1",
            "@SUM(A1)",
            "\t=1",
            "\r=1",
            "]]>",
            "<![CDATA[",
            "</testsuite>",
            "<!DOCTYPE x>",
            "&amp;",
            "&#0;",
            "<script>alert(1)</script>",
            "<img src=x onerror=alert(1)>",
            "[a](https://evil.example)",
            "![a](https://evil.example/x.png)",
            "<https://evil.example>",
            "https://evil.example/",
            "www.evil.example",
            "a@evil.example",
            "@team",
            "#123",
            "!5",
            "`",
            "``",
            "|",
            "\\|",
            "\\",
            "\\\\|",
            "| --- |",
            "\n",
            "\r\n",
            "\n\n# head\n",
            "- x",
            "1. x",
            "***",
            "_a_",
            "~~a~~",
            "{{ insert: param, x }}",
            "{0}",
            "](1)",
            "\"",
            "'",
            "\u0000",
            "\u001b[31m",
            "\u007f",
            "\u0085",
            "\u00a0",
            "\u2028",
            "\u202e",
            "\ufeff",
            "\uffff",
            "\ud800",
            "\udc00",
            "\ud83d\ude00",
            "\uff1d1",
            " ",
            "a",
            ",",
            ";",
            "\"} 1\nevil{x=\"",
            "# HELP x",
            "../../etc/passwd",
            "file:///x",
            "%00");

    private Hostile() {}

    /** Generates text that often contains fragments with a special meaning. */
    static Gen<HostileText> texts() {
        Gen<String> pieces = Gen.from(FRAGMENTS).joined(0, 5);
        Gen<String> any = Gen.text(40);
        return Gen.oneOf(pieces, any, any.flatMap(one -> pieces.map(two -> one + two)))
                .map(HostileText::new);
    }

    /** One generated text. */
    record HostileText(String text) {
        @Override
        public String toString() {
            StringBuilder out = new StringBuilder();
            text.chars().forEach(c -> out.append(c >= ' ' && c < 127 ? Character.toString(c) : "\\u%04x".formatted(c)));
            return out.toString();
        }
    }
}
