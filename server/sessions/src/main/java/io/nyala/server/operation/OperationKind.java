package io.nyala.server.operation;

/**
 * The kind of request that created an operation. The Thrift handle of an operation contains the
 * kind.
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
