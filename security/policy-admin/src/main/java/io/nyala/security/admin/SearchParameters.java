package io.nyala.security.admin;

import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Map;
import org.apache.ranger.plugin.util.SearchFilter;

/**
 * The search criteria and paging parameters of a request that lists objects. Both are read from the
 * request's query string. The parameter names are those of Ranger, for example {@code serviceName},
 * {@code policyNamePartial}, {@code resource:database}, {@code user}, {@code sortBy}.
 */
record SearchParameters(SearchFilter filter, int startIndex, int pageSize) {
  /**
   * Names of the query parameters for sorting and paging. Every REST method that returns a list
   * accepts them, and declares them with {@link ReadsParameters}.
   */
  static final String PAGE_PARAMETERS = "sortBy,sortType,startIndex,pageSize";

  /**
   * Names of the query parameters that filter policies. REST methods declare them with {@link
   * ReadsParameters}. The parameter for the service name is not included.
   */
  static final String POLICY_PARAMETERS =
      "policyName,policyNamePartial,policyType,zoneName,user,group,role,isEnabled,"
          + "resource:database,resource:table,resource:column,resource:udf,resource:url";

  static SearchParameters of(HttpServletRequest request) {
    SearchFilter filter = new SearchFilter();
    for (Map.Entry<String, String[]> parameter : request.getParameterMap().entrySet()) {
      filter.setParam(parameter.getKey(), parameter.getValue()[0]);
    }
    filter.setSortBy(request.getParameter(SearchFilter.SORT_BY));
    filter.setSortType(request.getParameter("sortType"));
    return new SearchParameters(
        filter,
        intParameter(request, SearchFilter.START_INDEX, 0),
        intParameter(request, SearchFilter.PAGE_SIZE, Integer.MAX_VALUE));
  }

  private static int intParameter(HttpServletRequest request, String name, int defaultValue) {
    String text = request.getParameter(name);
    if (text == null || text.isBlank()) {
      return defaultValue;
    }
    try {
      return Math.max(0, Integer.parseInt(text.trim()));
    } catch (NumberFormatException e) {
      throw io.nyala.security.admin.store.PolicyAdminException.invalidRequest(
          name + ": '" + text + "' is not a number");
    }
  }

  <T> List<T> selectPage(List<T> found) {
    return found.stream().skip(startIndex).limit(pageSize).toList();
  }
}
