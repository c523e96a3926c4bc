package io.nyala.server.workload.pool;

/** Builds pool definitions from JSON in which single quotes stand for double quotes. */
public final class TestPools {
  private TestPools() {}

  /** Returns the text of a document with the given lists of pools and rules. */
  public static String document(String pools, String rules) {
    return ("{'version':1,'pools':[" + pools + "],'rules':[" + rules + "]}").replace('\'', '"');
  }

  public static PoolDefinitions definitions(String pools, String rules) {
    return PoolDocumentReader.read(document(pools, rules)).definitions();
  }

  /** Returns definitions that put all users into the pool {@code team}. */
  public static PoolDefinitions teamWithLimits(String limits) {
    return definitions("{'name':'team','limits':{" + limits + "}}", "{'pool':'team'}");
  }
}
