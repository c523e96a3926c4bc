package io.nyala.security.ranger.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItemRowFilterInfo;
import org.apache.ranger.plugin.model.RangerPolicy.RangerRowFilterPolicyItem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An item is written as its filter and its members. Roles have capital letters. */
final class KeptRulesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # delegated | with the platform's | requested     | stored        | the platform's part
          x D         | x D; x P            | x D; x u P    | x D; x u P    | x u P
          x D         | x D; x P            | x u D; x P    | x u D; x P    | x P
          x D         | x D; x P            | x u; x v      | x u; x v      | x v
          y E; x D    | y E; x D; x P       | x u; x v      | x u; x v      | x v
          x u         | x u; y S; x P       | x u; y S; x u | y S; x u      | y S; x u
          x D         | x D; y S; x u       | x u D; y S; x u | x D; y S; x u | y S; x u
          x D         | x D; x v            | x v           | x v           | x v
          x v         | x v; x P            | x v           | x v           | ''
          x D; x v    | x D; x v; x P       | x v; x v      | x v           | x v
          x D         | x D; y P            | y P; x u D    | y P; x u D    | y P
          """)
  void aFormerMemberGetsARuleOfWhoeverRestrictedTheRole(
      String delegated, String all, String requested, String stored, String ofPlatform) {
    RangerPolicy updated = policy(requested);
    DelegatedAuthors.keepAuthorForFormerMembers(takenOver(delegated, all), updated);
    assertThat(textOf(updated)).isEqualTo(stored);
    assertThat(textOf(DelegatedRules.withoutDelegatedRules(updated))).isEqualTo(ofPlatform);
  }

  @ParameterizedTest
  @CsvSource({"x D P, x u D P", "x D; x P, x u"})
  void anUnknownOriginIsRefused(String all, String requested) {
    assertThatThrownBy(
            () ->
                DelegatedAuthors.keepAuthorForFormerMembers(
                    takenOver("x D", all), policy(requested)))
        .hasMessageContaining("the same rule from the platform and from a delegated");
  }

  @Test
  void nobodyLeavesAnItemOfTwoOwners() {
    LeavingMembers.requireOneOwner(takenOver("x u", "x u; x P"), item -> true);
    assertThatThrownBy(
            () -> LeavingMembers.requireOneOwner(takenOver("x u", "x u P"), item -> true))
        .hasMessageContaining("Members cannot leave their role");
  }

  private static RangerPolicy takenOver(String delegated, String all) {
    RangerPolicy old = policy(delegated);
    DelegatedAuthors.setAuthor(old, Optional.of("eve"));
    RangerPolicy takenOver = policy(all);
    DelegatedAuthors.setAuthor(takenOver, Optional.empty());
    DelegatedAuthors.inheritRules(old, takenOver);
    return takenOver;
  }

  private static RangerPolicy policy(String text) {
    RangerPolicy policy = new RangerPolicy();
    policy.setPolicyType(RangerPolicy.POLICY_TYPE_ROWFILTER);
    policy.setRowFilterPolicyItems(
        Arrays.stream(text.split("; ", -1)).map(KeptRulesTest::item).toList());
    PolicyJson.fillAbsentLists(policy);
    return policy;
  }

  private static RangerRowFilterPolicyItem item(String text) {
    List<String> words = List.of(text.split(" ", -1));
    RangerRowFilterPolicyItem item = new RangerRowFilterPolicyItem();
    item.setRowFilterInfo(new RangerPolicyItemRowFilterInfo(words.get(0)));
    item.setUsers(words.stream().skip(1).filter(name -> name.matches("[a-z]")).toList());
    item.setRoles(words.stream().filter(name -> name.matches("[A-Z]")).toList());
    return item;
  }

  private static String textOf(RangerPolicy policy) {
    return policy.getRowFilterPolicyItems().stream()
        .map(
            item ->
                Stream.of(
                        List.of(item.getRowFilterInfo().getFilterExpr()),
                        item.getUsers(),
                        item.getRoles())
                    .flatMap(List::stream)
                    .collect(Collectors.joining(" ")))
        .collect(Collectors.joining("; "));
  }
}
