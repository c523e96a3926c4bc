/** Tests Flight SQL with Arrow's clients, with a real planner and engine behind it. */
@NullMarked
package io.nyala.inprocess.flight;

import org.jspecify.annotations.NullMarked;
