package io.nyala.server.launcher;

import io.nyala.security.authentication.DelegationTokens;
import io.nyala.spi.error.NyalaException;
import io.nyala.transport.sasl.DigestAcceptor;
import java.util.Base64;
import javax.security.sasl.SaslException;

/**
 * Lets clients log in with a delegation token over SASL DIGEST-MD5, in the same way as Hadoop's
 * clients. The login name is the token's identifier, and the password is the token's secret. Both
 * are encoded in Base64.
 */
record DelegationTokenLookup(DelegationTokens tokens) implements DigestAcceptor.TokenLookup {
  /** Finds one property of the token that has the given identifier. */
  private interface Lookup<T> {
    T find(byte[] identifier);
  }

  private static <T> T lookUp(String loginName, Lookup<T> lookup) throws SaslException {
    try {
      return lookup.find(Base64.getDecoder().decode(loginName));
    } catch (NyalaException | IllegalArgumentException e) {
      throw new SaslException("the delegation token is unknown or has expired", e);
    }
  }

  /** Returns the password for a login name: the secret of that token, in Base64. */
  @Override
  public char[] secret(String loginName) throws SaslException {
    return lookUp(
        loginName,
        identifier ->
            Base64.getEncoder().encodeToString(tokens.secretOf(identifier)).toCharArray());
  }

  /** Returns the owner of a token. The login name identifies the token. */
  @Override
  public String owner(String loginName) throws SaslException {
    return lookUp(loginName, tokens::ownerOf);
  }
}
