/**
 * HiveServer2's Thrift protocol over HTTP, with one message in the body of each POST. This package
 * authenticates requests, enforces limits, and finds the addresses of clients behind proxies. The
 * package {@code server.thrift} interprets the messages. Read {@link
 * io.nyala.server.thrift.http.ThriftHttpServer} first.
 */
@NullMarked
package io.nyala.server.thrift.http;

import org.jspecify.annotations.NullMarked;
