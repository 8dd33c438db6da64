package holdfast.operation.maintenance;

import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.session.Parallel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Runs independent queries at the same time, so that their duration does not grow with the cluster. */
final class NodeQueries {

    private static final int FORKS = 16;

    interface Query<S, T> {
        List<T> of(S subject) throws NodeException, InterruptedException;
    }

    private record Result<T>(List<T> items, Optional<NodeException> error) {}

    private NodeQueries() {}

    /** Returns the items of all queries in the order of the subjects, or throws the error of the first that has failed. */
    static <S, T> List<T> together(List<S> subjects, Query<S, T> query) throws NodeException, InterruptedException {
        List<T> items = new ArrayList<>();
        for (Result<T> result : Parallel.map(FORKS, subjects, subject -> attempt(query, subject))) {
            if (result.error().isPresent()) {
                throw result.error().get();
            }
            items.addAll(result.items());
        }
        return items;
    }

    private static <S, T> Result<T> attempt(Query<S, T> query, S subject) {
        try {
            return new Result<>(query.of(subject), Optional.empty());
        } catch (NodeException e) {
            return new Result<>(List.of(), Optional.of(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Result<>(List.of(), Optional.of(new NodeException(e, Phase.PROBE, "interrupted")));
        }
    }
}
