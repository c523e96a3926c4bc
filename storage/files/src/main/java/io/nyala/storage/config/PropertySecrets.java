package io.nyala.storage.config;

import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.hadoop.conf.ConfigRedactor;
import org.apache.hadoop.conf.Configuration;

/**
 * Recognizes passwords and keys among the properties of tables, partitions, databases and
 * connectors. Thread-safe.
 */
public final class PropertySecrets {
  /** The text that is shown in place of a secret. */
  public static final String HIDDEN_VALUE = "********";

  /** Only the end of a longer name is examined, because a site's patterns can be slow. */
  private static final int MAX_NAME_LENGTH = 256;

  private static final Pattern SECRET_NAME =
      Pattern.compile(
          "(password|passwd|pwd|passphrase|secret|token|credentials?|authorization|jaas\\.config"
              + "|user\\.info|[._-]pass|(keystore|secret|access|api|private)[._-]?key)$"
              + "|account[._-]?key|azure\\.sas\\.");

  /** Matches URLs and connection strings that contain a password. */
  private static final Pattern SECRET_VALUE =
      Pattern.compile(
          "(?i)(password|passwd|pwd|secret|token|(account|secret|api)[._-]?key|[?&]sig)\\s{0,8}="
              + "|://[^/@:\\s]{0,256}:[^/@\\s]{1,256}@|^\\s*+jdbc:(?!oracle:\\w+:@)[^@]*+@");

  private static final PropertySecrets OF_SITE = new PropertySecrets(new Configuration());

  private final ConfigRedactor hadoopRedactor;

  /**
   * Adds the names that match {@code hadoop.security.sensitive-config-keys} to Nyala's own list.
   */
  public PropertySecrets(Configuration hadoop) {
    this.hadoopRedactor = new ConfigRedactor(hadoop);
  }

  /** Returns the instance for the {@code core-site.xml} of this process. */
  public static PropertySecrets ofSite() {
    return OF_SITE;
  }

  /** Returns whether the name of a property says that its value is a secret. */
  public boolean isSecretName(String name) {
    String end = name.substring(Math.max(0, name.length() - MAX_NAME_LENGTH)).strip();
    String lowerCase = end.toLowerCase(Locale.ROOT);
    // The tags of a column such as "password" are not secret.
    return !lowerCase.startsWith("nyala.tags.")
        && (SECRET_NAME.matcher(lowerCase).find()
            || !hadoopRedactor.redact(end, "").isEmpty()
            || !hadoopRedactor.redact(lowerCase, "").isEmpty());
  }

  /** Returns whether a property may hold a password or another secret. */
  public boolean isSecret(String name, String value) {
    // A pattern for log lines often contains words such as "token=".
    return !value.isEmpty()
        && (isSecretName(name)
            || (!name.equals("input.regex") && SECRET_VALUE.matcher(value).find()));
  }

  /** Returns a sorted copy in which each secret is replaced by {@link #HIDDEN_VALUE}. */
  public Map<String, String> hideIn(Map<String, String> properties) {
    Map<String, String> shown = new TreeMap<>(properties);
    shown.replaceAll(
        (name, value) -> value != null && isSecret(name, value) ? HIDDEN_VALUE : value);
    return shown;
  }
}
