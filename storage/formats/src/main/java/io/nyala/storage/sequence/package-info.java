/**
 * Reads and writes Hadoop's sequence files, and contains the code that RC files share with them:
 * the header, the sync markers and the codecs. The packages {@code text} and {@code rcfile} parse
 * the rows. The layout is described in the documentation of {@code
 * org.apache.hadoop.io.SequenceFile}. Read {@link io.nyala.storage.sequence.SyncMarkerInput} first.
 */
@NullMarked
package io.nyala.storage.sequence;

import org.jspecify.annotations.NullMarked;
