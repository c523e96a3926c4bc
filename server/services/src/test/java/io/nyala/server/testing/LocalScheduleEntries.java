package io.nyala.server.testing;

import io.nyala.server.schedule.ScheduleEntries;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The shared entries of scheduled queries, in memory. */
public final class LocalScheduleEntries implements ScheduleEntries {
  private final Map<String, String> texts = new ConcurrentHashMap<>();

  @Override
  public void put(String name, String text) {
    texts.put(name, text);
  }

  @Override
  public Optional<String> get(String name) {
    return Optional.ofNullable(texts.get(name));
  }

  @Override
  public void remove(String name) {
    texts.remove(name);
  }

  @Override
  public List<String> childNames(String name) {
    return texts.keySet().stream()
        .filter(key -> key.startsWith(name + "/"))
        .map(key -> key.substring(name.length() + 1).split("/", -1)[0])
        .distinct()
        .toList();
  }
}
