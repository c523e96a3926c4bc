package io.nyala.security.kerberos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileGroupMappingTest {
  @Test
  void groupsFollowTheFile(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("users.properties");
    Configuration hadoop = new Configuration(false);
    hadoop.set("hadoop.security.group.mapping", FileGroupMapping.class.getName());
    hadoop.set("hadoop.security.group.mapping.file", file.toString());
    GroupProvider groups = new HadoopGroupProvider(hadoop);
    assertThat(groups.groupsOf("nobody")).isEmpty();
    Files.writeString(file, "sam=sales,users\n");
    assertThat(groups.groupsOf("sam")).containsExactlyInAnyOrder("sales", "users");
    assertThat(groups.groupsOf("hana")).isEmpty();
  }
}
