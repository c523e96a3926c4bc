/**
 * The coordinator's read-only HTTP interface, which shows running queries with their progress and
 * resource usage. A client authenticates by SPNEGO, or by the cookie that it received after a
 * SPNEGO login. Users see their own queries; administrators see all queries. The web interface,
 * which shares the port, is in {@code io.nyala.server.web}. This package also holds what every HTTP
 * port of the coordinator shares: TLS, limits and the authentication of requests. Read {@link
 * io.nyala.server.http.StatusServer} first.
 */
@NullMarked
package io.nyala.server.http;

import org.jspecify.annotations.NullMarked;
