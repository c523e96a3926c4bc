package io.nyala.server.cost;

import io.nyala.spi.cost.Cost;

/**
 * The amounts in one row of the cost ledger, which records resource usage by day, resource pool and
 * user.
 *
 * @param statements the number of statements that have ended, successfully or not
 * @param storedBytes the largest size of a tenant's files on one day, or a sum of such sizes
 */
public record LedgerAmount(long statements, Cost cost, long storedBytes) {
  public LedgerAmount(long statements, Cost cost) {
    this(statements, cost, 0);
  }

  public LedgerAmount plus(LedgerAmount other) {
    return new LedgerAmount(
        statements + other.statements, cost.plus(other.cost), storedBytes + other.storedBytes);
  }
}
