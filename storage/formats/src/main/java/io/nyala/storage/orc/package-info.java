/**
 * Reads and writes ORC files. This package reads the bytes of stripes, and {@link
 * io.nyala.storage.orc.stream} decodes them. The ORC library (orc-core) reads footers, evaluates
 * pushed-down filters (search arguments), converts columns whose type has changed, and writes
 * files. Read {@link io.nyala.storage.orc.OrcReaders} first, then {@link
 * io.nyala.storage.orc.BuiltInOrcReader}.
 */
@NullMarked
package io.nyala.storage.orc;

import org.jspecify.annotations.NullMarked;
