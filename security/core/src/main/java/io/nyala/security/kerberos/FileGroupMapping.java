package io.nyala.security.kerberos;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configured;
import org.apache.hadoop.security.GroupMappingServiceProvider;

/**
 * A value for {@code hadoop.security.group.mapping} that reads lines {@code user=group1,group2}
 * from a file. Unlike Hadoop's static mapping, it follows changes without a restart. The sandbox
 * uses it for added users. Hadoop caches the results. Thread-safe.
 */
public final class FileGroupMapping extends Configured implements GroupMappingServiceProvider {
  /** The key of {@code core-site.xml} that names the file. A missing file has no users. */
  private static final String FILE_KEY = "hadoop.security.group.mapping.file";

  @Override
  public Set<String> getGroupsSet(String user) throws IOException {
    Properties groups = new Properties();
    try (Reader reader = Files.newBufferedReader(Path.of(getConf().get(FILE_KEY, "")))) {
      groups.load(reader);
    } catch (NoSuchFileException e) {
      return Set.of();
    }
    return Stream.of(groups.getProperty(user, "").split(",", -1))
        .map(String::strip)
        .filter(group -> !group.isEmpty())
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  @Override
  public List<String> getGroups(String user) throws IOException {
    return List.copyOf(getGroupsSet(user));
  }

  /** Does nothing, because this class has no cache. */
  @Override
  public void cacheGroupsRefresh() {}

  /** Does nothing, because this class has no cache. */
  @Override
  public void cacheGroupsAdd(List<String> groups) {}
}
