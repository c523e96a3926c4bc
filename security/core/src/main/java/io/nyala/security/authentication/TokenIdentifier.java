package io.nyala.security.authentication;

import io.nyala.security.identity.DelegationTokenUsers;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import org.apache.hadoop.io.Text;
import org.apache.hadoop.security.token.delegation.AbstractDelegationTokenIdentifier;

/**
 * The identifier of a delegation token in Hadoop's format. The identifier names the owner, the
 * renewer and the user who obtained the token. The identifier also contains the time of issue and
 * the time after which the token cannot be renewed.
 */
final class TokenIdentifier extends AbstractDelegationTokenIdentifier {
  /** The token kind by which Hive's JDBC drivers recognize a delegation token. */
  static final Text KIND = new Text("HIVE_DELEGATION_TOKEN");

  /** Creates an empty identifier for {@link #read} to fill. */
  private TokenIdentifier() {}

  TokenIdentifier(String owner, String renewer, String realUser) {
    super(new Text(owner), new Text(renewer), new Text(realUser));
  }

  static TokenIdentifier read(byte[] bytes) throws IOException {
    TokenIdentifier identifier = new TokenIdentifier();
    identifier.readFields(new DataInputStream(new ByteArrayInputStream(bytes)));
    return identifier;
  }

  String owner() {
    return getOwner().toString();
  }

  /**
   * Returns the owner and the real user, who obtained the token. The two differ only if the real
   * user impersonated the owner.
   */
  DelegationTokenUsers ownerAndRealUser() {
    return new DelegationTokenUsers(owner(), getRealUser().toString());
  }

  String renewer() {
    return getRenewer().toString();
  }

  @Override
  public Text getKind() {
    return KIND;
  }
}
