/** The encrypted records and the files that all coordinators share. */
@NullMarked
package io.nyala.server.store;

import org.jspecify.annotations.NullMarked;
