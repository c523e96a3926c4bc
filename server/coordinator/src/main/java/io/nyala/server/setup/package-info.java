/**
 * Holds what the commands {@code nyala init} and {@code nyala check} share: the kinds of process,
 * the parsing of command-line options, and the quoting of shell commands. The commands are in the
 * subpackages. No server process uses this code. Read {@link io.nyala.server.setup.ProcessKind}
 * first.
 */
@NullMarked
package io.nyala.server.setup;

import org.jspecify.annotations.NullMarked;
