/**
 * The server side of the page that runs SQL. It is an adapter, like the Thrift endpoint: sessions,
 * operations, pools, history and audit are those of all clients, and this package decides no access
 * to data. It adds what a browser needs: a preview of a result, CSV, names for completion, and the
 * end of work whose tab is gone. Read {@link io.nyala.server.web.sql.SqlRoutes} first.
 */
@NullMarked
package io.nyala.server.web.sql;

import org.jspecify.annotations.NullMarked;
