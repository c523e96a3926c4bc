/**
 * Answers the metadata calls of HiveServer2's Thrift protocol, such as GetSchemas, GetTables and
 * GetColumns. The results have Hive's column names and types. Name patterns, result schemas and the
 * filtering of results by the user's privileges belong here. The statements SHOW and DESCRIBE are
 * in {@code server.ddl}. Read {@link io.nyala.server.metadata.MetadataService} first.
 */
@NullMarked
package io.nyala.server.metadata;

import org.jspecify.annotations.NullMarked;
