package io.nyala.security.admin;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.deser.std.DateDeserializers;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.nyala.security.admin.store.PolicyAdminException;
import io.nyala.security.ranger.policy.PolicyJson;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.MultivaluedMap;
import jakarta.ws.rs.ext.MessageBodyReader;
import jakarta.ws.rs.ext.MessageBodyWriter;
import jakarta.ws.rs.ext.Provider;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.annotation.Annotation;
import java.lang.reflect.Type;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Date;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the JSON bodies of REST requests and responses with Jackson. Two kinds of input
 * are refused:
 *
 * <ul>
 *   <li>Unknown fields. Ranger's model would ignore them, so a misspelt {@code denyPolicyItems}
 *       would create a policy that denies nothing.
 *   <li>Nulls in lists. A null among the members of one role would prevent every policy engine from
 *       loading any role.
 * </ul>
 */
@Provider
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
final class JsonBodies implements MessageBodyReader<Object>, MessageBodyWriter<Object> {
  private static final ObjectMapper STRICT_MAPPER =
      JsonMapper.builder()
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .defaultSetterInfo(JsonSetter.Value.forContentNulls(Nulls.FAIL))
          .annotationIntrospector(new StrictFieldsIntrospector())
          .addModule(new SimpleModule().addDeserializer(Date.class, new RangerDateDeserializer()))
          .build();

  /** Accepts dates as milliseconds, in ISO 8601, and in the format of Ranger's Java clients. */
  private static final class RangerDateDeserializer extends DateDeserializers.DateDeserializer {
    private static final long serialVersionUID = 1L;
    private static final DateTimeFormatter RANGER_DATE_FORMAT =
        DateTimeFormatter.ofPattern("yyyyMMdd-HH:mm:ss.SSS-xx", Locale.ROOT);

    @Override
    public @Nullable Date deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      if (parser.hasToken(JsonToken.VALUE_STRING)) {
        try {
          return Date.from(
              OffsetDateTime.parse(parser.getText().trim(), RANGER_DATE_FORMAT).toInstant());
        } catch (DateTimeParseException e) {
          // The superclass parses the remaining formats.
        }
      }
      return super.deserialize(parser, context);
    }
  }

  /**
   * Disables the {@code ignoreUnknown} annotations on Ranger's classes, so that unknown fields
   * fail.
   */
  private static final class StrictFieldsIntrospector extends JacksonAnnotationIntrospector {
    private static final long serialVersionUID = 1L;

    @Override
    public JsonIgnoreProperties.Value findPropertyIgnoralByName(
        MapperConfig<?> config, Annotated annotated) {
      return super.findPropertyIgnoralByName(config, annotated).withoutIgnoreUnknown();
    }
  }

  @Override
  public boolean isReadable(
      Class<?> type, Type genericType, Annotation[] annotations, MediaType mediaType) {
    return true;
  }

  @Override
  public Object readFrom(
      Class<Object> type,
      Type genericType,
      Annotation[] annotations,
      MediaType mediaType,
      MultivaluedMap<String, String> headers,
      InputStream in)
      throws IOException {
    try {
      Object value = STRICT_MAPPER.readValue(in, STRICT_MAPPER.constructType(genericType));
      if (value == null) {
        throw PolicyAdminException.invalidRequest("The request body is empty");
      }
      return value;
    } catch (JsonProcessingException e) {
      throw PolicyAdminException.invalidRequest(
          "The request body cannot be read: " + describeProblem(e));
    }
  }

  /**
   * Describes a JSON error for the client. Jackson's own message for a mapping error is not used,
   * because it contains names of internal Java classes.
   */
  private static String describeProblem(JsonProcessingException failure) {
    if (!(failure instanceof JsonMappingException mappingError)) {
      return failure.getOriginalMessage();
    }
    String fieldPath =
        mappingError.getPath().stream()
            .map(
                part ->
                    part.getFieldName() == null
                        ? "[" + part.getIndex() + "]"
                        : "." + part.getFieldName())
            .collect(Collectors.joining())
            .replaceFirst("^\\.", "");
    return mappingError instanceof UnrecognizedPropertyException
        ? "unknown field " + fieldPath
        : (fieldPath.isEmpty() ? "the top level" : fieldPath) + " has a value of the wrong type";
  }

  @Override
  public boolean isWriteable(
      Class<?> type, Type genericType, Annotation[] annotations, MediaType mediaType) {
    return true;
  }

  @Override
  public void writeTo(
      Object value,
      Class<?> type,
      Type genericType,
      Annotation[] annotations,
      MediaType mediaType,
      MultivaluedMap<String, Object> headers,
      OutputStream out)
      throws IOException {
    out.write(PolicyJson.mapper().writeValueAsBytes(value));
  }
}
