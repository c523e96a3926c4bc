package io.nyala.security.admin;

import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.glassfish.jersey.server.ResourceConfig;

/**
 * Serves the OpenAPI description of the REST interface to every authenticated user. The description
 * is generated from the JAX-RS resource classes, so it always matches the code.
 */
@Path("/service/openapi.json")
@Produces(MediaType.APPLICATION_JSON)
public final class OpenApiResource {
  private static final List<Class<? extends Annotation>> HTTP_METHODS =
      List.of(GET.class, POST.class, PUT.class, DELETE.class);

  /**
   * Matches an optional segment in a JAX-RS path. OpenAPI cannot express optional segments, so such
   * a path is listed once with the segment and once without it.
   */
  private static final Pattern OPTIONAL_PATH_PART = Pattern.compile("\\{\\w+:\\((\\w+/)\\)\\?}");

  /**
   * Matches a JAX-RS path parameter with a regular expression. OpenAPI paths must not contain the
   * regular expression.
   */
  private static final Pattern PATH_PARAMETER_WITH_REGEX = Pattern.compile("\\{(\\w+):[^{}]*}");

  private static final Pattern PATH_PARAMETER = Pattern.compile("\\{(\\w+)}");

  private final ResourceConfig resources;

  OpenApiResource(ResourceConfig resources) {
    this.resources = resources;
  }

  @GET
  public Map<String, Object> describe() {
    Map<String, Map<String, List<Method>>> methodsByPathAndVerb = new TreeMap<>();
    for (Object resource : resources.getInstances()) {
      Path root = resource.getClass().getAnnotation(Path.class);
      if (root != null) {
        for (Method method : resource.getClass().getDeclaredMethods()) {
          for (Class<? extends Annotation> verb : HTTP_METHODS) {
            if (method.isAnnotationPresent(verb)) {
              String name = verb.getSimpleName().toLowerCase(Locale.ROOT);
              pathsOf(root.value(), method)
                  .forEach(
                      urlPath ->
                          methodsByPathAndVerb
                              .computeIfAbsent(urlPath, each -> new TreeMap<>())
                              .computeIfAbsent(name, each -> new ArrayList<>())
                              .add(method));
            }
          }
        }
      }
    }
    Map<String, Map<String, Object>> paths = new TreeMap<>();
    methodsByPathAndVerb.forEach(
        (urlPath, verbs) ->
            verbs.forEach(
                (verb, methods) ->
                    paths
                        .computeIfAbsent(urlPath, each -> new TreeMap<>())
                        .put(verb, describeOperation(verb, urlPath, methods))));
    Map<String, Object> api = new LinkedHashMap<>();
    api.put("openapi", "3.0.3");
    api.put("info", Map.of("title", "Nyala policy admin", "version", "v2"));
    api.put("paths", paths);
    api.put(
        "components",
        Map.of(
            "securitySchemes",
            Map.of(
                "kerberos", Map.of("type", "http", "scheme", "negotiate"),
                "password", Map.of("type", "http", "scheme", "basic"))));
    api.put("security", List.of(Map.of("kerberos", List.of()), Map.of("password", List.of())));
    return api;
  }

  /**
   * Returns the URL paths that a REST method serves. If the method's path has an optional part,
   * returns one path without that part and one with it.
   */
  private static List<String> pathsOf(String root, Method method) {
    Path path = method.getAnnotation(Path.class);
    String template = root + (path == null ? "" : path.value());
    Matcher optional = OPTIONAL_PATH_PART.matcher(template);
    return Stream.of("", "$1")
        .map(optional::replaceFirst)
        .map(urlPath -> PATH_PARAMETER_WITH_REGEX.matcher(urlPath).replaceAll("{$1}"))
        .distinct()
        .toList();
  }

  /**
   * Returns the OpenAPI operation for one path and HTTP method.
   *
   * @param methods the Java methods that serve the operation; several if they accept different
   *     content types
   */
  private static Map<String, Object> describeOperation(
      String verb, String urlPath, List<Method> methods) {
    Map<String, Object> operation = new LinkedHashMap<>();
    Method first = methods.get(0);
    operation.put("operationId", verb + urlPath.replaceAll("\\W+", "_"));
    operation.put(
        "tags", List.of(first.getDeclaringClass().getSimpleName().replace("Resource", "")));
    operation.put("parameters", describeParameters(urlPath, methods));
    Map<String, Object> bodies = describeRequestBodies(methods);
    if (!bodies.isEmpty()) {
      operation.put("requestBody", Map.of("required", true, "content", bodies));
    }
    operation.put(
        "responses",
        Map.of(
            first.getReturnType() == void.class ? "204" : "200",
            describeResponse(first),
            "default",
            Map.of(
                "description",
                "The request was refused or failed. The field msgDesc gives the reason")));
    return operation;
  }

