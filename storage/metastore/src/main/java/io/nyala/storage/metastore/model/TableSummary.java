package io.nyala.storage.metastore.model;

import io.nyala.spi.catalog.TableKind;
import io.nyala.spi.catalog.TableName;

/**
 * The attributes of a table that can be listed without loading the table.
 *
 * @param owner the name of the user who owns the table; empty if the table has no owner, or if a
 *     role or a group owns it
 */
public record TableSummary(TableName name, TableKind kind, String comment, String owner) {}
