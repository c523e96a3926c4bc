package io.nyala.planner.analyzer.spark;

import io.nyala.planner.parser.Query;
import java.lang.reflect.RecordComponent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/** Copies the records of a syntax tree with changed parts. */
final class SyntaxTrees {
  private SyntaxTrees() {}

  /** Returns a copy of a record or collection in which each direct part is replaced. */
  static Object mapParts(Object node, UnaryOperator<Object> change) {
    if (node instanceof List<?> list) {
      return list.stream().map(change).toList();
    }
    if (node instanceof Optional<?> optional) {
      return optional.map(change);
    }
    if (node instanceof Map<?, ?> map) {
      Map<Object, Object> changed = new HashMap<>();
      map.forEach((key, value) -> changed.put(key, change.apply(value)));
      return changed;
    }
    return node.getClass().isRecord() && node.getClass().getPackage() == Query.class.getPackage()
        ? mapComponents(node, (name, part) -> change.apply(part))
        : node;
  }

  /** Returns a copy of a record with another value of one component. */
  static Object with(Object node, String component, Object value) {
    return mapComponents(node, (name, part) -> name.equals(component) ? value : part);
  }

  private static Object mapComponents(Object node, BiFunction<String, Object, Object> change) {
    RecordComponent[] components = node.getClass().getRecordComponents();
    Class<?>[] types = new Class<?>[components.length];
    Object[] values = new Object[components.length];
    try {
      for (int i = 0; i < components.length; i++) {
        types[i] = components[i].getType();
        values[i] = change.apply(components[i].getName(), components[i].getAccessor().invoke(node));
      }
      return node.getClass().getConstructor(types).newInstance(values);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Cannot copy a " + node.getClass().getSimpleName(), e);
    }
  }
}
