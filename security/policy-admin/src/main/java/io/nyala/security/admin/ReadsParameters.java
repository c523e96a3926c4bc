package io.nyala.security.admin;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares parameters that a method reads from the request itself and not through its Java
 * parameters. The {@linkplain OpenApiResource OpenAPI description} needs them. Each string holds
 * names separated by commas.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@interface ReadsParameters {
  /** Names of query parameters. */
  String[] query() default {};

  /** Names of form fields with files. */
  String form() default "";
}
