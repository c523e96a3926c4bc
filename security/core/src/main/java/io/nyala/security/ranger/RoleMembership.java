package io.nyala.security.ranger;

import java.util.HashSet;
import java.util.Set;
import org.apache.ranger.plugin.model.RangerRole;

/**
 * Records that a user, a group or another role is a member of a role.
 *
 * @param adminOption whether the member may grant the role
 */
public record RoleMembership(String role, Grantee member, boolean adminOption, String grantor) {
  /** Returns the key in a role's options that holds the user who granted the role to a member. */
  static String grantorOption(Grantee.Kind kind, String member) {
    return "nyala.grantor." + kind + "." + member;
  }

  /** Returns the {@link #grantorOption} of each member of a role. */
  public static Set<String> grantorOptionsOf(RangerRole role) {
    Set<String> keys = new HashSet<>();
    role.getUsers().forEach(each -> keys.add(grantorOption(Grantee.Kind.USER, each.getName())));
    role.getGroups().forEach(each -> keys.add(grantorOption(Grantee.Kind.GROUP, each.getName())));
    role.getRoles().forEach(each -> keys.add(grantorOption(Grantee.Kind.ROLE, each.getName())));
    return keys;
  }
}
