package holdfast.checks.updates;

import holdfast.audit.check.Check;
import holdfast.audit.check.ExtendedCheck;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Verdict;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Adds the fix to hse.firmware-repository. */
public final class FirmwareRepository extends ExtendedCheck {

    /** The changes that let apt install a package of the component; none if it has its list, or no source to extend. */
    public static final Probe<List<Change>> PREPARATION =
            new Probe.Excerpt<>(Apt.PROBE, apt -> hasList(apt) ? List.of() : changes(apt));

    private static final String RELEASED_COMMAND =
            "'apt-get indextargets --format \"\\$(COMPONENT)\" \"Component: non-free-firmware\"'";

    public FirmwareRepository(Check.OfNode<?> conditions) {
        super(conditions);
    }

    @Override
    protected List<Probe<?>> furtherProbes(Policy policy) {
        return List.of(Apt.PROBE);
    }

    @Override
    protected Verdict extend(Verdict verdict, Source source, Policy policy) {
        if (!(verdict instanceof Verdict.Fail failure)) {
            return verdict;
        }
        return withReleasedIdentity(failure)
                .remedy(
                        switch (Apt.PROBE.read(source).map(FirmwareRepository::changes)) {
                            case Reading.Unknown<List<Change>>(var why) ->
                                Remedy.refused(
                                        "apt's sources could not be read: " + why, "show the error: apt-cache policy");
                            case Reading.Known<List<Change>>(var changes)
                            when changes.isEmpty() ->
                                Remedy.refused(
                                        "apt has no repository of Debian with the component main",
                                        "add non-free-firmware to the components of your mirror, then run: apt-get update");
                            case Reading.Known<List<Change>>(var changes) ->
                                Remedy.steps(changes.toArray(Change[]::new));
                        });
    }

    /** The identity contains the command, and waivers store it as it was before the command had options. */
    private static Verdict.Fail withReleasedIdentity(Verdict.Fail fail) {
        return FaultId.addTo(
                new Verdict.Fail(
                        fail.because(),
                        fail.expected(),
                        fail.actual(),
                        fail.evidence(),
                        fail.severity(),
                        fail.advice(),
                        fail.remedy(),
                        List.of()),
                Stream.of(FaultId.of("deviation", "command", RELEASED_COMMAND, "output", "")));
    }

    private static boolean hasList(Apt apt) {
        return apt.repositories().stream().anyMatch(one -> isFirmware(one) && one.isIndexed());
    }

    private static boolean isFirmware(Repository repository) {
        return repository.component().equals(AddFirmwareComponent.COMPONENT);
    }

    private static String source(Repository repository) {
        return AddFirmwareComponent.source(repository.host(), repository.suite());
    }

    private static List<Change> changes(Apt apt) {
        List<String> complete = apt.repositories().stream()
                .filter(FirmwareRepository::isFirmware)
                .map(FirmwareRepository::source)
                .toList();
        Map<String, List<String>> byFile = new TreeMap<>();
        for (Repository repository : apt.repositories()) {
            boolean isDebian =
                    repository.origin().equals("Debian") || repository.host().endsWith(".debian.org");
            if (isDebian && repository.component().equals("main") && !complete.contains(source(repository))) {
                byFile.computeIfAbsent(repository.file(), file -> new ArrayList<>())
                        .add(source(repository));
            }
        }
        if (byFile.isEmpty() && complete.isEmpty()) {
            return List.of();
        }
        List<Change> changes = new ArrayList<>();
        byFile.forEach((file, sources) -> changes.add(new Change.EditFile(
                file, new AddFirmwareComponent(sources, file.endsWith(".sources")), /* live= */ false)));
        changes.add(RepositoryFix.VALIDATE);
        changes.add(RepositoryFix.update(/* changesSources= */ !byFile.isEmpty()));
        return changes;
    }
}
