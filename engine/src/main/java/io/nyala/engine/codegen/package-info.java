/**
 * Connects operators to the expression compiler and the expression interpreter of the semantics
 * module. The configuration decides which of the two computes an expression. Read {@link
 * io.nyala.engine.codegen.ExpressionProcessorFactory} first.
 */
@NullMarked
package io.nyala.engine.codegen;

import org.jspecify.annotations.NullMarked;
