package io.nyala.server.takeover;

import io.nyala.server.session.takeover.SessionStorage;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Stands in for HDFS on a coordinator whose sessions have no temporary tables. */
public final class InMemorySessionStorage implements SessionStorage {
  private final Set<String> markers;
  private volatile boolean isReachable = true;

  /**
   * @param markers the markers that all coordinators share
   */
  public InMemorySessionStorage(Set<String> markers) {
    this.markers = markers;
  }

  public void setReachable(boolean reachable) {
    isReachable = reachable;
  }

  private Set<String> reachableMarkers() {
    if (!isReachable) {
      throw new NyalaException(ErrorCode.STORAGE_ERROR, "The NameNode does not answer");
    }
    return markers;
  }

  @Override
  public Optional<ByteBuffer> exportTable(TableName table) {
    return Optional.empty();
  }

  @Override
  public void restoreTable(TableName table, ByteBuffer exported) {
    throw new UnsupportedOperationException("No table was exported");
  }

  @Override
  public void forgetTable(TableName table) {}

  @Override
  public Optional<String> directoryName(TableName table) {
    return Optional.empty();
  }

  @Override
  public void refreshMetadata(List<TableName> temporaryTables) {}

  @Override
  public void createMarker(String name) {
    reachableMarkers().add(name);
  }

  @Override
  public boolean hasMarker(String name) {
    return reachableMarkers().contains(name);
  }

  @Override
  public void deleteMarker(String name) {
    reachableMarkers().remove(name);
  }

  @Override
  public List<String> markerNames() {
    return List.copyOf(reachableMarkers());
  }
}
