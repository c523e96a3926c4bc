/** The port for Arrow Flight SQL. */
@NullMarked
package io.nyala.server.flight;

import org.jspecify.annotations.NullMarked;
