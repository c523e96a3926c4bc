/**
 * Runs distributed plans on the executors and delivers their rows, progress and profile, without
 * the details that access policies hide from the user. Parsing and planning are in {@code
 * server.query}. Read {@link io.nyala.server.query.execution.QueryRunner} first.
 */
@NullMarked
package io.nyala.server.query.execution;

import org.jspecify.annotations.NullMarked;
