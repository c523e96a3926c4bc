package io.nyala.security.ranger.policy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads the author and the editor from the stored forms of a policy. */
final class DelegatedAuthorsTest {
  /** A row filter as it is stored. Releases without authors wrote no options. */
  private static final String STORED =
      """
      {"id":7,"guid":"g","isEnabled":true,"createdBy":"etl","updatedBy":"etl","version":2,%s
      "service":"nyala_hive","name":"own rows","policyType":2,"policyPriority":0,
      "resources":{"database":{"values":["sales"]},"table":{"values":["orders"]}},
      "rowFilterPolicyItems":[{"users":["sam","ida"],"accesses":[{"type":"select","isAllowed":true}],
      "rowFilterInfo":{"filterExpr":"id in (select id from hr.salaries)"}}]}""";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                                | | etl
          "options":{},                     | | etl
          "options":{"nyala.editor":"eve"}, | | eve
          "options":{"nyala.author":"eve"}, | eve | eve
          """)
  void removingAMemberKeepsTheAuthorAndTheEditor(String options, String author, String editor) {
    RangerPolicy old = PolicyJson.read(STORED.formatted(options), RangerPolicy.class);
    String forged = "\"options\":{\"nyala.author\":\"hue\",\"nyala.editor\":\"hue\"},";
    RangerPolicy updated =
        PolicyJson.read(STORED.formatted(forged).replace(",\"ida\"", ""), RangerPolicy.class);
    assertThat(DelegatedAuthors.onlyRemovesMembers(old, updated)).isTrue();

    DelegatedAuthors.keepAuthor(old, updated);
    updated.setUpdatedBy("admin");
    assertThat(DelegatedAuthors.authorOf(updated)).isEqualTo(Optional.ofNullable(author));
    assertThat(DelegatedAuthors.editorOf(updated)).contains(editor);

    DelegatedAuthors.setAuthor(updated, Optional.empty());
    assertThat(DelegatedAuthors.editorOf(updated)).contains("admin");
  }

  @ParameterizedTest
  @CsvSource({"x", "{}"})
  void anUnreadableListOfInheritedRulesLeavesNoRuleToThePlatform(String option) {
    RangerPolicy policy =
        PolicyJson.read(
            """
            {"policyType":2,"options":{"nyala.inherited":"%s"},
            "rowFilterPolicyItems":[{"users":["sam"],"rowFilterInfo":{"filterExpr":"true"}}]}"""
                .formatted(option),
            RangerPolicy.class);
    assertThat(DelegatedAuthors.authorOfDelegatedRules(policy)).hasValue("");
    assertThat(DelegatedRules.withoutDelegatedRules(policy).getRowFilterPolicyItems()).isEmpty();
  }

  @Test
  void anInheritedRuleWithAMacroStaysDelegatedInTheEngine() {
    RangerPolicy old =
        PolicyJson.read(
            STORED
                .formatted("\"options\":{\"nyala.author\":\"eve\"},")
                .replace("id in", "'${{USER._name}}' in"),
            RangerPolicy.class);
    RangerPolicy takenOver = PolicyJson.copy(old, RangerPolicy.class);
    DelegatedAuthors.setAuthor(takenOver, Optional.empty());
    DelegatedAuthors.inheritRules(old, takenOver);
    var filter = takenOver.getRowFilterPolicyItems().get(0).getRowFilterInfo();
    filter.setFilterExpr(PolicyMacros.hideMacrosFromRanger(filter.getFilterExpr()));
    assertThat(DelegatedRules.withoutDelegatedRules(takenOver).getRowFilterPolicyItems()).isEmpty();
  }
}
