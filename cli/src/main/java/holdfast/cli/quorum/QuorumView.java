package holdfast.cli.quorum;

import holdfast.audit.query.QuorumRun;
import holdfast.base.text.Plural;
import holdfast.cli.console.Printer;
import holdfast.cli.console.SafeText;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints quorum results: GO or NO-GO with the reasons, then each member's view, then warnings. */
final class QuorumView {

    private static final int MARGIN = 13;

    private final Terminal terminal;
    private final Printer out;

    QuorumView(Terminal terminal) {
        this.terminal = terminal;
        this.out = terminal.out();
    }

    void show(QuorumRun run) {
        run.standalone()
                .forEach(node -> out.line(
                        "%s%s is not in a cluster, so quorum does not apply", line(Decision.GO, "standalone"), node));
        run.unplaced()
                .forEach(node -> out.wrapped(
                        SafeText.concat(line(Decision.CANNOT_TELL, ""), node.node(), " "),
                        "did not respond and is not a member of any cluster that did: " + node.why()
                                + (run.clusters().isEmpty()
                                        ? ""
                                        : "; if the node was removed, delete it from the inventory")));
        run.unknown().forEach(why -> out.wrapped(line(Decision.CANNOT_TELL, ""), why));
        if (!run.standalone().isEmpty()
                || !run.unplaced().isEmpty()
                || !run.unknown().isEmpty()) {
            out.blankLine();
        }
        for (QuorumRun.ClusterQuorum result : run.clusters()) {
            cluster(result);
            out.blankLine();
        }
        out.line(
                "%s   %s, %s s",
                terminal.bold(decision(run.decision())),
                Plural.count(run.clusters().size(), "cluster"),
                String.format(Locale.ROOT, "%.1f", run.millis() / 1000.0));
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
        SafeText head = line(result.decision(), result.cluster().name());
        List<String> reasons = assessment.reasons();
        for (int i = 0; i < reasons.size(); i++) {
            out.wrapped(i == 0 ? head : indent(), reasons.get(i));
        }
        StepPrinter next = new StepPrinter(
                terminal, out, SafeText.concat(indent(), terminal.bold("next: ")), TypedCommand.NOTHING);
        assessment.next().forEach(step -> next.print(SafeText.uncut(step)));
        members(assessment);
        assessment.device().ifPresent(this::device);
        assessment.losses().forEach(this::loss);
        result.order().ifPresent(order -> {
            switch (order) {
                case Reading.Unknown<MaintenanceOrder>(var why) -> out.wrapped(indent(), "no plan: " + why);
                case Reading.Known<MaintenanceOrder>(var known) -> plan(known);
            }
        });
        assessment
                .notes()
                .forEach(note ->
                        out.wrapped(SafeText.concat(indent(), terminal.paint("! ", Terminal.WARNING_COLOR)), note));
    }

    private void members(QuorumDecision assessment) {
        int width = assessment.members().stream()
                .mapToInt(member -> label(member).length())
                .max()
                .orElse(4);
        for (QuorumDecision.Member member : assessment.members()) {
            String name = indent() + Text.pad(label(member), width) + "  ";
            switch (member.view()) {
                case QuorumDecision.View.NotQueried none -> out.line("%snot queried%s", name, seen(member));
                case QuorumDecision.View.NoResponse(var why, var reached) ->
                    out.wrapped(
                            name,
                            SafeText.concat(
                                    reached ? terminal.paint(why, Terminal.WARNING_COLOR) : noResponse(why),
                                    seen(member)));
                case QuorumDecision.View.Reported status ->
                    out.line("%s%s", name, status(status, terminal.columns() - Text.width(name)));
            }
        }
    }

    private SafeText noResponse(String why) {
        return SafeText.format("%s  %s", terminal.paint("no response", Terminal.WARNING_COLOR), why);
    }

    /** Returns the member's name, followed by its inventory name if that differs. */
    private static String label(QuorumDecision.Member member) {
        String name = member.name();
        return member.node()
                .filter(node -> !node.equals(member.name()))
                .map(node -> name + " (" + node + ")")
                .orElse(name);
    }

