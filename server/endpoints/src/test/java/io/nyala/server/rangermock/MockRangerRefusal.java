package io.nyala.server.rangermock;

/** An answer of the mock with a status other than 200. */
final class MockRangerRefusal extends RuntimeException {
  private static final long serialVersionUID = 1;
  final int status;

  MockRangerRefusal(int status, String body) {
    super(body);
    this.status = status;
  }

  /** Throws Ranger's JSON error unless the condition holds. */
  static void check(boolean condition, int status, String message) {
    if (!condition) {
      throw new MockRangerRefusal(
          status,
          MockRangerJson.JSON
              .createObjectNode()
              .put("statusCode", 1)
              .put("msgDesc", message)
              .toString());
    }
  }
}
