/** The HTTP server below the APIs for clients: HTTP/1.1 and HTTP/2 on one port, on Netty's codecs. */
@NullMarked
package io.jangada.server.web;

import org.jspecify.annotations.NullMarked;
