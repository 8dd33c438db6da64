package holdfast.audit.check;

/** The description of a fault, with the id that it is compared on across runs. */
public record FaultMessage(FaultId id, String text) {}
