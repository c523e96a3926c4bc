/**
 * Window functions. {@link io.nyala.engine.operator.window.WindowOperator} sorts its input; read it
 * first. Each function then computes the results for a range of the sorted rows at a time.
 */
@NullMarked
package io.nyala.engine.operator.window;

import org.jspecify.annotations.NullMarked;
