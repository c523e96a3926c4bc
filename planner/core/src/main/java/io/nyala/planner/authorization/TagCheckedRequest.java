package io.nyala.planner.authorization;

import io.nyala.spi.security.AccessRequest;
import java.util.Set;

/**
 * A required privilege on a column of a view. Tag-based policies on the table columns from which
 * the view column is derived can deny the privilege.
 *
 * @param tags the tags of the columns from which the values come
 */
record TagCheckedRequest(AccessRequest request, Set<String> tags) {
  TagCheckedRequest {
    tags = Set.copyOf(tags);
  }
}
