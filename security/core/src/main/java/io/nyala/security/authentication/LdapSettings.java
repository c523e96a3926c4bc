package io.nyala.security.authentication;

import com.unboundid.ldap.sdk.Filter;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.LDAPURL;
import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.TrustStores;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;

/**
 * Reads and validates the LDAP settings that {@link LdapKeys} declares. Refuses settings that
 * cannot work or are not secure.
 */
final class LdapSettings {
  private LdapSettings() {}

  static void validate(SiteConfiguration configuration) {
    if (urls(configuration).isEmpty()) {
      throw invalidConfigurationError(
          LdapKeys.URLS,
          "is empty, but logins by password are enabled."
              + " Set it to the URL of an LDAP server, such as ldaps://host:636.");
    }
    if (configuration.get(LdapKeys.USER_BASE).isEmpty()) {
      throw invalidConfigurationError(
          LdapKeys.USER_BASE,
          "is empty, but is required to find users. Set it to the distinguished name (DN) of the"
              + " entry below which users are searched.");
    }
    if (!configuration.get(LdapKeys.REQUIRED_GROUPS).isBlank()
        && configuration.get(LdapKeys.GROUP_BASE).isEmpty()) {
      throw invalidConfigurationError(
          LdapKeys.GROUP_BASE,
          "is empty, but is required to check the groups of users. Set it to the distinguished name"
              + " (DN) of the entry below which groups are searched.");
    }
    if (configuration.get(LdapKeys.BIND_DN).isEmpty()
        != configuration.get(LdapKeys.BIND_PASSWORD_FILE).isEmpty()) {
      throw invalidConfigurationError(
          LdapKeys.BIND_DN,
          "this key and "
              + LdapKeys.BIND_PASSWORD_FILE.name()
              + " must both be set or both be empty.");
    }
    checkFilter(LdapKeys.USER_FILTER, "{user}", configuration);
    checkFilter(LdapKeys.GROUP_FILTER, "{dn}", configuration);
  }

  private static void checkFilter(
      ConfigKey<String> key, String placeholder, SiteConfiguration configuration) {
    String text = configuration.get(key);
    try {
      Filter.create(text.replace(placeholder, "x"));
    } catch (LDAPException e) {
      throw invalidConfigurationError(key, "is not a valid LDAP filter: " + e.getMessage());
    }
    if (!text.contains(placeholder)) {
      throw invalidConfigurationError(
          key, "does not contain " + placeholder + ". Add this placeholder to the filter.");
    }
  }

  static List<LDAPURL> urls(SiteConfiguration configuration) {
    List<LDAPURL> urls = new ArrayList<>();
    for (String text : configuration.get(LdapKeys.URLS).strip().split("\\s+", -1)) {
      if (text.isEmpty()) {
        continue;
      }
      try {
        LDAPURL url = new LDAPURL(text);
        if (!url.getScheme().equals("ldaps") && !Loopback.isLoopbackHost(url.getHost())) {
          throw invalidConfigurationError(
              LdapKeys.URLS, text + " would send passwords unencrypted. Use ldaps.");
        }
        urls.add(url);
      } catch (LDAPException e) {
        throw invalidConfigurationError(
            LdapKeys.URLS, text + " is not a valid LDAP URL: " + e.getMessage());
      }
    }
    return urls;
  }

  static SSLSocketFactory tlsSocketFactory(SiteConfiguration configuration) {
    String file = configuration.get(LdapKeys.TRUST_STORE);
    try {
      if (file.isEmpty()) {
        return SSLContext.getDefault().getSocketFactory();
      }
      try (InputStream in = Files.newInputStream(Path.of(file))) {
        return TrustStores.clientContext(TrustStores.readPkcs12(in)).getSocketFactory();
      }
    } catch (IOException | GeneralSecurityException e) {
      throw invalidConfigurationError(
          LdapKeys.TRUST_STORE, file + " cannot be read: " + e.getMessage());
    }
  }

  /**
   * Reads a secret from the first line of a file. The configuration key {@code key} holds the path
   * of the file. Returns an empty string if that key is not set.
   */
  static String readSecret(ConfigKey<String> key, SiteConfiguration configuration) {
    String file = configuration.get(key);
    try {
      return file.isEmpty()
          ? ""
          : Files.readAllLines(Path.of(file)).stream().findFirst().orElse("");
    } catch (IOException e) {
      throw invalidConfigurationError(key, file + " cannot be read.");
    }
  }

  private static NyalaException invalidConfigurationError(ConfigKey<?> key, String problem) {
    return new NyalaException(ErrorCode.INVALID_CONFIGURATION, key.name() + ": " + problem);
  }
}
