package io.nyala.planner.authorization;

import io.nyala.spi.security.AccessRequest;
import java.util.Set;

/**
 * A required privilege on a column of a view, together with the column's tags. The view column
 * inherits the tags, such as PII, of the table columns from which it is computed. A policy on one
 * of these tags can deny the privilege.
 *
 * @param tags the inherited tags
 */
record TagCheckedRequest(AccessRequest request, Set<String> tags) {
  TagCheckedRequest {
    tags = Set.copyOf(tags);
  }
}
