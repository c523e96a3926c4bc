package io.nyala.semantics.value;

/**
 * An output parameter that the implementation of an SQL function sets if its result is NULL. The
 * caller clears it before each call.
 */
public final class NullFlag {
  public boolean isNull;
}
