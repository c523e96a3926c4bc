/**
 * Handles the differences between relational databases: the form of URLs, the permitted driver
 * parameters, the column types and the spelling of SQL. Read {@link
 * io.nyala.storage.jdbc.dialect.DatabaseDialect} first. This package does not depend on catalog
 * tables or query plans.
 */
@NullMarked
package io.nyala.storage.jdbc.dialect;

import org.jspecify.annotations.NullMarked;
