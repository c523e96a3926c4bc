package io.nyala.storage.remote;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.Locations;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.hadoop.security.ProviderUtils;
import org.apache.hadoop.security.alias.AbstractJavaKeyStoreProvider;

/**
 * Reads passwords from Hadoop credential stores, which are the files that {@code hadoop credential
 * create} writes. A store must be a JCEKS key store file. It must be in a file system that SQL
 * statements are allowed to use, such as HDFS. Files on the server's own disk are refused.
 * Thread-safe.
 */
public final class CredentialStores {
  private static final Pattern STORE_URL =
      Pattern.compile("jceks://([a-z0-9]+)(?:@([^/@]+))?(/.+)");
  private static final int MAX_STORE_BYTES = 1 << 20;

  private final HdfsAccess hdfs;
  private final Locations locations;

  public CredentialStores(HdfsAccess hdfs, Locations locations) {
    this.hdfs = hdfs;
    this.locations = locations;
  }

  /**
   * Returns the normalized location of a store's file. Access policies are checked against this
   * location.
   *
   * @param storeUrl {@code jceks://hdfs/dir/file.jceks} or {@code
   *     jceks://hdfs@cluster/dir/file.jceks}
   * @throws NyalaException DDL_FAILED for any other URL
   */
  public String storeFileLocation(String storeUrl) {
    Matcher url = STORE_URL.matcher(storeUrl);
    if (!url.matches()) {
      throw new NyalaException(
          ErrorCode.DDL_FAILED,
          "The URL of a credential store must have the form jceks://hdfs/directory/file.jceks");
    }
    return locations.normalize(
        url.group(1) + ":" + (url.group(2) == null ? "" : "//" + url.group(2)) + url.group(3));
  }

  /**
   * Reads a password. The caller must have checked the privilege READ on the store's {@link
   * #storeFileLocation}. Blocks on HDFS.
   *
   * @param owner the owner of the Kafka or JDBC table that needs the password. Under impersonation,
   *     the file is read as this user
   * @throws NyalaException REMOTE_SERVER_ERROR if the store cannot be read or lacks the alias
   */
  public String readPassword(String storeUrl, String alias, String owner) {
    String location = storeFileLocation(storeUrl);
    if (owner.isEmpty()) {
      throw unreadablePasswordError(location, alias, "the table has no owner");
    }
    try (InputStream in = hdfs.asUser(hdfs.effectiveUser(owner)).open(location)) {
      char[] storePassword = storePassword();
      KeyStore store = KeyStore.getInstance("jceks");
      store.load(new ByteArrayInputStream(in.readNBytes(MAX_STORE_BYTES)), storePassword);
      Key key = store.getKey(alias, storePassword);
      if (key == null) {
        throw unreadablePasswordError(location, alias, "the store has no such alias");
      }
      return new String(key.getEncoded(), StandardCharsets.UTF_8);
    } catch (IOException | GeneralSecurityException e) {
      throw unreadablePasswordError(location, alias, HdfsAccess.firstLineOfMessage(e));
    }
  }

  /**
   * Returns the password that protects the store itself. Like Hadoop, tries an environment
   * variable, then a password file, then the default.
   */
  private char[] storePassword() throws IOException {
    char[] configured =
        ProviderUtils.locatePassword(
            AbstractJavaKeyStoreProvider.CREDENTIAL_PASSWORD_ENV_VAR,
            hdfs.configuration().get(AbstractJavaKeyStoreProvider.CREDENTIAL_PASSWORD_FILE_KEY));
    return configured == null
        ? AbstractJavaKeyStoreProvider.CREDENTIAL_PASSWORD_DEFAULT.toCharArray()
        : configured;
  }

  private static NyalaException unreadablePasswordError(
      String location, String alias, String reason) {
    return new NyalaException(
        ErrorCode.REMOTE_SERVER_ERROR,
        "Cannot read the password '"
            + alias
            + "' from the credential store "
            + location
            + ": "
            + reason
            + ". Check the store with 'hadoop credential list'");
  }
}
