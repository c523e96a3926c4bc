/**
 * Runs the SQL examples of the manual in the sandbox. {@link ManualExamplesTest} lists what the
 * examples take for granted, and which results they must have.
 */
@NullMarked
package io.nyala.it.manual;

import org.jspecify.annotations.NullMarked;
