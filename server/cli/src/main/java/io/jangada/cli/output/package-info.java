/** Output of the commands: tables for people, and the JSON of etcdctl for programs. */
@NullMarked
package io.jangada.cli.output;

import org.jspecify.annotations.NullMarked;
