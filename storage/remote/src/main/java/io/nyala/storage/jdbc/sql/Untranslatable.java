package io.nyala.storage.jdbc.sql;

/**
 * Signals that an expression or operator cannot be pushed down, because the remote database might
 * give a result that differs from Hive's.
 */
final class Untranslatable extends Exception {
  private static final long serialVersionUID = 1L;

  Untranslatable() {
    super(null, null, false, false);
  }

  static void requireTranslatable(boolean isTranslatable) throws Untranslatable {
    if (!isTranslatable) {
      throw new Untranslatable();
    }
  }
}
