package io.nyala.security.relay;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.apache.hadoop.conf.Configuration;
import org.apache.ranger.audit.destination.SolrAuditDestination;

/** Configures Ranger's Solr destination from the file that Ranger's plugin for Hive reads. */
final class SolrDestination {
  static final String FILE_NAME = "ranger-hive-audit.xml";
  private static final String PREFIX = "xasecure.audit.destination.solr";
  private static final String LOGIN_PREFIX = "xasecure.audit.jaas.Client.";

  private SolrDestination() {}

  /**
   * Opens the destination. It logs in as the given principal, since the file's own login is Hive's.
   *
   * @throws NyalaException INVALID_CONFIGURATION
   */
  static SolrAuditDestination open(Path file, String principal, Path keytab) {
    Properties properties = read(file);
    if (!isSet(properties, ".urls") && !isSet(properties, ".zookeepers")) {
      throw new NyalaException(
          ErrorCode.INVALID_CONFIGURATION,
          "%s names no Solr. Set %2$s.urls or %2$s.zookeepers.".formatted(file, PREFIX));
    }
    properties.keySet().removeIf(key -> key.toString().startsWith(LOGIN_PREFIX));
    properties.setProperty(PREFIX + ".force.use.inmemory.jaas.config", "true");
    Map.of(
            "loginModuleName", "com.sun.security.auth.module.Krb5LoginModule",
            "loginModuleControlFlag", "required",
            "option.useKeyTab", "true",
            "option.storeKey", "true",
            "option.doNotPrompt", "true",
            "option.keyTab", keytab.toString(),
            "option.principal", principal)
        .forEach((key, value) -> properties.setProperty(LOGIN_PREFIX + key, value));
    SolrAuditDestination destination = new SolrAuditDestination();
    destination.init(properties, PREFIX);
    return destination;
  }

  private static boolean isSet(Properties properties, String suffix) {
    String value = properties.getProperty(PREFIX + suffix, "").strip();
    return !value.isEmpty() && !value.equalsIgnoreCase("none");
  }

  private static Properties read(Path file) {
    if (!Files.isReadable(file)) {
      throw new NyalaException(
          ErrorCode.INVALID_CONFIGURATION,
          file + " is missing or cannot be read. Copy it from the configuration of HiveServer2.");
    }
    Properties properties = new Properties();
    try {
      Configuration xml = new Configuration(false);
      xml.addResource(file.toUri().toURL());
      xml.forEach(entry -> properties.setProperty(entry.getKey(), xml.get(entry.getKey())));
    } catch (IOException | RuntimeException e) {
      throw new NyalaException(
          ErrorCode.INVALID_CONFIGURATION, file + " cannot be read: " + e.getMessage(), e);
    }
    return properties;
  }
}
