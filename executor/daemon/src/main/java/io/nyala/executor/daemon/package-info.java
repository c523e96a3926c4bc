/**
 * The executor process. It wires together the modules engine, storage, security and transport, and
 * contains no logic of its own beyond start and stop. Read {@link
 * io.nyala.executor.daemon.ExecutorMain} first.
 */
@NullMarked
package io.nyala.executor.daemon;

import org.jspecify.annotations.NullMarked;
