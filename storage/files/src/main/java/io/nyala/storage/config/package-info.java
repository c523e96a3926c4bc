/**
 * The configuration keys of the storage layer with their defaults. Read {@link
 * io.nyala.storage.config.StorageConfig} first.
 */
@NullMarked
package io.nyala.storage.config;

import org.jspecify.annotations.NullMarked;
