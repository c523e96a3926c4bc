package io.nyala.security.kerberos;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.io.IOException;
import java.util.Set;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.security.Groups;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up a user's groups with Hadoop's group mapping ({@code hadoop.security.group.mapping} and
 * {@code hadoop.user.group.static.mapping.overrides}). Hadoop caches the results. This class sets
 * the cache duration to two seconds instead of Hadoop's five minutes, unless Hadoop's site files
 * configure a duration. A user who leaves a group thus quickly loses the group's privileges.
 */
public final class HadoopGroupProvider implements GroupProvider {
  private static final Logger log = LoggerFactory.getLogger(HadoopGroupProvider.class);

  private static final String CACHE_SECONDS_KEY = "hadoop.security.groups.cache.secs";
  private static final int CACHE_SECONDS = 2;

  private final Groups groups;
  private final boolean hidesFailures;

  public HadoopGroupProvider(Configuration configuration) {
    Configuration shortCacheConfiguration = new Configuration(configuration);
    HadoopDefaults.setUnlessConfigured(shortCacheConfiguration, CACHE_SECONDS_KEY, CACHE_SECONDS);
    this.groups = new Groups(shortCacheConfiguration);
    this.hidesFailures =
        !FileGroupMapping.class
            .getName()
            .equals(configuration.getTrimmed("hadoop.security.group.mapping"));
  }

  /**
   * Hadoop's mappings for LDAP and for the operating system log a failure, and return no groups.
   */
  @Override
  public boolean hidesFailures() {
    return hidesFailures;
  }

  @Override
  public Set<String> groupsOf(String user) {
    try {
      return Set.copyOf(groups.getGroupsSet(user));
    } catch (IOException e) {
      if (String.valueOf(e.getMessage()).startsWith("No groups found")) {
        log.debug("User {} has no groups", user);
        return Set.of();
      }
      throw new NyalaException(
          ErrorCode.AUTHENTICATION_FAILED,
          "The groups of user " + user + " cannot be looked up; try again later.",
          e);
    }
  }
}
