/**
 * Lets one coordinator take over the statements of another. The packages {@code read} and {@code
 * change} keep their records in the {@link io.nyala.server.store.SharedStore}.
 */
@NullMarked
package io.nyala.server.takeover;

import org.jspecify.annotations.NullMarked;
