/** {@code jangada pod}: keeps the members of a cluster equal to the pods of a StatefulSet of Kubernetes. */
@NullMarked
package io.jangada.cli.pod;

import org.jspecify.annotations.NullMarked;
