/**
 * Runs the steps that all writes of rows share, whatever the statement and the kind of table. The
 * statements supply the rows, and the formats implement {@link io.nyala.storage.write.TableWrite}.
 * Read {@link io.nyala.server.write.WriteRunner} first.
 */
@NullMarked
package io.nyala.server.write;

import org.jspecify.annotations.NullMarked;
