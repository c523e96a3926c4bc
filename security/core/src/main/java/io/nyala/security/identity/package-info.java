/**
 * Contains the rules for valid user and group names, and the records that hold a client's
 * authenticated name. Code that checks credentials belongs in {@code
 * io.nyala.security.authentication} and {@code io.nyala.security.kerberos}. Read {@link
 * io.nyala.security.identity.AuthenticatedName} first.
 */
@NullMarked
package io.nyala.security.identity;

import org.jspecify.annotations.NullMarked;
