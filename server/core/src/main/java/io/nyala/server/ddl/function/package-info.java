/**
 * Creates, drops and lists the functions and macros of users. The code that resolves and calls
 * functions is in {@code server.function}. Read {@link
 * io.nyala.server.ddl.function.FunctionStatements} first.
 */
@NullMarked
package io.nyala.server.ddl.function;

import org.jspecify.annotations.NullMarked;
