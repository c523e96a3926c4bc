package io.nyala.server.flight.sql;

import io.nyala.server.session.Session;
import io.nyala.server.statement.SessionSettings;
import io.nyala.spi.error.ErrorKind;
import io.nyala.spi.error.NyalaException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.arrow.flight.GetSessionOptionsResult;
import org.apache.arrow.flight.SessionOptionValue;
import org.apache.arrow.flight.SessionOptionValueFactory;
import org.apache.arrow.flight.SessionOptionValueVisitor;
import org.apache.arrow.flight.SetSessionOptionsResult;
import org.jspecify.annotations.Nullable;

/** Applies and lists the options of a session: its database, its application and its settings. */
final class SessionOptions {
  private static final String APPLICATION_INFO = "ApplicationName";

  /** The application's name in the query history and in the rules of pools. */
  private static final String DEFAULT_APPLICATION = "Arrow Flight SQL";

  /** Flight SQL calls a database a schema. The JDBC driver can only set the catalog. */
  private static final Set<String> DATABASE_OPTIONS = Set.of("database", "schema", "catalog");

  private static final String APPLICATION_OPTION = "application";
  private static final int MAX_APPLICATION_LENGTH = 256;

  private SessionOptions() {}

  /** Returns whether a header of a call, in lower case, is an option. */
  static boolean isHeader(String name) {
    return DATABASE_OPTIONS.contains(name)
        || name.equals(APPLICATION_OPTION)
        || (!name.endsWith("-bin")
            && !name.startsWith("hive.server2.")
            && (name.startsWith("nyala.")
                || name.startsWith("hive.")
                || name.equals("request_pool")));
  }

  static boolean namesDatabase(String option, String value) {
    return DATABASE_OPTIONS.contains(option)
        && !value.isEmpty()
        && !(option.equals("catalog") && MetadataCommands.isOurCatalog(value));
  }

  /** Returns whether an option could name a database but does not, and so has no effect. */
  static boolean isIgnored(String option, String value) {
    return DATABASE_OPTIONS.contains(option) && !namesDatabase(option, value);
  }

  static @Nullable String application(Session session) {
    return session.clientInfo().get(APPLICATION_INFO);
  }

  static void resetApplication(Session session) {
    session.clientInfo().put(APPLICATION_INFO, DEFAULT_APPLICATION);
  }

  /** Applies one option. Throws the errors of USE and SET. */
  static void apply(ProducerServices services, Session session, String option, String value) {
    if (namesDatabase(option, value)) {
      services
          .operations()
          .prepareSession(session, () -> services.metadata().requireUsableDatabase(session, value));
      session.useDatabase(value);
    } else if (option.equals(APPLICATION_OPTION)) {
      session
          .clientInfo()
          .put(
              APPLICATION_INFO,
              value.substring(0, Math.min(value.length(), MAX_APPLICATION_LENGTH)));
    } else if (!DATABASE_OPTIONS.contains(option)) {
      session.settings().requireSettable(option, value);
      boolean unused = session.settings().setIfSupported(option, value);
    }
  }

  /** Applies the options of the action SetSessionOptions. An option without a value is reset. */
  static SetSessionOptionsResult set(
      ProducerServices services, Session session, Map<String, SessionOptionValue> options) {
    Map<String, SetSessionOptionsResult.Error> errors = new HashMap<>();
    options.forEach(
        (name, value) -> {
          try {
            if (!value.isEmpty()) {
              apply(services, session, name, value.acceptVisitor(new OptionText()));
            } else if (DATABASE_OPTIONS.contains(name)) {
              session.useDatabase("default");
            } else if (name.equals(APPLICATION_OPTION)) {
              resetApplication(session);
            } else {
              session.settings().reset(List.of(name));
            }
          } catch (NyalaException e) {
            if (e.code().kind() != ErrorKind.USER) {
              throw e;
            }
            boolean isKnown = DATABASE_OPTIONS.contains(name) || SessionSettings.hasEffect(name);
            errors.put(
                name,
                new SetSessionOptionsResult.Error(
                    isKnown
                        ? SetSessionOptionsResult.ErrorValue.INVALID_VALUE
                        : SetSessionOptionsResult.ErrorValue.INVALID_NAME));
          }
        });
    return new SetSessionOptionsResult(errors);
  }

  static GetSessionOptionsResult list(Session session) {
    Map<String, String> texts = session.settings().explicitSettings();
    texts.put("schema", session.currentDatabase());
    Map<String, SessionOptionValue> options = new TreeMap<>();
    texts.forEach(
        (name, text) -> options.put(name, SessionOptionValueFactory.makeSessionOptionValue(text)));
    return new GetSessionOptionsResult(options);
  }

  private static final class OptionText implements SessionOptionValueVisitor<String> {
    @Override
    public String visit(String value) {
      return value;
    }

    @Override
    public String visit(boolean value) {
      return Boolean.toString(value);
    }

    @Override
    public String visit(long value) {
      return Long.toString(value);
    }

    @Override
    public String visit(double value) {
      return Double.toString(value);
    }

    @Override
    public String visit(String[] values) {
      return String.join(",", values);
    }

    @Override
    public String visit(Void nothing) {
      return "";
    }
  }
}
