package io.nyala.security.kerberos;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.security.CompositeGroupsMapping;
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

  private static final String MAPPING_KEY = "hadoop.security.group.mapping";

  /**
   * A mapping, or one provider of a composite mapping, with the users who have had groups in it.
   */
  private record Source(Groups groups, Set<String> members) {}

  private final List<Source> sources = new ArrayList<>();
  private final boolean combinesSources;
  private final boolean hidesFailures;
  private final LostGroups lostGroups;

  public HadoopGroupProvider(Configuration configuration) {
    this(configuration, Optional.empty());
  }

  /**
   * @param directory keeps the groups of each user across restarts
   */
  HadoopGroupProvider(Configuration configuration, Optional<Path> directory) {
    this.lostGroups = new LostGroups(InstantSource.system(), directory);
    Configuration shortCacheConfiguration = new Configuration(configuration);
    HadoopDefaults.setUnlessConfigured(shortCacheConfiguration, CACHE_SECONDS_KEY, CACHE_SECONDS);
    String[] providers = configuration.getTrimmedStrings(MAPPING_KEY + ".providers");
    if (providers.length > 1
        && CompositeGroupsMapping.class.getName().equals(configuration.getTrimmed(MAPPING_KEY))) {
      // A composite mapping skips a failed provider, so each provider is asked separately.
      for (String provider : providers) {
        Configuration single = new Configuration(shortCacheConfiguration);
        single.set(MAPPING_KEY + ".providers", provider);
        single.set("hadoop.security.groups.negative-cache.secs", single.get(CACHE_SECONDS_KEY));
        sources.add(new Source(new Groups(single), ConcurrentHashMap.newKeySet()));
      }
    } else {
      sources.add(new Source(new Groups(shortCacheConfiguration), ConcurrentHashMap.newKeySet()));
    }
    this.combinesSources = configuration.getBoolean(MAPPING_KEY + ".providers.combined", true);
    this.hidesFailures =
        !FileGroupMapping.class.getName().equals(configuration.getTrimmed(MAPPING_KEY));
  }

  /**
   * Hadoop's mappings for LDAP and for the operating system log a failure, and return no groups.
   */
  @Override
  public boolean hidesFailures() {
    return hidesFailures;
  }

  /** Returns no groups if a source has lost all groups of the user, because it may have failed. */
  @Override
  public Set<String> groupsOf(String user) {
    Set<String> all = new HashSet<>();
    for (Source source : sources) {
      Set<String> found = lookUp(source.groups(), user);
      if (!found.isEmpty()) {
        source.members().add(user);
        all.addAll(found);
        if (!combinesSources) {
          break;
        }
      } else if (source.members().contains(user)) {
        return Set.of();
      }
    }
    Set<String> groups = Set.copyOf(all);
    lostGroups.record(user, groups);
    return groups;
  }

  @Override
  public Set<String> recentlyLostGroupsOf(String user) {
    return hidesFailures ? lostGroups.of(user) : Set.of();
  }

  private static Set<String> lookUp(Groups groups, String user) {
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
