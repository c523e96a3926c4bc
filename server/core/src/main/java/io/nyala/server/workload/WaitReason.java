package io.nyala.server.workload;

/** The reasons why a statement waits in a queue. */
public enum WaitReason {
  /** The coordinator already works on {@code nyala.operation.running.limit} statements. */
  STATEMENT_THREAD("the coordinator works on its maximum number of statements"),
  /** The statement's resource pool has reached its limit on running queries. */
  POOL_RUNNING_QUERIES("its pool runs the maximum number of queries"),
  /** The memory of the statement's resource pool is reserved for earlier queries. */
  POOL_MEMORY("the memory of its pool is reserved for earlier queries"),
  /** The statement's resource pool has made more calls to the NameNode than its budget allows. */
  NAMENODE_BUDGET("its pool has used up its budget of NameNode calls"),
  /** The coordinator already runs {@code nyala.engine.queries.concurrent} queries. */
  COORDINATOR_SLOT("the coordinator runs its maximum number of queries");

  private final String explanation;

  WaitReason(String explanation) {
    this.explanation = explanation;
  }

  /** Returns a clause that completes the sentence "The query waits, because". */
  public String explanation() {
    return explanation;
  }
}
