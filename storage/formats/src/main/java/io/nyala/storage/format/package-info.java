/**
 * The interfaces that readers and writers of all file formats implement, and the types that they
 * share. Code for a single format does not belong here. Read {@link
 * io.nyala.storage.format.FileReader} first.
 */
@NullMarked
package io.nyala.storage.format;

import org.jspecify.annotations.NullMarked;
