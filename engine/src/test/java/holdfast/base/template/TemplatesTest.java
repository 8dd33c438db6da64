package holdfast.base.template;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import freemarker.core.ParseException;
import freemarker.template.Configuration;
import freemarker.template.Template;
import holdfast.base.problem.ProblemsException;
import holdfast.base.text.Cidr;
import holdfast.base.text.HostName;
import holdfast.base.text.Printable;
import holdfast.base.text.UserName;
import holdfast.model.policy.RootLogin;
import holdfast.testkit.Gen;
import holdfast.testkit.Property;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import javax.swing.tree.TreeNode;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TemplatesTest {

    private static final String NAME = "area/file.conf";

    /** A model with every supported type. */
    record Model(int number, long large, boolean truth, RootLogin choice, Cidr network, List<HostName> hosts) {}

    private static final Model MODEL = new Model(
            1234567,
            -9876543210L,
            true,
            RootLogin.PROHIBIT_PASSWORD,
            Cidr.parse("10.0.0.0/8").orElseThrow(),
            List.of(new HostName("a"), new HostName("b")));

    private static final List<Snippet> KNOWN = List.of(new Snippet(NAME, "/etc/file.conf", "area.file", Model.class));

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    /** Returns a class loader with only this template. */
    private static ClassLoader holding(String source) {
        return new ClassLoader(null) {
            @Override
            public @Nullable InputStream getResourceAsStream(String name) {
                return name.equals("templates/" + NAME + ".ftl")
                        ? new ByteArrayInputStream(source.getBytes(StandardCharsets.UTF_8))
                        : null;
            }
        };
    }

    private static String rendered(String source, Record model) {
        return new Templates(holding(source)).render(NAME, model);
    }

    private Templates replacing(String source) throws IOException {
        Files.createDirectories(directory.resolve("area"));
        Files.writeString(directory.resolve("area/file.conf.ftl"), source);
        return new Templates(holding("built in\n"), Optional.of(directory));
    }

    // ------------------------------------------------------------------ values

    @ParameterizedTest
    @ValueSource(strings = {"tr-TR", "ar-EG-u-nu-arab", "de-DE", "fa-IR", "th-TH-u-nu-thai"})
    void numbersAndBooleansIgnoreLocale(String tag) {
        Locale before = Locale.getDefault();
        try {
            Locale.setDefault(Locale.forLanguageTag(tag));
            assertThat(rendered("${number} ${large} ${truth} ${choice} ${network} ${hosts?size}", MODEL))
                    .isEqualTo("1234567 -9876543210 true prohibit-password 10.0.0.0/8 2");
        } finally {
            Locale.setDefault(before);
        }
    }

    @Test
    void listsAndConditionsAreRendered() {
        String source = """
                <#-- why -->
                # x
                <#if truth && number gt 3>
                <#list hosts as host>${host}<#sep>,</#list>
                <#elseif choice == "no">
                b
                <#else>
                c
                </#if>
                """;
        assertThat(rendered(source, MODEL)).isEqualTo("# x\na,b\n");
    }

    /** An unvalidated string. */
    record OfText(String text) {}

    /** The same, nested in a list. */
    record OfTexts(List<Object> texts) {}

    /** An enum without a label. */
    record OfEnum(Locale.Category category) {}

    /** A type that claims to be printable but is not. */
    record FalselyPrintable(Printable text) {}

    @Test
    void unvalidatedValueIsRejected() {
        for (Record model : List.of(
                new OfText("a"),
                new OfTexts(List.of("a")),
                new OfTexts(List.of(List.of(1))),
                new OfEnum(Locale.Category.FORMAT),
                new FalselyPrintable(() -> "a\nb"),
                new FalselyPrintable(() -> "a # b"),
                new FalselyPrintable(() -> ""))) {
            assertThatThrownBy(() -> rendered("x", model))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContainingAll(
                            "area/file.conf",
                            model.getClass().getRecordComponents()[0].getName(),
                            model.getClass().getSimpleName());
        }
        assertThatThrownBy(() -> new Snippet(NAME, "/x", "a.b", OfText.class).variables())
                .hasMessageContainingAll("area/file.conf", "text", "OfText", "java.lang.String");
    }

    @Test
    void variablesAreListedWithTypes() {
        assertThat(KNOWN.getFirst().variables())
                .containsExactly(
                        new Snippet.Variable("number", "integer"),
                        new Snippet.Variable("large", "integer"),
                        new Snippet.Variable("truth", "true or false"),
                        new Snippet.Variable("choice", "no | prohibit-password | yes"),
                        new Snippet.Variable("network", "cidr"),
                        new Snippet.Variable("hosts", "list of host name"));
    }

    // ------------------------------------------------------------------ injection

    /** A model with a name or network from untrusted input. */
    record Offered(Printable value) {}

    private static Gen<String> awkward() {
        Gen<String> near =
                Gen.chars("abz019.:/-_%@+ \n\r\t#\u0000\u0085\u2028$").joined(0, 25);
        return Gen.oneOf(
                near,
                near,
                near.map(tail -> "10.0.0.0/8" + tail),
                near.map(tail -> "ops" + tail),
                near.map(tail -> "fd00::" + tail),
                Gen.text(30));
    }

    @Test
    void anyInputIsRejectedOrExactlyOneWord() {
        Property.tries(3000).forAll(awkward(), offered -> {
            onlyOneWord(offered, () -> new HostName(offered));
            onlyOneWord(offered, () -> new UserName(offered));
            onlyOneWord(offered, () -> Cidr.parse(offered).orElseThrow(IllegalArgumentException::new));
        });
    }

    private static void onlyOneWord(String offered, java.util.function.Supplier<Printable> maker) {
        Printable value;
        try {
            value = maker.get();
        } catch (IllegalArgumentException e) {
            return;
        }
        String text = rendered("# holdfast\nServer ${value}\n", new Offered(value));
        assertThat(text)
                .as(offered)
                .matches("# holdfast\nServer [^\\s#]+\n")
                .isEqualTo("# holdfast\nServer " + value.text() + "\n");
        assertThat(text.codePoints()).allMatch(point -> point == '\n' || (point >= ' ' && point < 0x7f));
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.12, 10.0.0.12",
        "10.0.0.0/8, 10.0.0.0/8",
        "::, ::",
        "::/0, ::/0",
        "::1, ::1",
        "fd00:0:0:0:0:0:0:1, fd00::1",
        "2001:db8:0:0:1:0:0:1, 2001:db8::1:0:0:1",
        "2001:db8:0:1:1:1:1:1, 2001:db8:0:1:1:1:1:1",
        "2001:db8::/32, 2001:db8::/32",
        "1:2:3:4:5:6:7:0, 1:2:3:4:5:6:7:0"
    })
    void networksAreWrittenInShortForm(String read, String written) {
        Cidr cidr = Cidr.parse(read).orElseThrow();
        assertThat(cidr.text()).isEqualTo(written);
        assertThat(Cidr.parse(written)).contains(cidr);
    }

    // ------------------------------------------------------------------ forbidden syntax

    @Test
    void missingValueErrorNamesTemplateLineAndVariable() {
        assertThatThrownBy(() -> rendered("one\n\nthree ${peers}\n", MODEL))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("template area/file.conf.ftl, line 3", "peers");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "${number?api.class}",
                "${\"freemarker.template.utility.Execute\"?new()(\"id\")}",
                "${\"1\"?eval}",
                "<@\"x\"?interpret />",
                "${choice?no_esc}",
                "${choice?html}",
                "${choice!\"x\"}",
                "${(choice)!}",
                "${missing??}",
                "${.data_model.choice}",
                "${.get_optional_template(\"/etc/passwd\").exists}",
                "${.vars}",
                "${choice.class}",
                "${hosts[0]}",
                "${choice(1)}",
                "${'a'}",
                "${\"a\nb\"}",
                "${\"${choice}\"}",
                "#{number}",
                "<#include \"/etc/passwd\">",
                "<#include \"other.ftl\">",
                "<#import \"/lib.ftl\" as lib>",
                "<#assign x = 1>",
                "<#global x = 1>",
                "<#local x = 1>",
                "<#macro m></#macro>",
                "<#function f()><#return 1></#function>",
                "<@m/>",
                "<#setting locale=\"tr_TR\">",
                "<#ftl output_format=\"HTML\">x",
                "<#list 1..1000000000 as x>y</#list>",
                "<#list hosts>x<#items as y></#items></#list>",
                "<#list hosts as k, v>x</#list>",
                "<#list hosts as host>x<#else>${host}</#list>",
                "<#list hosts as host><#sep>,<#else>x</#list>",
                "<#list hosts as host><#if truth>x</#if><#else>y</#list>",
                "<#if truth><#list hosts as host>x<#else>y</#list></#if>",
                "<#switch number><#case 1></#switch>",
                "<#attempt>x<#recover>y</#attempt>",
                "<#noparse>x</#noparse>",
                "<#autoesc>x</#autoesc>",
                "<#outputformat \"HTML\">x</#outputformat>",
                "<#stop \"x\">",
                "<#t>x",
                "<#nested>",
                "<#visit x>",
                "<#compress>x</#compress>",
                "<#escape x as x?html>y</#escape>",
                "<#if choice?matches(\"a\")>x</#if>",
                "<#if !truth!false>x</#if>"
            })
    void otherSyntaxIsRejectedInBuiltInAndCustomTemplates(String source) throws IOException {
        assertThatThrownBy(() -> rendered("fine\n" + source, MODEL))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("template area/file.conf.ftl, line 2");
        Templates own = replacing("fine\n" + source);
        assertThatThrownBy(() -> own.verify(KNOWN))
                .isInstanceOf(ProblemsException.class)
                .hasMessageContaining(directory + "/area/file.conf.ftl:2:");
        assertThatThrownBy(() -> own.render(NAME, MODEL)).isInstanceOf(ProblemsException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"../../etc/passwd", "/etc/passwd", "a/../b/c", "x", "", "a/b/../../c"})
    void nameOutsideTemplateRootIsRejected(String name) {
        Templates templates = new Templates(TemplatesTest.class.getClassLoader());
        assertThatThrownBy(() -> templates.render(name, MODEL)).isInstanceOf(IllegalStateException.class);
    }

    /** The strict parser and FreeMarker must never interpret the same text differently. */
    @Test
    void acceptedTemplateContainsOnlyAllowedElements() {
        Property.tries(5000).forAll(pieces(), source -> {
            if (!TemplateSyntax.read(source).violations().isEmpty()) {
                return;
            }
            Template template;
            try {
                template = new Template(NAME, source, new Configuration(Configuration.VERSION_2_3_34));
            } catch (ParseException e) {
                return;
            }
            assertThat(kinds(template))
                    .as(source)
                    .isSubsetOf(
                            "MixedContent",
                            "TextBlock",
                            "Comment",
                            "DollarVariable",
                            "IfBlock",
                            "ConditionalBlock",
                            "IteratorBlock",
                            "Sep");
        });
    }

    @SuppressWarnings("deprecation") // FreeMarker has no other API for inspecting a template
    private static Set<String> kinds(Template template) {
        Set<String> kinds = new HashSet<>();
        Deque<TreeNode> waiting = new ArrayDeque<>();
        Optional.ofNullable((TreeNode) template.getRootTreeNode()).ifPresent(waiting::add);
        while (!waiting.isEmpty()) {
            TreeNode node = waiting.remove();
            kinds.add(node.getClass().getSimpleName());
            for (int i = 0; i < node.getChildCount(); i++) {
                waiting.add(node.getChildAt(i));
            }
        }
        return kinds;
    }

    private static Gen<String> pieces() {
        return Gen.of(
                        "<#if truth>",
                        "</#if>",
                        "<#list hosts as host>",
                        "</#list>",
                        "<#sep>",
                        "<#else>",
                        "${number}",
                        "${number?c}",
                        "<#include \"x\">",
                        "<#assign x=1>",
                        "<#noparse>",
                        "[#assign x=1]",
                        "<#--",
                        "-->",
                        "--]",
                        "[#--",
                        "<#",
                        "</#",
                        "<@x/>",
                        "${",
                        "}",
                        ">",
                        "/>",
                        "<",
                        "\\",
                        "\"",
                        "'",
                        "!",
                        "?",
                        "(",
                        ")",
                        "x",
                        "#{",
                        "\n",
                        " ",
                        "1",
                        ".")
                .joined(0, 12);
    }

    // ------------------------------------------------------------------ custom templates

    @Test
    void customTemplateReplacesBuiltIn() throws IOException {
        Templates own = replacing("mine ${number}\n");
        own.verify(KNOWN);
        assertThat(own.render(NAME, MODEL)).isEqualTo("mine 1234567\n");
        assertThat(own.source(NAME)).isEqualTo("mine ${number}\n");
        assertThat(own.replacement(NAME)).contains(directory.resolve("area/file.conf.ftl"));
        Files.writeString(directory.resolve("area/file.conf.ftl"), "changed meanwhile\n");
        assertThat(own.render(NAME, MODEL)).isEqualTo("mine 1234567\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "ok ${numbr} | 1:6: undefined variable \"numbr\" (see 'holdfast templates area/file.conf'); did you mean \"number\"?",
                "<#list hosts as host>${host}</#list>${host} | 1:39: undefined variable \"host\"",
                "<#if truth>x | 1:",
                "${number | 1:1: only the ${variable} syntax is supported",
                "<#if truth &&>x</#if> | 1:"
            })
    void errorInCustomTemplateIsReportedWithLocation(String source, String message) throws IOException {
        Templates own = replacing(source);
        assertThatThrownBy(() -> own.verify(KNOWN))
                .isInstanceOf(ProblemsException.class)
                .hasMessageContaining(directory + "/area/file.conf.ftl:" + message);
    }

    @Test
    void unmatchedFileIsReportedWithClosestName() throws IOException {
        Files.createDirectories(directory.resolve("area"));
        for (String file : List.of("area/fiel.conf.ftl", "area/file.conf", "area/.file.swp", "area/file.conf.ftl~")) {
            Files.writeString(directory.resolve(file), "x");
        }
        Templates own = new Templates(holding("x"), Optional.of(directory));
        assertThatThrownBy(() -> own.verify(KNOWN))
                .isInstanceOfSatisfying(
                        ProblemsException.class,
                        problems -> assertThat(problems.problems())
                                .hasSize(2)
                                .allSatisfy(one -> assertThat(one.message())
                                        .contains(
                                                "does not match any built-in template",
                                                "did you mean \"area/file.conf.ftl\"?")));
    }

    private void refused(String why) {
        assertThatThrownBy(() -> new Templates(holding("x"), Optional.of(directory)))
                .isInstanceOf(ProblemsException.class)
                .hasMessageContaining(why);
    }

    @Test
    void symlinkOutsideDirectoryIsRejected() throws IOException {
        Files.createSymbolicLink(directory.resolve("x.ftl"), Path.of("/etc/hostname"));
        refused("points outside the template directory");
    }

    @Test
    void oversizedOrBinaryFileIsRejected() throws IOException {
        Files.write(directory.resolve("x.ftl"), new byte[(64 << 10) + 1]);
        refused("size limit of 64 KiB");
        Files.write(directory.resolve("x.ftl"), new byte[] {(byte) 0xff});
        refused("invalid UTF-8");
    }

    @Test
    void byteOrderMarkAndCarriageReturnsAreStripped() throws IOException {
        assertThat(replacing("\uFEFFmine ${number}\r\n").render(NAME, MODEL)).isEqualTo("mine 1234567\n");
    }

    @Test
    void missingDirectoryIsRejected() {
        assertThatThrownBy(() -> new Templates(holding("x"), Optional.of(directory.resolve("none"))))
                .isInstanceOf(ProblemsException.class)
                .hasMessageContaining("not a directory");
    }
}
