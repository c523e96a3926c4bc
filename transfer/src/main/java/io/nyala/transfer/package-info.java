/**
 * The client program behind {@code nyala import} and {@code nyala export}. It reads and writes
 * files on the user's machine, and reaches the server only through the JDBC driver, so the server's
 * policies apply to everything it does. The program also prints the reports of {@code nyala hdfs
 * health} and {@code nyala hdfs plan}.
 *
 * <p>This package holds what all parts share: the file formats, the error type, and the console
 * that prints notes and asks the user questions. Read {@code command.ImportCommand} and {@code
 * command.ExportCommand} first.
 */
@NullMarked
package io.nyala.transfer;

import org.jspecify.annotations.NullMarked;
