package holdfast.cli.history;

import holdfast.base.text.Plural;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Operator;
import holdfast.cli.console.ProgramName;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.StoreOptions;
import holdfast.operation.journal.JournalDirectory;
import holdfast.operation.journal.JournalException;
import holdfast.output.store.Store;
import holdfast.output.store.StoreException;
import holdfast.output.store.Verification;
import holdfast.output.store.VerificationInputs;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Verifies that the history has not been modified. */
@Command(
        name = "verify",
        sortOptions = false,
        description = "Verify the hash chains of the history and local journals, and list modified or missing records.",
        exitCodeList = {
            "0:intact",
            "1:records are modified or missing",
            "2:usage error",
            "3:the history could not be read"
        },
        footer = {
            "",
            "See docs/reference/history.md for what this can and cannot detect.",
            "",
            "Examples:",
            "  holdfast history verify",
            "  holdfast history verify --head DIGEST    # check against a digest saved earlier"
        })
final class HistoryVerifyCommand implements Callable<Integer> {

    private static final int INTACT = 0;
    private static final int FAULTS = 1;
    private static final int UNKNOWN = 3;

    @Option(
            names = "--head",
            paramLabel = "DIGEST",
            description = "Also verify that the history contains this previously saved digest")
    @NotRepeated
    @Nullable
    private String head;

    @Mixin
    private StoreOptions options;

    private final Environment environment;
    private final Terminal terminal;

    HistoryVerifyCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() {
        if (head != null && !head.matches("[0-9a-f]{64}")) {
            throw new UsageError("--head expects 64 hexadecimal digits, as printed by 'holdfast history verify'");
        }
        String where = options.address().text();
        JournalDirectory runs = environment.runs();
        try {
            Optional<Store> existing = options.existing();
            if (existing.isEmpty()) {
                return withoutStore(runs, where);
            }
            try (Store store = existing.get()) {
                return report(
                        store.verify(new VerificationInputs(
                                Optional.of(new VerificationInputs.Journals(runs, Operator.name(), Operator.machine())),
                                Optional.ofNullable(head))),
                        where);
            }
        } catch (StoreException e) {
            terminal.err().line("holdfast: %s", e.why());
            return UNKNOWN;
        } catch (JournalException e) {
            terminal.err().line("holdfast: %s", e.why());
            return UNKNOWN;
        }
    }

    private int withoutStore(JournalDirectory runs, String where) throws StoreException, JournalException {
        List<Verification.Fault> faults = new ArrayList<>();
        Optional<String> witnessed = Store.lastWrittenDigest(options.address(), environment.state());
        if (witnessed.isPresent() || head != null) {
            faults.add(new Verification.Fault(
                    "history database",
                    "%s is missing%s"
                            .formatted(
                                    where,
                                    witnessed.isPresent() ? ", although this controller has written to it" : "")));
        }
        int intact = 0;
        for (String id : runs.ids()) {
            try {
                if (!runs.neverStarted(id)) {
                    runs.end(id);
                    intact++;
                }
            } catch (JournalException e) {
                faults.add(new Verification.Fault("the journal of run " + id, e.why()));
            }
        }
        if (faults.isEmpty()) {
            println("no runs are stored in %s; %s intact"
                    .formatted(where, Plural.count(intact, "journal is", "journals are")));
            return INTACT;
        }
        return faults(faults);
    }

    private int report(Verification found, String where) {
        found.notes().forEach(note -> terminal.err().line("note: %s", note));
        println("%s: %s with %s, %s, %s%s; %s verified"
                .formatted(
                        where,
                        Plural.count(found.runs(), "run"),
                        Plural.count(found.findings(), "finding"),
                        Plural.count(found.approvals(), "approval"),
                        Plural.count(found.prunings(), "prune operation"),
                        found.pruned() > 0 ? " (%s removed)".formatted(Plural.count(found.pruned(), "run")) : "",
                        Plural.count(found.journals(), "journal")));
        found.head().ifPresent(digest -> println("head: " + digest));
        if (found.intact()) {
            println("intact");
            found.head()
                    .ifPresent(digest -> println(
                            "next: save the head digest off this machine, and verify it later with: %s history verify --head "
                                            .formatted(ProgramName.asTyped())
                                    + digest
                                    + options.typed()));
            return INTACT;
        }
        return faults(found.faults());
    }

    private int faults(List<Verification.Fault> faults) {
        String mark = terminal.unicode() ? "✗" : "x";
        faults.forEach(fault -> println("%s %s: %s".formatted(mark, fault.where(), fault.what())));
        println("%s found; compare the history with a backup before using it again"
                .formatted(Plural.count(faults.size(), "problem")));
        return FAULTS;
    }

    private void println(String line) {
        terminal.out().line(line);
    }
}
