package io.nyala.server.statement;

import io.nyala.server.result.PromisedOrder;
import io.nyala.spi.catalog.TableName;
import java.util.List;
import java.util.function.Supplier;

/**
 * The properties of a query that the server needs to continue a partly fetched result after a
 * failure, possibly on another coordinator.
 *
 * @param accessDescription describes the privileges, row filters and masks under which the rows are
 *     computed. Stored result rows may be reused only if the recompiled query has an equal
 *     description.
 * @param tables supplies the tables and views that the query reads
 */
public record ResumeProperties(
    PromisedOrder order, Supplier<String> accessDescription, Supplier<List<TableName>> tables) {}
