/**
 * Handles the legacy calendar and time zone rules with which old versions of Hive and Spark wrote
 * dates and timestamps. Also reads the file metadata that indicates these rules. Read {@link
 * io.nyala.storage.calendar.LegacyTimeConverter} first.
 */
@NullMarked
package io.nyala.storage.calendar;

import org.jspecify.annotations.NullMarked;
