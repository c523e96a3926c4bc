/**
 * Answers the calls of Flight SQL with the sessions and operations that Thrift uses too. Start with
 * {@link io.nyala.server.flight.sql.SqlProducer}. Logins and the network belong to the parent
 * package, and the conversion of values to {@code flight.arrow}. No class here decides access.
 */
@NullMarked
package io.nyala.server.flight.sql;

import org.jspecify.annotations.NullMarked;
