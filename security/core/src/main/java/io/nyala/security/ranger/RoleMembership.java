package io.nyala.security.ranger;

/**
 * Records that a user, a group or another role is a member of a role.
 *
 * @param adminOption whether the member may grant the role
 */
public record RoleMembership(String role, Grantee member, boolean adminOption, String grantor) {}
