/**
 * Implements scheduled queries: the SQL statements that manage them, their runs, and the system
 * tables that list queries and runs. The metastore decides when a query is due and which
 * coordinator runs it. The metastore can list neither queries nor runs, and it accepts any user
 * name from any caller. The coordinators therefore keep their own record of definitions and runs in
 * ZooKeeper, and run a query only if the metastore's copy matches that record. Read {@link
 * io.nyala.server.schedule.Schedules} first, then {@link io.nyala.server.schedule.ScheduleRunner}.
 */
@NullMarked
package io.nyala.server.schedule;

import org.jspecify.annotations.NullMarked;
