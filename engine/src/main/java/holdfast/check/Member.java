package holdfast.check;

import holdfast.probe.Reading;

/**
 * A cluster member and its facts.
 *
 * @param node its inventory name
 * @param reading its facts, or why there are none
 */
public record Member<F>(String node, Reading<F> reading) {}
