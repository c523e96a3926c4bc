package io.nyala.server.takeover.read;

import io.nyala.server.metadata.MetadataService;
import io.nyala.server.operation.OperationKind;
import io.nyala.server.session.Session;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The kind and arguments of a metadata call, such as GetTables, from which another coordinator can
 * repeat the call.
 *
 * @param arguments the names and patterns, in the order of the parameters of the matching {@link
 *     MetadataService} method. For TABLES, the table types follow the two patterns
 */
public record MetadataRequest(OperationKind kind, List<Optional<String>> arguments) {
  public MetadataRequest {
    arguments = List.copyOf(arguments);
  }

  public static MetadataRequest of(OperationKind kind, @Nullable String... arguments) {
    return new MetadataRequest(kind, Arrays.stream(arguments).map(Optional::ofNullable).toList());
  }

  public MetadataService.MetadataResult run(MetadataService metadata, Session session) {
    return switch (kind) {
      case TYPE_INFO -> metadata.typeInfo();
      case CATALOGS -> metadata.catalogs();
      case SCHEMAS -> metadata.schemas(session, argument(0));
      case TABLES ->
          metadata.tables(
              session,
              argument(0),
              argument(1),
              arguments.stream().skip(2).flatMap(Optional::stream).toList());
      case TABLE_TYPES -> metadata.tableTypes();
      case COLUMNS -> metadata.columns(session, argument(0), argument(1), argument(2));
      case FUNCTIONS -> metadata.functions(argument(0));
      case PRIMARY_KEYS -> metadata.primaryKeys(session, argument(0), argument(1));
      case CROSS_REFERENCE ->
          metadata.crossReference(session, argument(0), argument(1), argument(2), argument(3));
      case STATEMENT -> throw new IllegalStateException("A statement is not a metadata call");
    };
  }

  private @Nullable String argument(int index) {
    return arguments.get(index).orElse(null);
  }
}
