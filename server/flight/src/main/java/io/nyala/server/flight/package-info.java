/**
 * The port for Arrow Flight: the gRPC server, TLS, limits and logins. What a call means belongs in
 * {@code flight.sql}, which this package does not know. Read {@link
 * io.nyala.server.flight.FlightPort} first, then {@link io.nyala.server.flight.CallGate}.
 */
@NullMarked
package io.nyala.server.flight;

import org.jspecify.annotations.NullMarked;
