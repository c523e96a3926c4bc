/**
 * Defines the commands {@code nyala import}, {@code nyala export}, {@code nyala hdfs} and {@code
 * nyala replay save}, with their options and their login. Read {@link
 * io.nyala.transfer.command.TransferMain} first.
 */
@NullMarked
package io.nyala.transfer.command;

import org.jspecify.annotations.NullMarked;
