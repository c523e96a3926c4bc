package io.nyala.planner.authorization;

import io.nyala.planner.logical.ColumnLineage.SourceColumn;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.AccessControl;
import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.SecurableObject.ColumnObject;
import io.nyala.spi.security.TagPolicies;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * A required privilege on a view or its column, which inherits the tags, such as PII, of its
 * origins. A policy on one of these tags can deny the privilege. Tags that are imported later count
 * too.
 *
 * @param knownTags the tags of the origins under {@code policyVersion}
 * @param replacedBy the users who may have set the view's property that replaces the inherited
 *     tags; empty without such a property. It has no effect while the tags deny one of these users.
 */
record TagCheckedRequest(
    AccessRequest request,
    Set<SourceColumn> origins,
    Set<String> knownTags,
    long policyVersion,
    List<String> replacedBy) {
  static Set<String> importedTags(TagPolicies policies, Set<SourceColumn> origins) {
    Set<String> tags = new TreeSet<>();
    for (SourceColumn origin : origins) {
      tags.addAll(
          policies.tagsInPolicyStore(
              new ColumnObject(
                  origin.table().database(), origin.table().table(), origin.column())));
    }
    return tags;
  }

  Set<String> tags(AccessControl control) {
    TagPolicies policies = control.tagPolicies();
    Set<String> tags = new TreeSet<>(knownTags);
    if (control.policyVersion() != policyVersion) {
      tags.addAll(importedTags(policies, origins));
    }
    boolean isReplaced =
        !tags.isEmpty()
            && !replacedBy.isEmpty()
            && replacedBy.stream()
                .flatMap(user -> control.policySubqueryRules().editorIdentity(user).stream())
                .noneMatch(user -> policies.denies(new AccessContext(user, "", ""), request, tags));
    return isReplaced ? Set.of() : tags;
  }

  void require(AccessControl control, AccessContext reader) {
    control.tagPolicies().require(reader, request, tags(control));
  }
}
