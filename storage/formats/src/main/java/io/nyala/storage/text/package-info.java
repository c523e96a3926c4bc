/**
 * Reads and writes text files: delimited lines (LazySimpleSerDe, MultiDelimitSerDe), quoted lines
 * (OpenCSVSerde) and lines of JSON (JsonSerDe), in plain or compressed files and in sequence files.
 * RegexSerDe tables can be read but not written.
 *
 * <p>A reader first finds the lines of a split, then the fields of each line, and then parses each
 * column in one loop. Read {@link io.nyala.storage.text.TextReader} first.
 *
 * <p>The package has more than 30 classes because the readers and writers of files share
 * package-private parsers with the readers and writers of Kafka messages.
 */
@NullMarked
package io.nyala.storage.text;

import org.jspecify.annotations.NullMarked;
