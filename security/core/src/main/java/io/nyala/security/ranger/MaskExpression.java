package io.nyala.security.ranger;

import io.nyala.spi.catalog.Identifiers;
import java.util.Optional;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerServiceDef.RangerDataMaskTypeDef;
import org.apache.ranger.plugin.policyengine.RangerAccessResult;

/**
 * Builds the HiveQL expression that replaces a masked column. The input is the result of Ranger's
 * evaluation of the masking policies.
 */
final class MaskExpression {
  private static final String COLUMN_MACRO = "{col}";

  private MaskExpression() {}

  /**
   * Returns the expression that replaces the column, or empty if the column is not masked. If the
   * mask has no type or no expression, the column is replaced by NULL.
   */
  static Optional<String> of(RangerAccessResult result, String column) {
    if (!result.isMaskEnabled()) {
      return Optional.empty();
    }
    String template = findMaskTemplate(result);
    return Optional.of(
        template == null ? "NULL" : template.replace(COLUMN_MACRO, Identifiers.quoteName(column)));
  }

  private static @org.jspecify.annotations.Nullable String findMaskTemplate(
      RangerAccessResult result) {
    String type = result.getMaskType();
    String template = null;
    if (RangerPolicy.MASK_TYPE_CUSTOM.equalsIgnoreCase(type)) {
      template = result.getMaskedValue();
    } else if (!RangerPolicy.MASK_TYPE_NULL.equalsIgnoreCase(type)) {
      RangerDataMaskTypeDef definition = result.getMaskTypeDef();
      template = definition == null ? null : definition.getTransformer();
    }
    return template == null || template.isBlank() ? null : template;
  }
}
