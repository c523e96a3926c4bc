// The client for the coordinator's JSON routes.

/**
 * Sends a request and returns the parsed JSON response. On failure, throws an Error with the server's message. The
 * error has the HTTP `status`, which is 0 if the coordinator did not answer, and the parsed response as `details`.
 */
export async function callApi(method, path, body, headers = {}) {
  let response;
  let text;
  try {
    response = await fetch(path, {
      method,
      headers: {'Content-Type': 'application/json', 'X-XSRF-HEADER': 'web', ...headers},
      body: body === undefined ? undefined : JSON.stringify(body),
    });
    text = await response.text();
  } catch {
    throw Object.assign(new Error('The coordinator does not answer.'), {status: 0, details: {}});
  }
  if (response.ok) {
    return JSON.parse(text);
  }
  let details = {};
  try {
    details = JSON.parse(text);
  } catch {
    // The body is not JSON, for example an error page of a proxy. The message then gives only the status.
  }
  const message = details.error || `The server answered with status ${response.status}.`;
  throw Object.assign(new Error(message), {status: response.status, details});
}

/** Returns a query string such as `?a=1&b=2` with the parameters that have a value; '' if none has a value. */
export function queryString(parameters) {
  const text = new URLSearchParams(Object.entries(parameters).filter(([, value]) => value || value === 0)).toString();
  return text ? `?${text}` : '';
}
