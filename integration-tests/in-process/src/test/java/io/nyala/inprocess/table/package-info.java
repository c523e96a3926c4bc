/**
 * Tests of plain tables through SQL: properties, settings, partitions and concurrent changes of
 * files. They run on a {@code LocalServer}.
 */
@org.jspecify.annotations.NullMarked
package io.nyala.inprocess.table;
