package io.nyala.server.statement;

import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.SecurableObject;

/**
 * A privilege that a statement requires.
 *
 * @param objectType type of the objects on which the privilege is required
 */
public record RequiredPrivilege(AccessAction action, Class<? extends SecurableObject> objectType) {}
