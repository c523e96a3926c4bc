/**
 * Replay bundles. A bundle is a JSON document with everything needed to examine one query and to
 * plan it again without a cluster. It holds no data from tables. This package creates bundles on
 * the coordinator, and provides the commands that read them. {@link
 * io.nyala.server.replay.PlannerWarmUp} replays built-in queries when a coordinator starts. Read
 * {@link io.nyala.server.replay.ReplayBundle} first.
 */
@NullMarked
package io.nyala.server.replay;

import org.jspecify.annotations.NullMarked;
