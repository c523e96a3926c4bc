package io.nyala.security.ranger.policy;

import java.util.ArrayList;
import java.util.List;
import org.apache.ranger.plugin.model.RangerServiceDef;
import org.apache.ranger.plugin.model.RangerServiceDef.RangerAccessTypeDef;
import org.apache.ranger.plugin.model.RangerServiceDef.RangerDataMaskDef;
import org.apache.ranger.plugin.model.RangerServiceDef.RangerDataMaskTypeDef;
import org.jspecify.annotations.Nullable;

/**
 * Builds Ranger's service definition for tag-based policies, which has the id 100. The definition
 * contains the access types and masks of all components. A component is a service type, such as
 * Hive, whose resources can have tags. The name of each access type and mask is prefixed with its
 * component: {@code hive:select}.
 */
public final class TagServiceDefinition {
  /** Name of Ranger's service definition for tags. */
  public static final String NAME = "tag";

  /**
   * Ranger numbers access types and mask types with item ids. In the tag definition, each component
   * gets its own range of item ids. This constant is the size of a range, and is larger than any
   * component needs.
   */
  private static final long ITEM_IDS_PER_COMPONENT = 1_000;

  private TagServiceDefinition() {}

  public static RangerServiceDef forComponents(List<RangerServiceDef> components) {
    RangerServiceDef tag = PolicyJson.embeddedServiceDef(NAME);
    List<RangerAccessTypeDef> accesses = new ArrayList<>();
    List<RangerAccessTypeDef> maskAccessTypes = new ArrayList<>();
    List<RangerDataMaskTypeDef> masks = new ArrayList<>();
    for (RangerServiceDef component : components) {
      accesses.addAll(prefixedAccessTypes(component, component.getAccessTypes()));
      if (component.getDataMaskDef() != null) {
        maskAccessTypes.addAll(
            prefixedAccessTypes(component, component.getDataMaskDef().getAccessTypes()));
        for (RangerDataMaskTypeDef mask : component.getDataMaskDef().getMaskTypes()) {
          RangerDataMaskTypeDef prefixed = new RangerDataMaskTypeDef(mask);
          prefixed.setItemId(itemId(component, mask.getItemId()));
          prefixed.setName(component.getName() + ":" + mask.getName());
          masks.add(prefixed);
        }
      }
    }
    tag.setAccessTypes(accesses);
    tag.setDataMaskDef(
        new RangerDataMaskDef(masks, maskAccessTypes, new ArrayList<>(tag.getResources())));
    return tag;
  }

  private static List<RangerAccessTypeDef> prefixedAccessTypes(
      RangerServiceDef component, List<RangerAccessTypeDef> types) {
    List<RangerAccessTypeDef> prefixed = new ArrayList<>();
    for (RangerAccessTypeDef type : types) {
      List<String> implied = new ArrayList<>();
      type.getImpliedGrants().forEach(name -> implied.add(component.getName() + ":" + name));
      prefixed.add(
          new RangerAccessTypeDef(
              itemId(component, type.getItemId()),
              component.getName() + ":" + type.getName(),
              type.getLabel(),
              type.getRbKeyLabel(),
              implied));
    }
    return prefixed;
  }

  /**
   * Converts an item id of a component to the item id in the tag definition. Returns null if the
   * item id is null, as it is for the access types in a mask definition.
   */
  private static @Nullable Long itemId(RangerServiceDef component, @Nullable Long item) {
    return item == null ? null : Long.valueOf(component.getId() * ITEM_IDS_PER_COMPONENT + item);
  }
}
