package io.nyala.planner.logical;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.StructKind;
import org.apache.calcite.sql.type.SqlTypeFactoryImpl;
import org.apache.calcite.sql.type.SqlTypeMappingRule;
import org.jspecify.annotations.Nullable;

/**
 * Creates Calcite types that follow the rules of {@link HiveTypeSystem}. Character types use UTF-8.
 */
public final class HiveTypeFactory extends SqlTypeFactoryImpl {
  private static final int MAX_CACHED_TYPES = 4096;

  private record TypeKey(DataType type, boolean isNullable) {}

  private final LoadingCache<TypeKey, RelDataType> convertedTypes =
      CacheBuilder.newBuilder()
          .maximumSize(MAX_CACHED_TYPES)
          .build(CacheLoader.from(key -> RelTypes.create(this, key.type(), key.isNullable())));

  public HiveTypeFactory() {
    super(HiveTypeSystem.INSTANCE);
  }

  /**
   * Converts a Nyala type to a Calcite type. The result is cached, because Calcite formats the SQL
   * name of each type that it creates, which is slow.
   *
   * <p>Nested types are not cached. Struct types count as equal if their field names differ only in
   * letter case, so a cache could return the wrong spelling.
   */
  RelDataType cachedType(DataType type, boolean isNullable) {
    // An unsupported type bypasses the cache too. Its conversion fails with an error for the user,
    // which Guava's cache would wrap in an UncheckedExecutionException.
    if (type.isNested() || type.kind() == TypeKind.UNSUPPORTED) {
      return RelTypes.create(this, type, isNullable);
    }
    return convertedTypes.getUnchecked(new TypeKey(type, isNullable));
  }

  @Override
  public RelDataType createTypeWithNullability(RelDataType type, boolean nullable) {
    if (type instanceof NestedRelType nested) {
      return nested.isNullable() == nullable
          ? type
          : new NestedRelType(nested.dataType(), nullable);
    }
    return super.createTypeWithNullability(type, nullable);
  }

  /**
   * Also ends the planning of a cancelled statement. Calcite's rules never check for an interrupt,
   * but they derive a row type for almost every node that they create.
   */
  @Override
  public RelDataType createStructType(
      StructKind kind, List<RelDataType> types, List<String> names) {
    CancellationToken.checkThreadInterrupt();
    return super.createStructType(kind, types, names);
  }

  /** All queries share the types with equal texts, so a name must not look like two columns. */
  @Override
  protected RelDataType canonize(RelDataType type) {
    return type.isStruct() && type.getFieldNames().stream().anyMatch(name -> name.contains(","))
        ? type
        : super.canonize(type);
  }

  /**
   * Returns the common type of a column of a set operation, such as UNION. Nested types need no
   * merging, because the analyzer has already cast all inputs to the same type.
   */
  @Override
  public @Nullable RelDataType leastRestrictive(
      List<RelDataType> types, SqlTypeMappingRule mappingRule) {
    for (RelDataType type : types) {
      if (type instanceof NestedRelType) {
        return createTypeWithNullability(type, true);
      }
    }
    return super.leastRestrictive(types, mappingRule);
  }

  @Override
  public Charset getDefaultCharset() {
    return StandardCharsets.UTF_8;
  }
}
