/**
 * Logs the process in to Kerberos, maps a client's principal to a user with groups, and checks
 * impersonation. Network protocols and access policies do not belong here. Read {@link
 * io.nyala.security.kerberos.KerberosLogin} first.
 */
@NullMarked
package io.nyala.security.kerberos;

import org.jspecify.annotations.NullMarked;
