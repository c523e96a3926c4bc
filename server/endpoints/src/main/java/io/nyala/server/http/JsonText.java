package io.nyala.server.http;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Writes maps, records, collections, strings, numbers and booleans as JSON. Null, an empty Optional
 * and a number that is not finite become {@code null}. Times and durations are written as strings.
 * The text contains no characters that have a meaning in HTML.
 */
public final class JsonText {
  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          // The annotations of a record describe its stored form, which leaves out null values.
          .disable(MapperFeature.USE_ANNOTATIONS)
          .addModule(
              new SimpleModule()
                  .addSerializer(Optional.class, new NullIfAbsent())
                  .addSerializer(OptionalLong.class, new NullIfAbsent())
                  .addSerializer(Double.class, new NullIfAbsent())
                  .addSerializer(double.class, new NullIfAbsent())
                  .addSerializer(TemporalAccessor.class, ToStringSerializer.instance)
                  .addSerializer(TemporalAmount.class, ToStringSerializer.instance)
                  .setSerializerModifier(new OnlyRecordComponents()))
          .build();

  private JsonText() {}

  /**
   * Returns the JSON text of a value.
   *
   * @throws IllegalArgumentException if the value contains an object of another class
   */
  public static String of(Object value) {
    try {
      // In JSON, these three characters can occur only inside strings.
      return MAPPER
          .writeValueAsString(value)
          .replace("<", "\\u003c")
          .replace(">", "\\u003e")
          .replace("&", "\\u0026");
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("Cannot write a " + value.getClass() + " as JSON", e);
    }
  }

  private static final class NullIfAbsent extends JsonSerializer<Object> {
    @Override
    public void serialize(Object value, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      if (value instanceof Optional<?> optional && optional.isPresent()) {
        provider.defaultSerializeValue(optional.get(), out);
      } else if (value instanceof OptionalLong optional && optional.isPresent()) {
        out.writeNumber(optional.getAsLong());
      } else if (value instanceof Double number && Double.isFinite(number)) {
        out.writeNumber(number);
      } else {
        out.writeNull();
      }
    }
  }

  /** Ignores getters, so that a new method of a class never adds a member to a response. */
  private static final class OnlyRecordComponents extends BeanSerializerModifier {
    private static final long serialVersionUID = 1L;

    @Override
    public List<BeanPropertyWriter> changeProperties(
        SerializationConfig config, BeanDescription bean, List<BeanPropertyWriter> properties) {
      List<BeanPropertyWriter> kept = new ArrayList<>();
      if (bean.isRecordType()) {
        for (RecordComponent component : bean.getBeanClass().getRecordComponents()) {
          properties.stream()
              .filter(property -> property.getName().equals(component.getName()))
              .forEach(kept::add);
        }
      }
      return kept;
    }
  }
}
