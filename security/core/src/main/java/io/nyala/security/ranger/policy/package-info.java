/**
 * Ranger's policies as data, for coordinators and the policy admin: their JSON form, the set that
 * one download contains, macros in row filters and masks, tags, and the rewriting of policies for
 * which Ranger's engine would grant too much ({@code PolicyHardening}). Decisions about access
 * belong in {@code io.nyala.security.ranger}. Read {@link
 * io.nyala.security.ranger.policy.PolicySet} first.
 */
@NullMarked
package io.nyala.security.ranger.policy;

import org.jspecify.annotations.NullMarked;
