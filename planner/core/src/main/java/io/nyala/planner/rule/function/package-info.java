/**
 * Moves calls of user-defined functions out of expressions into nodes of their own. The calls need
 * these nodes because user-defined functions run in separate worker processes, which receive whole
 * batches of rows. Read {@link io.nyala.planner.rule.function.UserFunctionExtraction} first.
 *
 * <p>{@link io.nyala.planner.rule.function.NondeterministicCallExtraction} moves calls such as
 * {@code rand()} into columns if they would otherwise be evaluated several times per row. Other
 * calls of built-in functions stay in their expressions.
 */
@NullMarked
package io.nyala.planner.rule.function;

import org.jspecify.annotations.NullMarked;
