package io.nyala.sandbox.control;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.UUID;

/**
 * Provides the address, the login and the configuration of the H2 database server in the sandbox,
 * Nyala's local test cluster.
 */
public record SampleDatabase(SandboxLayout layout, SandboxPorts ports) {
  /** The name of the database and of its user. */
  public static final String NAME = "shop";

  public String jdbcUrl() {
    return "jdbc:h2:tcp://" + ports.address(SandboxOptions.DATABASE) + "/" + NAME;
  }

  /** Returns the password of the user {@link #NAME}. */
  public String password() throws IOException {
    return Files.readString(passwordFile());
  }

  private Path passwordFile() {
    return layout.root().resolve("keys").resolve("database.password");
  }

  void writeConfiguration() throws IOException {
    if (Files.notExists(passwordFile())) {
      SandboxLayout.writeOwnerOnlyFile(passwordFile(), UUID.randomUUID().toString());
    }
    Properties settings = new Properties();
    settings.put("port", Integer.toString(ports.get(SandboxOptions.DATABASE)));
    settings.put("directory", layout.workDirectory(SandboxOptions.DATABASE).toString());
    settings.put("password.file", passwordFile().toString());
    Path directory =
        Files.createDirectories(layout.configurationDirectory(SandboxOptions.DATABASE));
    BrokerConfiguration.store(settings, directory.resolve("database.properties"));
  }
}
