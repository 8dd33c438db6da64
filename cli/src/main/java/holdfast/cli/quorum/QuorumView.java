package holdfast.cli.quorum;

import holdfast.audit.query.QuorumRun;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.cli.console.StepPrinter;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.Text;
import holdfast.cli.console.TypedCommand;
import holdfast.model.proxmox.Guest;
import holdfast.model.proxmox.HighAvailability;
import holdfast.model.quorum.MaintenanceOrder;
import holdfast.model.quorum.QuorumDecision;
import holdfast.model.quorum.QuorumDecision.Decision;
import holdfast.remote.probe.Reading;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints quorum results: GO or NO-GO with the reasons, then each member's view, then warnings. */
final class QuorumView {

    private static final int MARGIN = 13;

    private final Terminal terminal;
    private final PrintStream out;

    QuorumView(Terminal terminal) {
        this.terminal = terminal;
        this.out = terminal.out();
    }

    void show(QuorumRun run) {
        run.standalone()
                .forEach(node -> out.println(line(Decision.GO, "standalone")
                        + "%s is not in a cluster, so quorum does not apply".formatted(clean(node))));
        run.unplaced()
                .forEach(node -> wrapped(
                        line(Decision.CANNOT_TELL, "") + clean(node.node()) + " ",
                        "did not respond and is not a member of any cluster that did: " + clean(node.why())
                                + (run.clusters().isEmpty()
                                        ? ""
                                        : "; if the node was removed, delete it from the inventory")));
        run.unknown().forEach(why -> wrapped(line(Decision.CANNOT_TELL, ""), clean(why)));
        if (!run.standalone().isEmpty()
                || !run.unplaced().isEmpty()
                || !run.unknown().isEmpty()) {
            out.println();
        }
        for (QuorumRun.ClusterQuorum result : run.clusters()) {
            cluster(result);
            out.println();
        }
        out.println("%s   %s, %s s"
                .formatted(
                        terminal.bold(decision(run.decision())),
                        Plural.count(run.clusters().size(), "cluster"),
                        String.format(Locale.ROOT, "%.1f", run.millis() / 1000.0)));
    }

    /** Returns the reasons of the first cluster that is not GO. */
    static String headline(QuorumRun run) {
        return Stream.concat(
                        run.clusters().stream()
                                .filter(one -> one.decision() != Decision.GO)
                                .map(one -> one.cluster().name() + ": "
                                        + String.join("; ", one.answer().reasons())),
                        Stream.concat(
                                run.unplaced().stream().map(node -> node.node() + ": " + node.why()),
                                run.unknown().stream()))
                .findFirst()
                .orElse("");
    }

    private void cluster(QuorumRun.ClusterQuorum result) {
        QuorumDecision assessment = result.answer();
        String head = line(result.decision(), clean(result.cluster().name()));
        List<String> reasons = assessment.reasons();
        for (int i = 0; i < reasons.size(); i++) {
            wrapped(i == 0 ? head : indent(), clean(reasons.get(i)));
        }
        StepPrinter next = new StepPrinter(terminal, out, indent() + terminal.bold("next: "), TypedCommand.NOTHING);
        assessment.next().forEach(step -> next.print(clean(step)));
        members(assessment);
        assessment.device().ifPresent(this::device);
        assessment.losses().forEach(this::loss);
        result.order().ifPresent(order -> {
            switch (order) {
                case Reading.Unknown<MaintenanceOrder>(var why) -> wrapped(indent(), "no plan: " + clean(why));
                case Reading.Known<MaintenanceOrder>(var known) -> plan(known);
            }
        });
        assessment
                .notes()
                .forEach(note -> wrapped(indent() + terminal.paint("! ", Terminal.WARNING_COLOR), clean(note)));
    }

    private void members(QuorumDecision assessment) {
        int width = assessment.members().stream()
                .mapToInt(member -> label(member).length())
                .max()
                .orElse(4);
        for (QuorumDecision.Member member : assessment.members()) {
            String name = indent() + Text.pad(label(member), width) + "  ";
            switch (member.view()) {
                case QuorumDecision.View.NotQueried none -> out.println(name + "not queried" + seen(member));
                case QuorumDecision.View.NoResponse(var why, var reached) ->
                    wrapped(
                            name,
                            (reached
                                            ? terminal.paint(clean(why), Terminal.WARNING_COLOR)
                                            : terminal.paint("no response", Terminal.WARNING_COLOR) + "  " + clean(why))
                                    + seen(member));
                case QuorumDecision.View.Reported status ->
                    out.println(name + status(status, terminal.columns() - Text.width(name)));
            }
        }
    }

    /** Returns the member's name, followed by its inventory name if that differs. */
    private static String label(QuorumDecision.Member member) {
        String name = clean(member.name());
        return member.node()
                .filter(node -> !node.equals(member.name()))
                .map(node -> name + " (" + clean(node) + ")")
                .orElse(name);
    }

    private static String seen(QuorumDecision.Member member) {
        return member.present()
                .map(present -> present ? "; corosync sees it as online" : "; corosync sees it as offline")
                .orElse("");
    }

