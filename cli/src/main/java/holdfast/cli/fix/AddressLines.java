package holdfast.cli.fix;

import holdfast.base.text.Cidr;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Joins the lines of a plan that differ only in the one address or network that they name. */
final class AddressLines {

    private AddressLines() {}

    /** The words before and after the address. */
    private record Shape(List<String> before, List<String> after) {}

    static List<String> joined(List<String> texts) {
        Map<Shape, List<String>> addresses = new LinkedHashMap<>();
        for (String text : texts) {
            List<String> words = List.of(text.split(" ", -1));
            List<String> named = words.stream().filter(AddressLines::isAddress).toList();
            if (named.size() == 1) {
                int at = words.indexOf(named.getFirst());
                Shape shape = new Shape(words.subList(0, at), words.subList(at + 1, words.size()));
                addresses.computeIfAbsent(shape, first -> new ArrayList<>()).addAll(named);
            } else {
                addresses.putIfAbsent(new Shape(words, List.of()), new ArrayList<>());
            }
        }
        List<String> lines = new ArrayList<>();
        addresses.forEach((shape, same) -> {
            List<String> words = new ArrayList<>(shape.before());
            if (!same.isEmpty()) {
                words.add(String.join(", ", same));
            }
            words.addAll(shape.after());
            lines.add(String.join(" ", words));
        });
        return lines;
    }

    private static boolean isAddress(String word) {
        return Cidr.parse(word).isPresent();
    }
}
