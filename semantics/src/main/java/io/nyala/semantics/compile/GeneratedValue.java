package io.nyala.semantics.compile;

/**
 * The Java source snippets with which generated code reads the result of an expression node.
 *
 * @param isNull source of a boolean expression that has no side effects and is true for NULL; the
 *     string "false" if the result is never NULL
 * @param value source of a local variable, a field or a simple expression; its value is arbitrary
 *     if the result is NULL
 */
record GeneratedValue(String isNull, String value) {
  boolean mayBeNull() {
    return !isNull.equals("false");
  }
}
