/**
 * The page "Connect" of the web interface: the download of the JDBC driver, and the settings with
 * which client tools reach this cluster. Addresses come from the coordinator's configuration, never
 * from a request. Opening ports belongs to the launcher. Read {@link
 * io.nyala.server.web.connect.ConnectRoutes} first.
 */
@NullMarked
package io.nyala.server.web.connect;

import org.jspecify.annotations.NullMarked;