    private static String seen(QuorumDecision.Member member) {
        return member.present()
                .map(present -> present ? "; corosync sees it as online" : "; corosync sees it as offline")
                .orElse("");
    }

    /** Returns the member's status, shortened if it does not fit. */
    private SafeText status(QuorumDecision.View.Reported status, int width) {
        List<CharSequence> words = new ArrayList<>();
        words.add(status.quorate() ? terminal.paint("quorate    ", "32") : terminal.paint("NOT QUORATE", "31"));
        words.add("%d of %d votes".formatted(status.present(), status.expected()));
        List<CharSequence> more = new ArrayList<>(words);
        more.add("ring " + status.ringId());
        status.links().ifPresent(links -> more.add(Plural.count(links, "link")));
        status.configVersion().ifPresent(version -> more.add("config " + version));
        CharSequence files =
                status.files().isEmpty() ? "/etc/pve ok" : terminal.paint("/etc/pve not ok", Terminal.WARNING_COLOR);
        words.add(files);
        more.add(files);
        SafeText full = SafeText.join("  ", more);
        return full.length() <= width ? full : SafeText.join("  ", words);
    }

    private void device(QuorumDecision.DeviceView device) {
        out.line(
                "%sQDevice  %s, %s on %s: %s",
                indent(),
                Plural.count(device.votes(), "vote"),
                device.algorithm(),
                device.host(),
                device.counting().isEmpty()
                        ? terminal.paint("not counted by any member", Terminal.WARNING_COLOR)
                        : device.notCounting().isEmpty()
                                ? "counted by all members"
                                : "counted by " + String.join(", ", device.counting()));
    }

    private void loss(QuorumDecision.Loss loss) {
        List<String> words = new ArrayList<>();
        if (!loss.present()) {
            words.add("currently offline");
        }
        words.add(
                switch (loss.guests()) {
                    case Reading.Unknown<List<Guest>>(var why) -> "guests unknown (%s)".formatted(why);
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
        out.wrapped(indent() + "- " + loss.name() + ": ", String.join("; ", words));
    }

    private static String services(List<HighAvailability.Service> services) {
        return listed(services.stream()
                .map(service -> "%s %s".formatted(service.id(), service.state()))
                .toList());
    }

    private static String listed(List<String> all) {
        return all.size() <= 12
                ? String.join(", ", all)
                : String.join(", ", all.subList(0, 12)) + ", … %d more".formatted(all.size() - 12);
    }

    private void plan(MaintenanceOrder order) {
        out.line(
                "%splan: take down one node at a time; wait until it rejoins and the result is GO before continuing",
                indent());
        int width = order.steps().stream()
                .mapToInt(step -> step.name().length())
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
            out.wrapped(indent() + " %d  %s  ".formatted(number, Text.pad(step.name(), width)), forecast(step, load));
        }
    }

    private CharSequence forecast(MaintenanceOrder.Step step, String load) {
        String because = step.forecast().because();
        if (!step.possible()) {
            return SafeText.concat(terminal.paint("not possible: ", "31"), because);
        }
        if (!step.present()) {
            return "already offline";
        }
        return load.isEmpty() ? because : load + "; " + because;
    }

    // ------------------------------------------------------------------ formatting

    private SafeText line(Decision decision, String name) {
        String padding = " ".repeat(Math.max(1, MARGIN - decision.label().length()));
        return SafeText.concat(terminal.bold(decision(decision)), padding, name.isEmpty() ? "" : name + "  ");
    }

    private SafeText decision(Decision decision) {
        return switch (decision) {
            case GO -> terminal.paint(decision.label(), "32");
            case NO_GO -> terminal.paint(decision.label(), "31");
            case CANNOT_TELL -> terminal.paint(decision.label(), Terminal.WARNING_COLOR);
        };
    }

    private static String indent() {
        return " ".repeat(MARGIN);
    }
}
