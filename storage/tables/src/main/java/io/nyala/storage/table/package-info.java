/**
 * Holds the contract that each kind of table implements, and the registry of the kinds. The
 * implementations are in the packages of their kinds. Read {@link
 * io.nyala.storage.table.TableFormat} first.
 */
@NullMarked
package io.nyala.storage.table;

import org.jspecify.annotations.NullMarked;
