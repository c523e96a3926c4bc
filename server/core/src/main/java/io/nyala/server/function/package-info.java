/**
 * Looks up user-defined functions for sessions and statements: permanent functions, temporary
 * functions, and the functions that Nyala takes from Hive's library. The statements that create and
 * drop functions are in {@code server.ddl}. The processes that run functions are in {@code
 * engine.function}. Read {@link io.nyala.server.function.UserFunctions} first.
 */
@NullMarked
package io.nyala.server.function;

import org.jspecify.annotations.NullMarked;
