package io.nyala.spi.security;

import io.nyala.spi.catalog.TableName;
import java.util.Optional;

/**
 * Determines which other tables the SQL expressions of row filters and masks may read. Users who
 * read the protected table need no privilege on these other tables. The expressions are therefore
 * checked against the privileges of the policy editor who wrote them. Without this check, a policy
 * editor could read any table by using it in a filter or mask. Thread-safe.
 */
public interface PolicyLookups {
  /** Forbids row filters and masks to read any other table. */
  PolicyLookups NONE =
      new PolicyLookups() {
        @Override
        public boolean isReadableByPolicies(TableName table) {
          return false;
        }

        @Override
        public Optional<UserIdentity> editor(String name) {
          return Optional.empty();
        }
      };

  /**
   * Returns whether an administrator of the server has allowed all row filters and masks to read a
   * table.
   */
  boolean isReadableByPolicies(TableName table);

  /**
   * Returns the identity of the policy editor who wrote a row filter or mask. That filter or mask
   * may read the tables that this editor may read.
   *
   * @param name name of the editor as in {@link TablePolicy#editors}; empty if it is not known
   */
  Optional<UserIdentity> editor(String name);
}
