/**
 * Starts and stops the coordinator process. This package reads the configuration, creates and
 * connects the components, publishes the ports, and closes the components at shutdown. The
 * documentation of configuration keys is generated here, too. No other package of the server deals
 * with the start or end of the process. Read {@link io.nyala.server.launcher.Coordinator} first.
 */
@NullMarked
package io.nyala.server.launcher;

import org.jspecify.annotations.NullMarked;
