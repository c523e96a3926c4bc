/**
 * Writes and lists the masks and row filters of SQL statements as ordinary Ranger policies. Both
 * are called restrictions here. Parsing and compiling their SQL does not belong here, nor does
 * enforcing them. Read {@link io.nyala.security.restriction.RestrictionEditor} first.
 */
@NullMarked
package io.nyala.security.restriction;

import org.jspecify.annotations.NullMarked;
