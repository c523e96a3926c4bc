/**
 * The JSON routes behind three pages of the web interface: the overview, the list of queries, and
 * the tables. Each route decides what its user may see. Read {@link
 * io.nyala.server.web.route.QueryListRoutes} first.
 */
@NullMarked
package io.nyala.server.web.route;

import org.jspecify.annotations.NullMarked;
