/**
 * Manages operations. An operation represents a statement or a metadata call, from its start until
 * the client closes it. States, results, operation logs, cancellation and timeouts belong here. The
 * compilation of statements ({@code server.query}) and the wire protocol ({@code server.thrift}) do
 * not. Read {@link io.nyala.server.operation.Operation} first.
 */
@NullMarked
package io.nyala.server.operation;

import org.jspecify.annotations.NullMarked;
