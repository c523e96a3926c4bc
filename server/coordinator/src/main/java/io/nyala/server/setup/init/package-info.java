/**
 * Implements {@code nyala init}, which writes the configuration directories and keys for an
 * existing cluster and prints the remaining tasks of its administrators. The command reads only
 * local files and contacts no server. Read {@link io.nyala.server.setup.init.InitMain} first.
 */
@NullMarked
package io.nyala.server.setup.init;

import org.jspecify.annotations.NullMarked;
