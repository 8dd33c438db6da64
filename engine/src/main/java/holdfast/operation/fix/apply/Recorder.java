package holdfast.operation.fix.apply;

import holdfast.operation.journal.Entry;
import holdfast.operation.journal.JournalException;

/** Records a run. An entry is on disk when {@link #add} returns. */
@FunctionalInterface
public interface Recorder {

    /**
     * Records an entry.
     *
     * @throws JournalException if it cannot be recorded; the action must then not be performed
     */
    void add(Entry entry) throws JournalException;
}
