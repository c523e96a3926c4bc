/**
 * Impala's query options, and the settings into which they translate. Read {@link
 * io.nyala.server.option.ImpalaOptions} first. The values of a session are in {@code
 * server.statement}.
 */
@NullMarked
package io.nyala.server.option;

import org.jspecify.annotations.NullMarked;
