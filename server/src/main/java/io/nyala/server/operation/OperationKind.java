package io.nyala.server.operation;

/**
 * The kind of request that created an operation. Operation handles in the Thrift protocol contain
 * it.
 */
public enum OperationKind {
  STATEMENT,
  TYPE_INFO,
  CATALOGS,
  SCHEMAS,
  TABLES,
  TABLE_TYPES,
  COLUMNS,
  FUNCTIONS,
  PRIMARY_KEYS,
  CROSS_REFERENCE
}
