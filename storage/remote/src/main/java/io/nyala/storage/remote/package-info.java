/**
 * Defines the interfaces for remote tables, such as Kafka and JDBC tables, whose rows are stored in
 * another server. Each kind of server has a {@link io.nyala.storage.remote.RemoteHandler} in a
 * package of its own; read that type first. {@link io.nyala.storage.remote.RemoteTables} hands out
 * the handlers, and enforces the list of allowed servers. Privileges are checked by the server
 * module.
 */
@NullMarked
package io.nyala.storage.remote;

import org.jspecify.annotations.NullMarked;
