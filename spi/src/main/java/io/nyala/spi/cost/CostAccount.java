package io.nyala.spi.cost;

/**
 * The account under which the resource usage of statements is added up: one user in one resource
 * pool.
 *
 * @param pool the resource pool
 * @param isProtected whether the statements used tables in which policies hide data from the user.
 *     The user must not see the costs of such an account
 */
public record CostAccount(String pool, String user, boolean isProtected) {}
