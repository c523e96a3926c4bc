package io.nyala.semantics.compile;

import java.util.List;

/**
 * The source of a generated program.
 *
 * @param text the class body. It does not contain the literals, so expressions that differ only in
 *     their literals have the same class body.
 * @param columns indexes of the input columns, in the order in which the program binds them
 * @param constants the literals, passed to the constructor
 */
record GeneratedSource(String text, List<Integer> columns, List<Object> constants) {}
