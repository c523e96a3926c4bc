/**
 * Holds the contract through which statements write rows to any kind of table. The implementations
 * are in the packages of their kinds. Read {@link io.nyala.storage.write.WriteProtocol} first.
 */
@NullMarked
package io.nyala.storage.write;

import org.jspecify.annotations.NullMarked;
