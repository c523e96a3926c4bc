/**
 * Detects strings that would change if they were written to a delimited text table and read back,
 * because they contain a line break or a delimiter. A writer that must not corrupt data uses this
 * check to reject such strings.
 */
@NullMarked
package io.nyala.storage.text.check;

import org.jspecify.annotations.NullMarked;
