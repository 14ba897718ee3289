@NullMarked
package io.jangada.server.web;

import org.jspecify.annotations.NullMarked;
