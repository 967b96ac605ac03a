// Requests to the node.
import { isStale, set } from './state.js';

/** The name under which all tabs of this console share the key of the session. */
export const KEY = `quorate-key ${location.pathname}`;

export const sessionKey = () => localStorage.getItem(KEY) ?? 'none';

/** Encodes the values in a path: route`DELETE /nodes/${name}`. */
export const route = (parts, ...values) => String.raw(parts, ...values.map(encodeURIComponent));

/** Sends a request such as 'GET /cluster'. Rejects with a problem, which has `title` and `problems`. */
export async function api(request, body, version) {
  const [method, path] = request.split(' ');
  const headers = { 'X-Quorate': sessionKey(), 'Content-Type': 'application/json' };
  if (version !== undefined) headers['If-Match'] = `"${version}"`;
  const response = await fetch(`api/v1${path}`, { method, headers, body: JSON.stringify(body) }).catch(() => {
    throw { title: 'the node does not answer; if this was a change, check whether it was made', problems: [] };
  });
  const answer = response.status === 204 ? {} : await response.json();
  if (!response.ok) throw answer;
  return answer;
}

/** Runs `action` unless `model` is busy, and keeps its failure in `model.problem`. */
export async function attempt(model, action) {
  if (model.busy) return;
  set(model, { busy: true, problem: null });
  try {
    await action();
  } catch (problem) {
    if (problem instanceof Error) throw problem;
    set(model, { problem });
  } finally {
    set(model, { busy: false });
  }
}

const MAX_ANSWERS = 500;
const RETRY_MILLIS = 5000;
const answers = new Map();

/** Returns the last `{value}` or `{problem}` of a GET request, and repeats the request when `revision` has changed. */
export function load(request, revision) {
  if (!answers.has(request)) answers.set(request, { retryAt: 0 });
  if (answers.size > MAX_ANSWERS) answers.delete(answers.keys().next().value);
  const answer = answers.get(request);
  if (!answer.busy && !isStale() && (answer.revision !== revision || Date.now() > answer.retryAt)) {
    Object.assign(answer, { busy: true, revision, retryAt: Infinity });
    api(request).then(
      (value) => set(answer, { busy: false, value, problem: null }),
      (problem) => set(answer, { busy: false, value: null, problem, retryAt: Date.now() + RETRY_MILLIS }),
    );
  }
  return answer;
}
