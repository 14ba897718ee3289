/** Code for sessions that the integrations share. It is not part of the API and can change in any version. */
@NullMarked
package io.jangada.session.internal;

import org.jspecify.annotations.NullMarked;
