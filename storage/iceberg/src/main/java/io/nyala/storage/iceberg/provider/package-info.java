/** Connects the readers and writers of Iceberg tables for coordinators and executors. */
@NullMarked
package io.nyala.storage.iceberg.provider;

import org.jspecify.annotations.NullMarked;
