package holdfast.cli.scan;

import holdfast.audit.check.FaultEntry;
import holdfast.audit.result.Finding;
import holdfast.base.text.Plural;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists the failures about one user or token under the most severe of them. */
final class AccountFindings {

    private record Account(String place, String id) {}

    /** The check under which each account is shown. */
    private final Map<Account, String> leaders = new HashMap<>();

    private final Map<String, Map<String, List<Finding>>> listed = new HashMap<>();

    /**
     * Takes the failures of the next check, in the order of severity.
     *
     * @param canFollow false if the check needs a headline of its own
     * @return whether they are listed under earlier checks, because those already show all of their accounts
     */
    boolean absorbs(List<FindingGroup> failures, boolean canFollow) {
        Map<Account, Finding> accounts = new LinkedHashMap<>();
        for (FindingGroup failure : failures) {
            List<String> ids = failure.finding().basis().open().stream()
                    .map(FaultEntry::ofSubject)
                    .map(fault -> fault.words().stream().findFirst().orElse(""))
                    .toList();
            if (!failure.finding().check().startsWith("access.")
                    || ids.isEmpty()
                    || !ids.stream().allMatch(id -> id.matches("[^:/]+@[^:/]+"))) {
                return false;
            }
            ids.stream()
                    .flatMap(id -> Stream.of(id.split(",", -1)))
                    .forEach(id ->
                            failure.where().forEach(place -> accounts.put(new Account(place, id), failure.finding())));
        }
        // The report lists the waiver too, so a mere mention of the check would look waived.
        boolean isPartlyWaived = accounts.values().stream()
                .anyMatch(finding -> !finding.basis().waivers().isEmpty());
        if (!canFollow || isPartlyWaived || !leaders.keySet().containsAll(accounts.keySet())) {
            accounts.forEach((account, finding) -> leaders.putIfAbsent(account, finding.check()));
            return false;
        }
        accounts.forEach((account, finding) -> listed.computeIfAbsent(
                        Objects.requireNonNull(leaders.get(account)), check -> new LinkedHashMap<>())
                .computeIfAbsent(account.id(), id -> new ArrayList<>())
                .add(finding));
        return true;
    }

    /** Returns the lines below a check. Accounts with the same further failures share one. */
    List<String> under(String check) {
        Map<String, List<String>> accounts = new LinkedHashMap<>();
        listed.getOrDefault(check, Map.of())
                .forEach((id, findings) -> accounts.computeIfAbsent(
                                findings.stream()
                                        .map(one -> "%s (%s%s)"
                                                .formatted(
                                                        one.check(),
                                                        one.severity().label(),
                                                        one.fixable() ? ", fixable" : ""))
                                        .distinct()
                                        .collect(Collectors.joining(", ")),
                                first -> new ArrayList<>())
                        .add(id));
        return accounts.entrySet().stream()
                .map(same -> "also for %s: %s".formatted(Plural.list(same.getValue(), 3), same.getKey()))
                .toList();
    }
}
