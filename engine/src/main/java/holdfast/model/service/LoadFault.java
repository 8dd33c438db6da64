package holdfast.model.service;

import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.remote.remedy.LoadAction;
import holdfast.remote.remedy.Service;
import holdfast.remote.remedy.ServiceLoads;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Something that works now, and would end if a service loaded its files.
 *
 * @param loss what would end, such as "the SSH login of ops from 192.0.2.5"
 * @param cause the setting with its file, or the validator's error
 * @param files the files to correct; empty if the cause is a removed line or file
 * @param needs the least action that has this effect
 */
public record LoadFault(Service service, Kind kind, String loss, String cause, List<String> files, LoadAction needs) {

    /** This text is compared, so its limit must not change. */
    private static final int COMPARED_TEXT_LENGTH = 200;

    /** Which clients are affected. */
    public enum Kind {
        /** All, because the service rejects its configuration. */
        REJECTED,
        /** All, because the service cannot use its certificate or key. */
        CERTIFICATE,
        /** This machine, or a network that it is in. */
        CONTROLLER,
        /** A cluster member, or a client in the policy. */
        CLIENT
    }

    public LoadFault {
        loss = Clean.line(loss, COMPARED_TEXT_LENGTH);
        cause = Clean.line(cause, TextSize.SENTENCE);
        files = files.stream()
                .map(file -> Clean.line(file, COMPARED_TEXT_LENGTH))
                .toList();
    }

    public boolean affectsAll() {
        return kind == Kind.REJECTED || kind == Kind.CERTIFICATE;
    }

    public boolean isCausedBy(ServiceLoads loads) {
        return loads.of(service).includes(needs);
    }

    /** Returns the step that removes the fault. It never loads the files. */
    public String correction() {
        return switch (kind) {
            case REJECTED -> "correct the error in " + Plural.list(files, 5);
            case CERTIFICATE -> "store a certificate and its own key in " + String.join(" and ", files);
            case CONTROLLER, CLIENT -> (files.isEmpty() ? "revert " : "correct or remove ") + cause;
        };
    }

    /** Returns one sentence for each cause. */
    public static List<String> describe(List<LoadFault> faults) {
        Map<String, List<LoadFault>> byCause = new LinkedHashMap<>();
        for (LoadFault fault : faults) {
            byCause.computeIfAbsent(fault.cause, _ -> new ArrayList<>()).add(fault);
        }
        return byCause.values().stream().map(LoadFault::describeCause).toList();
    }

    private static String describeCause(List<LoadFault> withSameCause) {
        LoadFault first = withSameCause.getFirst();
        String service = first.service.label();
        if (first.affectsAll()) {
            return "%s would fail with its present files: %s".formatted(service, first.cause);
        }
        List<String> losses =
                withSameCause.stream().map(LoadFault::loss).distinct().toList();
        return "%s has not loaded %s, which would end %s".formatted(service, first.cause, Plural.list(losses, 3));
    }

    public static List<String> corrections(List<LoadFault> faults) {
        return faults.stream().map(LoadFault::correction).distinct().toList();
    }
}
