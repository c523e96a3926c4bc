package io.nyala.security.ranger.policy;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItem;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItemCondition;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyResource;
import org.apache.ranger.plugin.model.RangerServiceDef;
import org.apache.ranger.plugin.util.ServiceDefUtil;

/**
 * Reads and writes Ranger's policies, roles and tags as JSON for downloads and storage. Dates are
 * epoch milliseconds, and nulls are omitted. This class also loads service definitions and lists
 * the parts of a policy.
 */
public final class PolicyJson {
  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .defaultPropertyInclusion(
              JsonInclude.Value.construct(
                  JsonInclude.Include.NON_NULL, JsonInclude.Include.NON_NULL))
          .addMixIn(RangerPolicy.RangerPolicyItemRowFilterInfo.class, KeepsEmptyStrings.class)
          .build();

  /** An empty row filter exempts its users. Ranger's model would leave it out. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  private interface KeepsEmptyStrings {}

  private PolicyJson() {}

  /** Returns the shared mapper. The mapper is thread-safe; do not change its configuration. */
  public static ObjectMapper mapper() {
    return MAPPER;
  }

  /**
   * Parses JSON that {@link #write} produced.
   *
   * @throws IllegalStateException if the text is not an object of this type
   */
  public static <T> T read(String json, Class<T> type) {
    try {
      return MAPPER.readValue(json, type);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(
          "Cannot parse the stored JSON of a " + type.getSimpleName(), e);
    }
  }

  /** Returns a deep copy of an object. */
  public static <T> T copy(T object, Class<T> type) {
    return read(write(object), type);
  }

  public static String write(Object object) {
    try {
      return MAPPER.writeValueAsString(object);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(
          "A " + object.getClass().getSimpleName() + " cannot be written as JSON", e);
    }
  }

  /**
   * Returns Ranger's own service definition for Hive, which has the id 3. The definition lists the
   * kinds of resources, access types and masks that policies can use. This method adds two types of
   * conditions. They are {@code ip-range} and {@code _expression}; see {@link ConditionExpression}.
   */
  public static RangerServiceDef hiveServiceDef() {
    return addIpAndScriptConditions(embeddedServiceDef("hive"));
  }

  /** Loads one of the service definitions that are bundled in Ranger's jar. */
  static RangerServiceDef embeddedServiceDef(String name) {
    String resource = "/service-defs/ranger-servicedef-" + name + ".json";
    try (InputStream in = RangerServiceDef.class.getResourceAsStream(resource)) {
      if (in == null) {
        throw new IllegalStateException(
            "The jar ranger-plugins-common does not contain the service definition " + resource);
      }
      RangerServiceDef definition = MAPPER.readValue(in, RangerServiceDef.class);
      definition.setIsEnabled(true);
      definition.setVersion(1L);
      return definition;
    } catch (IOException e) {
      throw new IllegalStateException("Cannot read Ranger's service definition " + resource, e);
    }
  }

  /**
   * Sets a policy's conditions and additional resources to empty lists if they are null. Ranger's
   * model can leave these two lists null.
   */
  public static void fillAbsentLists(RangerPolicy policy) {
    if (policy.getConditions() == null) {
      policy.setConditions(new ArrayList<>());
    }
    if (policy.getAdditionalResources() == null) {
      policy.setAdditionalResources(new ArrayList<>());
    }
  }

  /**
   * Returns the resources to which a policy applies: its main resource, then its additional ones.
   * Each resource maps a level to name patterns, for example {@code database} to {@code sales} and
   * {@code table} to {@code order*}.
   */
  public static List<Map<String, RangerPolicyResource>> allResourcesOf(RangerPolicy policy) {
    List<Map<String, RangerPolicyResource>> all = new ArrayList<>();
    all.add(policy.getResources());
    if (policy.getAdditionalResources() != null) {
      all.addAll(policy.getAdditionalResources());
    }
    return all;
  }

  /**
   * Returns all items (rules) of a policy: allow and deny items, their exceptions, row filters and
   * masks.
   */
  public static Stream<RangerPolicyItem> allItemsOf(RangerPolicy policy) {
    return Stream.<List<? extends RangerPolicyItem>>of(
            policy.getPolicyItems(),
            policy.getDenyPolicyItems(),
            policy.getAllowExceptions(),
            policy.getDenyExceptions(),
            policy.getRowFilterPolicyItems(),
            policy.getDataMaskPolicyItems())
        .flatMap(List::stream);
  }

  /** Returns the denials, exceptions from grants, row filters and masks of a policy. */
  public static Stream<RangerPolicyItem> restrictionItemsOf(RangerPolicy policy) {
    return Stream.<List<? extends RangerPolicyItem>>of(
            policy.getDenyPolicyItems(),
            policy.getAllowExceptions(),
            policy.getRowFilterPolicyItems(),
            policy.getDataMaskPolicyItems())
        .flatMap(List::stream);
  }

  /** Returns the conditions of a policy and of its items. */
  public static Stream<RangerPolicyItemCondition> allConditionsOf(RangerPolicy policy) {
    return Stream.concat(
        TagMatch.orEmpty(policy.getConditions()).stream(),
        allItemsOf(policy).flatMap(item -> item.getConditions().stream()));
  }

  private static RangerServiceDef addIpAndScriptConditions(RangerServiceDef definition) {
    var ip = new RangerServiceDef.RangerPolicyConditionDef();
    ip.setItemId(1L);
    ip.setName("ip-range");
    ip.setEvaluator(PolicyHardening.IP_EVALUATOR_CLASS);
    ip.setLabel("IP address range");
    ip.setDescription("The client's address, with * as trailing wildcard");
    var conditions =
        new ArrayList<RangerServiceDef.RangerPolicyConditionDef>(definition.getPolicyConditions());
    conditions.add(ip);
    conditions.add(ServiceDefUtil.createImplicitExpressionConditionDef(2L));
    definition.setPolicyConditions(conditions);
    return definition;
  }
}
