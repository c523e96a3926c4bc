/**
 * What only remote tables have in the server: their creation, the checks of ALTER TABLE, and the
 * statements about connectors. A connector stores the URL and credentials of an external database.
 * Only the launcher depends on this package. Read {@link io.nyala.server.remote.RemoteStatements}
 * first.
 */
@NullMarked
package io.nyala.server.remote;

import org.jspecify.annotations.NullMarked;
