/**
 * Files on the coordinator's own disk that statements may name. Read {@link
 * io.nyala.storage.local.LocalDirectories} first. Access policies are not checked here.
 */
@NullMarked
package io.nyala.storage.local;

import org.jspecify.annotations.NullMarked;
