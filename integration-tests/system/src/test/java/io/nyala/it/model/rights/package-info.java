/**
 * The site model of rights: three tenants share, restrict and withdraw marked cells, and their
 * users read over Thrift, Flight SQL and HTTP. The model uses no code of the server. Whether
 * changes keep all rows belongs to the parent package.
 *
 * <p>Read {@code RightsOracle} first: it holds the promises. {@code RightsAction} lists what a step
 * can do, and {@code RightsProbes} compares the site with the oracle.
 */
package io.nyala.it.model.rights;
