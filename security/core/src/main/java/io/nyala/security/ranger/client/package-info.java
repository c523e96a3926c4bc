/**
 * Connects a coordinator to the server that stores policies, which is either Nyala's policy admin
 * or a Ranger Admin. This package downloads policies, keeps a copy on the local disk, sends other
 * REST requests such as those for GRANT, and requires TLS for policies that cross the network. The
 * package {@code io.nyala.security.ranger} decides which downloaded policies are in force. Read
 * {@link io.nyala.security.ranger.client.PolicySource} first.
 */
@NullMarked
package io.nyala.security.ranger.client;

import org.jspecify.annotations.NullMarked;
