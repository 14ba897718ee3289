/** Tests with a real API server of Kubernetes, which are skipped without that program. */
@NullMarked
package io.jangada.verify.kubernetes;

import org.jspecify.annotations.NullMarked;
