/** The data of a server: its folder, the first start, backups, and the commands that restore or recover a folder. */
@NullMarked
package io.jangada.server.data;

import org.jspecify.annotations.NullMarked;
