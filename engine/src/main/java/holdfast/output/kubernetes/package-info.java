/** Renders a scheduled scan as a Kubernetes CronJob. */
@NullMarked
package holdfast.output.kubernetes;

import org.jspecify.annotations.NullMarked;
