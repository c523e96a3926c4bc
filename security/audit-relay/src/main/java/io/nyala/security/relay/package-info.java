/** Sends the audit to Ranger. */
@NullMarked
package io.nyala.security.relay;

import org.jspecify.annotations.NullMarked;
