package holdfast.model.service;

/** How much of a service's files is examined. */
public enum LoadScope {
    /** Nothing, unless a file has changed since the service loaded it. */
    CHANGED,
    /** The validator also runs for unchanged files, because what they refer to can be gone. */
    VALIDATED,
    /** Every file counts as changed. This finds the cause after the service has loaded them. */
    ALL
}
