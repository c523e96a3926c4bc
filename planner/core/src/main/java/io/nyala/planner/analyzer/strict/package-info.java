/**
 * Hive's strict mode, which refuses queries that are likely mistakes. Read {@link
 * io.nyala.planner.analyzer.strict.StrictMode} first. The limits of pools do not belong here.
 */
@NullMarked
package io.nyala.planner.analyzer.strict;

import org.jspecify.annotations.NullMarked;
