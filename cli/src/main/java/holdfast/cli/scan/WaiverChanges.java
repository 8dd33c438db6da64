package holdfast.cli.scan;

import holdfast.audit.result.Subjects;
import holdfast.base.text.Attribution;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.cli.console.UsageError;
import holdfast.model.policy.Waiver;
import holdfast.model.policy.WaiverEditor;
import holdfast.model.policy.WaiverRequest;
import holdfast.model.policy.WaiverRequest.Place;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What one {@code waive} changes in the policy.
 *
 * @param renewed the existing waivers that get the reason, owner and date of the request
 * @param valid the waivers of the check that are valid before the change
 */
record WaiverChanges(
        WaiverRequest request, List<Waiver> renewed, List<Waiver> added, List<Waiver> valid, List<Place> places) {

    static WaiverChanges of(
            WaiverRequest request,
            List<Waiver> all,
            List<Place> places,
            boolean widen,
            boolean entire,
            LocalDate today) {
        List<Waiver> valid = all.stream()
                .filter(waiver -> waiver.isAbout(request.check()) && !waiver.expiredOn(today))
                .toList();
        List<Waiver> renewed = request.existing(all, places).stream()
                .filter(waiver -> !widen && (!entire || waiver.isEntire()))
                .toList();
        requireOneReason(renewed);
        requireSameFaults(request, renewed, places);
        requireSubjects(request, renewed, places);
        List<Waiver> added = new ArrayList<>();
        boolean isDefaultEntire = request.selectors().isEmpty() && Subjects.changeByThemselves(request.check());
        // A renewal extends only to the nodes and subjects that the request names.
        List<Place> further = places.stream()
                .filter(place -> renewed.isEmpty()
                        || !request.selectors().isEmpty()
                        || (!request.on().isEmpty() && renewed.stream().noneMatch(place::isNamedBy)))
                .toList();
        List<Waiver> covering = Stream.concat(
                        renewed.stream(), valid.stream().filter(waiver -> widen && (!entire || waiver.isEntire())))
                .toList();
        request.without(renewed)
                .ifPresent(rest -> rest.additions(covering, further, entire || isDefaultEntire)
                        .forEach(waiver -> added.add(entire ? request.waiver(waiver.nodes(), Waiver.ALL) : waiver)));
        List<String> faultless =
                widen || !request.selectors().isEmpty() ? List.of() : request.faultless(renewed, places);
        if (!faultless.isEmpty()) {
            added.add(request.waiver(faultless, Waiver.ALL));
        }
        if (renewed.isEmpty() && added.isEmpty()) {
            throw new UsageError(
                    widen
                            ? "%s has no fault that its waivers do not cover; to renew them, omit --widen"
                                    .formatted(request.check())
                            : "%s does not fail on any node that was read; to waive it anyway, use --on"
                                    .formatted(request.check()));
        }
        return new WaiverChanges(request, renewed, added, valid, places);
    }

    /** Accepts exactly the open faults of these places. An expired waiver is renewed only if it covers the same. */
    static WaiverChanges ofOpen(WaiverRequest request, List<Waiver> all, List<Place> places, LocalDate today) {
        WaiverChanges widened = of(request, all, places, /* widen= */ true, /* entire= */ false, today);
        List<Waiver> renewed = request.existing(all, places).stream()
                .filter(old -> widened.added.contains(widened.renewal(old)))
                .toList();
        List<Waiver> added = new ArrayList<>(widened.added);
        renewed.forEach(old -> added.remove(widened.renewal(old)));
        return new WaiverChanges(request, renewed, added, widened.valid, places);
    }

    /** Adds or renews the waiver of a member that is off on purpose. */
    static WaiverChanges ofOffline(WaiverRequest terms, String host, List<Waiver> all) {
        Waiver wanted = terms.waiver(List.of(host), List.of(Waiver.OFFLINE));
        List<Waiver> renewed = all.stream()
                .filter(old -> old.isForOffline() && old.nodes().equals(wanted.nodes()))
                .max(Comparator.comparing(Waiver::expires))
                .stream()
                .toList();
        return new WaiverChanges(terms, renewed, renewed.isEmpty() ? List.of(wanted) : List.of(), List.of(), List.of());
    }

    /** One reason must not replace the reasons for unrelated faults. */
    private static void requireOneReason(List<Waiver> renewed) {
        if (renewed.stream().map(Waiver::reason).distinct().count() > 1
                && !renewed.stream().allMatch(Waiver::isEntire)) {
            throw new UsageError(
                    "waivers with different reasons match: %s; select the one to renew with --subject or --on, or accept further faults with --widen"
                            .formatted(Clean.line(
                                    Plural.list(
                                            renewed.stream()
                                                    .map(one -> "'%s' (%s on %s)"
                                                            .formatted(
                                                                    one.reason(),
                                                                    one.scope(),
                                                                    String.join(", ", one.nodes())))
                                                    .toList(),
                                            5),
                                    TextSize.PARAGRAPH)));
        }
    }

    /** If only other faults remain, the new reason is probably meant for them. */
    private static void requireSameFaults(WaiverRequest request, List<Waiver> renewed, List<Place> places) {
        List<String> faults = request.requested(places)
                .flatMap(place -> place.faults().stream())
                .toList();
        if (!renewed.isEmpty()
                && !faults.stream().allMatch(Waiver.UNKNOWN::equals)
                && renewed.stream().noneMatch(waiver -> faults.stream().anyMatch(waiver::covers))) {
            throw new UsageError("the waiver of %s covers none of the current faults (%s); to accept them, use --widen"
                    .formatted(request.check(), Plural.list(faults, 5)));
        }
    }

    private static void requireSubjects(WaiverRequest request, List<Waiver> renewed, List<Place> places) {
        List<String> known = Stream.concat(
                        request.requested(places).map(Place::faults),
                        renewed.stream().map(Waiver::subjects))
                .flatMap(List::stream)
                .distinct()
                .toList();
        for (String selector : request.selectors()) {
            if (known.stream().noneMatch(fault -> WaiverRequest.matches(selector, fault))) {
                throw new UsageError("--subject: no fault of %s names '%s'; %s"
                        .formatted(
                                request.check(),
                                Clean.line(selector, TextSize.NAME),
                                known.isEmpty()
                                        ? "it fails on no node that was read"
                                        : "use one or more words of: " + Plural.list(known, 10)));
            }
        }
    }

    private Waiver renewal(Waiver old) {
        return request.waiver(old.nodes(), old.subjects());
    }

    List<Waiver> written() {
        return Stream.concat(renewed.stream().map(this::renewal), added.stream())
                .toList();
    }

    /** Returns the policy with all of these changes, or empty if its layout is not supported. */
    static Optional<String> apply(List<WaiverChanges> all, String policy, Attribution by) {
        Map<Waiver, Waiver> renewals = new HashMap<>();
        List<Waiver> added = new ArrayList<>();
        for (WaiverChanges changes : all.reversed()) {
            changes.renewed.forEach(old -> renewals.put(old, changes.renewal(old)));
            added.addAll(changes.added);
        }
        return WaiverEditor.edit(policy, renewals, added, by);
    }

    /** Describes the changes, and the faults that remain open. */
    List<String> lines(String file) {
        List<String> lines = new ArrayList<>();
        for (Waiver old : renewed) {
            boolean isSame = old.equals(renewal(old));
            describe(isSame ? "already waived:" : "renewed", renewal(old), file, lines);
            if (!isSame) {
                lines.add("  before: " + Waiver.describe(List.of(old)));
            }
        }
        added.forEach(waiver ->
                describe(valid.isEmpty() && renewed.isEmpty() ? "waived" : "also waived", waiver, file, lines));
        List<Waiver> after = Stream.concat(valid.stream(), written().stream()).toList();
        List<String> open = request.requested(places)
                .flatMap(place -> place.outside(after).stream().map(fault -> "  %s: %s".formatted(place.name(), fault)))
                .toList();
        if (!open.isEmpty()) {
            lines.add("not waived; to accept these too, use --widen with their own reason:");
            lines.addAll(open);
        }
        return lines;
    }

    /** Names the waivers, for a prompt that has already shown their faults. */
    List<String> headings(String file) {
        return written().stream().map(waiver -> heading("waived", waiver, file)).toList();
    }

    private static String heading(String action, Waiver waiver, String file) {
        return "%s %s on %s until %s (owner: %s) in %s"
                .formatted(
                        action,
                        waiver.check(),
                        String.join(", ", waiver.nodes()),
                        waiver.expires(),
                        waiver.owner(),
                        file);
    }

    private void describe(String action, Waiver waiver, String file, List<String> lines) {
        lines.add(heading(action, waiver, file));
        (waiver.isEntire() ? List.of("the entire check, including future faults") : covered(waiver))
                .forEach(subject -> lines.add("  covers: " + subject));
    }

    /** Returns the messages of the findings, or the subjects if the waiver covers more or less than those. */
    private List<String> covered(Waiver waiver) {
        if (waiver.isForOffline()) {
            return List.of("its absence while the other members report it offline; it is scanned whenever it responds");
        }
        List<Place> named = places.stream()
                .filter(place -> place.isNamedBy(waiver) && !place.faults().isEmpty())
                .toList();
        Set<String> faults = Set.copyOf(
                named.stream().flatMap(place -> place.faults().stream()).toList());
        return faults.equals(Set.copyOf(waiver.subjects())) && !faults.contains(Waiver.UNKNOWN)
                ? named.stream()
                        .map(place -> Clean.line(place.message()))
                        .distinct()
                        .toList()
                : waiver.subjects();
    }
}
