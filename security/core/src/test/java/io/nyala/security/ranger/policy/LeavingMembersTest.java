package io.nyala.security.ranger.policy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerRole;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LeavingMembersTest {
  @ParameterizedTest
  @CsvSource({"{\"filterExpr\": \"a = 1\"}, 1", "{\"filterExpr\": \"\"}, 0", "{}, 0", "null, 0"})
  void leaverKeepsAFilterButNoExemption(String filter, int keptMembers) {
    RangerRole before =
        PolicyJson.read("{\"name\": \"r\", \"users\": [{\"name\": \"u\"}]}", RangerRole.class);
    RangerRole after = PolicyJson.read("{\"name\": \"r\"}", RangerRole.class);
    RangerPolicy policy =
        PolicyJson.read(
            "{\"rowFilterPolicyItems\": [{\"roles\": [\"r\"], \"rowFilterInfo\": " + filter + "}]}",
            RangerPolicy.class);

    assertThat(new LeavingMembers(List.of(before), List.of(after)).keepRestrictedBy(policy))
        .hasSize(keptMembers);
  }
}