    /** Returns the member's status, shortened if it does not fit. */
    private String status(QuorumDecision.View.Reported status, int width) {
        List<String> words = new ArrayList<>();
        words.add(status.quorate() ? terminal.paint("quorate    ", "32") : terminal.paint("NOT QUORATE", "31"));
        words.add("%d of %d votes".formatted(status.present(), status.expected()));
        List<String> more = new ArrayList<>(words);
        more.add("ring " + clean(status.ringId()));
        status.links().ifPresent(links -> more.add(Plural.count(links, "link")));
        status.configVersion().ifPresent(version -> more.add("config " + version));
        String files =
                status.files().isEmpty() ? "/etc/pve ok" : terminal.paint("/etc/pve not ok", Terminal.WARNING_COLOR);
        words.add(files);
        more.add(files);
        String full = String.join("  ", more);
        return Text.width(full) <= width ? full : String.join("  ", words);
    }

    private void device(QuorumDecision.DeviceView device) {
        out.println(indent()
                + "QDevice  %s, %s on %s: %s"
                        .formatted(
                                Plural.count(device.votes(), "vote"),
                                clean(device.algorithm()),
                                clean(device.host()),
                                device.counting().isEmpty()
                                        ? terminal.paint("not counted by any member", Terminal.WARNING_COLOR)
                                        : device.notCounting().isEmpty()
                                                ? "counted by all members"
                                                : "counted by " + clean(String.join(", ", device.counting()))));
    }

    private void loss(QuorumDecision.Loss loss) {
        List<String> words = new ArrayList<>();
        if (!loss.present()) {
            words.add("currently offline");
        }
        words.add(
                switch (loss.guests()) {
                    case Reading.Unknown<List<Guest>>(var why) -> "guests unknown (%s)".formatted(clean(why));
                    case Reading.Known<List<Guest>>(var guests) ->
                        guests.isEmpty()
                                ? "no guests"
                                : "%s (%s)"
                                        .formatted(
                                                Plural.count(guests.size(), "guest"),
                                                listed(guests.stream()
                                                        .map(Guest::serviceId)
                                                        .toList()));
                });
        switch (loss.services()) {
            case Reading.Unknown<List<HighAvailability.Service>>(var why) -> words.add("HA resources unknown");
            case Reading.Known<List<HighAvailability.Service>>(var services) -> {
                if (!services.isEmpty()) {
                    words.add("HA: " + services(services));
                }
            }
        }
        if (loss.fenced().matches(fenced -> fenced)) {
            words.add(
                    "watchdog armed: HA fences the node one minute after it loses quorum or stops uncleanly, and restarts its resources elsewhere");
        }
        wrapped(indent() + "- " + clean(loss.name()) + ": ", String.join("; ", words));
    }

    private static String services(List<HighAvailability.Service> services) {
        return listed(services.stream()
                .map(service -> "%s %s".formatted(clean(service.id()), clean(service.state())))
                .toList());
    }

    private static String listed(List<String> all) {
        return all.size() <= 12
                ? String.join(", ", all)
                : String.join(", ", all.subList(0, 12)) + ", … %d more".formatted(all.size() - 12);
    }

    private void plan(MaintenanceOrder order) {
        out.println(indent()
                + "plan: take down one node at a time; wait until it rejoins and the result is GO before continuing");
        int width = order.steps().stream()
                .mapToInt(step -> clean(step.name()).length())
                .max()
                .orElse(4);
        int number = 0;
        for (MaintenanceOrder.Step step : order.steps()) {
            number++;
            String load = Stream.of(
                            step.guests()
                                    .map(guests -> Plural.count(guests, "guest"))
                                    .orElse(""),
                            step.services()
                                    .map(List::size)
                                    .filter(count -> count > 0)
                                    .map(count -> Plural.count(count, "HA resource"))
                                    .orElse(""),
                            step.master() ? "HA master" : "")
                    .filter(text -> !text.isEmpty())
                    .collect(Collectors.joining(", "));
            String text = !step.present() && step.possible()
                    ? "already offline"
                    : step.possible()
                            ? "%s%s"
                                    .formatted(
                                            load,
                                            load.isEmpty()
                                                    ? clean(step.forecast().because())
                                                    : "; "
                                                            + clean(step.forecast()
                                                                    .because()))
                            : terminal.paint("not possible: ", "31")
                                    + clean(step.forecast().because());
            wrapped(indent() + " %d  %s  ".formatted(number, Text.pad(clean(step.name()), width)), text);
        }
    }

    // ------------------------------------------------------------------ formatting

    private String line(Decision decision, String name) {
        String word = decision(decision);
        return terminal.bold(word)
                + " ".repeat(Math.max(1, MARGIN - decision.label().length()))
                + (name.isEmpty() ? "" : name + "  ");
    }

    private String decision(Decision decision) {
        return switch (decision) {
            case GO -> terminal.paint(decision.label(), "32");
            case NO_GO -> terminal.paint(decision.label(), "31");
            case CANNOT_TELL -> terminal.paint(decision.label(), Terminal.WARNING_COLOR);
        };
    }

    private static String indent() {
        return " ".repeat(MARGIN);
    }

    /** Wraps text with a hanging indent. */
    private void wrapped(String head, String text) {
        Text.wrap(head, text, terminal.columns()).forEach(out::println);
    }

    private static String clean(String text) {
        return Clean.line(text, 600);
    }
}