  private static Collection<Map<String, Object>> describeParameters(
      String urlPath, List<Method> methods) {
    Map<String, Map<String, Object>> found = new LinkedHashMap<>();
    PATH_PARAMETER
        .matcher(urlPath)
        .results()
        .map(result -> result.group(1))
        .forEach(name -> found.put(name, describeParameter(name, "path", String.class)));
    for (Method method : methods) {
      for (Parameter parameter : method.getParameters()) {
        PathParam inPath = parameter.getAnnotation(PathParam.class);
        QueryParam inQuery = parameter.getAnnotation(QueryParam.class);
        if (inPath != null) {
          found.put(inPath.value(), describeParameter(inPath.value(), "path", parameter.getType()));
        } else if (inQuery != null) {
          found.put(
              inQuery.value(), describeParameter(inQuery.value(), "query", parameter.getType()));
        }
      }
      ReadsParameters reads = method.getAnnotation(ReadsParameters.class);
      Stream.of(reads == null ? new String[0] : reads.query())
          .flatMap(names -> Stream.of(names.split(",", -1)))
          .forEach(name -> found.putIfAbsent(name, describeParameter(name, "query", String.class)));
    }
    return found.values();
  }

  private static Map<String, Object> describeParameter(
      String name, String location, Class<?> type) {
    return Map.of(
        "name",
        name,
        "in",
        location,
        "required",
        location.equals("path"),
        "schema",
        schemaOf(type));
  }

  /** Returns the accepted request bodies by media type. */
  private static Map<String, Object> describeRequestBodies(List<Method> methods) {
    Map<String, Object> bodies = new TreeMap<>();
    for (Method method : methods) {
      ReadsParameters reads = method.getAnnotation(ReadsParameters.class);
      if (reads != null && !reads.form().isEmpty()) {
        Map<String, Object> files = new TreeMap<>();
        for (String name : reads.form().split(",", -1)) {
          files.put(name, Map.of("type", "string", "format", "binary"));
        }
        bodies.put(
            MediaType.MULTIPART_FORM_DATA,
            Map.of("schema", Map.of("type", "object", "properties", files)));
      }
      for (Parameter parameter : method.getParameters()) {
        if (Stream.of(PathParam.class, QueryParam.class, Context.class)
            .noneMatch(parameter::isAnnotationPresent)) {
          bodies.put(
              MediaType.APPLICATION_JSON,
              Map.of("schema", schemaOf(parameter.getParameterizedType())));
        }
      }
    }
    return bodies;
  }

  private static Map<String, Object> describeResponse(Method method) {
    Produces produces =
        method.isAnnotationPresent(Produces.class)
            ? method.getAnnotation(Produces.class)
            : method.getDeclaringClass().getAnnotation(Produces.class);
    return method.getReturnType() == void.class || produces == null
        ? Map.of("description", "Done")
        : Map.of(
            "description",
            "Done",
            "content",
            Map.of(produces.value()[0], Map.of("schema", schemaOf(method.getGenericReturnType()))));
  }

  private static Map<String, Object> schemaOf(Type type) {
    if (type instanceof ParameterizedType parameterizedType
        && parameterizedType.getRawType() instanceof Class<?> raw
        && Collection.class.isAssignableFrom(raw)) {
      return Map.of(
          "type", "array", "items", schemaOf(parameterizedType.getActualTypeArguments()[0]));
    } else if (type == boolean.class) {
      return Map.of("type", "boolean");
    } else if (List.of(int.class, long.class, Integer.class, Long.class).contains(type)) {
      return Map.of("type", "integer");
    } else if (type == String.class) {
      return Map.of("type", "string");
    }
    return type instanceof Class<?> objectClass && objectClass != Response.class
        ? Map.of("type", "object", "title", objectClass.getSimpleName())
        : Map.of("type", "object");
  }
}
