/** Code that several modules of Jangada share. It is not part of the API and can change in any version. */
@NullMarked
package io.jangada.api.internal;

import org.jspecify.annotations.NullMarked;
