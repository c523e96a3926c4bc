package io.nyala.storage.hdfs;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.hadoop.security.UserGroupInformation;
import org.apache.hadoop.security.authorize.AuthorizationException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UserFileSystemTest {
  @ParameterizedTest
  @CsvSource({
    "User:ann not allowed to do 'DECRYPT_EEK' on 'k', cannot use the key",
    "User [ann] is not authorized to perform [DECRYPT_EEK] on key, cannot use the key",
    "User: nyala is not allowed to impersonate ann, cannot be impersonated"
  })
  void aMissingKeyAclIsNotARefusedImpersonation(String refusal, String expected) {
    FileSystem refusing =
        new RawLocalFileSystem() {
          @Override
          public FSDataInputStream open(Path path, int bufferSize) throws IOException {
            throw new AuthorizationException(refusal);
          }
        };
    FileSystem files = new UserFileSystem(refusing, UserGroupInformation.createRemoteUser("ann"));
    assertThatThrownBy(() -> files.open(new Path("/f"), 1)).hasMessageContaining(expected);
  }
}
