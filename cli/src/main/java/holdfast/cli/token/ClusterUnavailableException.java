package holdfast.cli.token;

/** The cluster could not be queried: exit code 3. */
final class ClusterUnavailableException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    ClusterUnavailableException(String why) {
        super(why);
    }
}
