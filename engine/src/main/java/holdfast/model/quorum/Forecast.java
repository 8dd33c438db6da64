package holdfast.model.quorum;

/**
 * The quorum state after a loss.
 *
 * @param quorate whether all remaining members keep quorum
 * @param votes the votes that are certain to remain
 * @param needed the votes that would then be required
 * @param because the calculation, in one sentence
 * @param oneByOne whether quorum would survive losing the members one at a time, although not all at once
 */
public record Forecast(boolean quorate, int votes, int needed, String because, boolean oneByOne) {

    static Forecast keepingQuorum(int votes, int needed, String because) {
        return new Forecast(true, votes, needed, because, false);
    }

    static Forecast losingQuorum(int votes, int needed, String because) {
        return new Forecast(false, votes, needed, because, false);
    }

    /** Returns this loss of quorum for members that could be lost one at a time. */
    Forecast survivableOneByOne(String explanation) {
        return new Forecast(false, votes, needed, because + "; " + explanation, true);
    }
}
