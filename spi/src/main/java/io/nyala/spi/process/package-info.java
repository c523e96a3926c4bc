/**
 * Code that every Nyala process uses: daemon threads, and the signals to the launcher that started
 * the process. {@code docs/design/processes.md} specifies these signals. Start-up and shutdown
 * inside a process do not belong here. Read {@link io.nyala.spi.process.ReadyFile} first.
 */
@NullMarked
package io.nyala.spi.process;

import org.jspecify.annotations.NullMarked;
