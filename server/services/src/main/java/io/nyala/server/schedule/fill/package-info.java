/**
 * FILL PARTITIONS, which runs an INSERT once for each hour, day or month. The target table has a
 * write mark, a small named value, that lists the periods that are done. Each INSERT commits the
 * new list together with its rows, so a period is neither repeated nor skipped after a crash or a
 * concurrent run. Read {@link io.nyala.server.schedule.fill.FillStatement} first.
 */
@NullMarked
package io.nyala.server.schedule.fill;

import org.jspecify.annotations.NullMarked;
