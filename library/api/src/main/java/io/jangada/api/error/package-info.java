/** The exceptions with which requests fail. Each class says whether it is safe to retry the request. */
@NullMarked
package io.jangada.api.error;

import org.jspecify.annotations.NullMarked;
