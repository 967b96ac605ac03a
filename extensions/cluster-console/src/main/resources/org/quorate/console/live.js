// Keeps the state up to date.
import { sessionKey } from './api.js';
import { set, state } from './state.js';
import { openStream } from './stream.js';

const MAX_SAMPLES = 30;

/** The last samples, for the small plots of the links. */
export const samples = [];

let worker;
let stopOwnStream;

function apply({ name, data, at }) {
  if (name === 'lost') set(state, { lost: true });
  else if (name === 'sample') set(state, { sample: data, heardAt: at, lost: false });
  else set(state, { [name]: data });
  if (name === 'sample' && samples.push(data) > MAX_SAMPLES) samples.shift();
}

function startWorker() {
  const rules = { createScriptURL: () => new URL('worker.js', import.meta.url).href };
  const policy = window.trustedTypes?.createPolicy('quorate', rules) ?? rules;
  const { port } = new SharedWorker(policy.createScriptURL(''), { type: 'module' });
  addEventListener('pagehide', () => port.postMessage(null));
  addEventListener('pageshow', () => port.postMessage(sessionKey()));
  return port;
}

/** Receives events with the present session, and calls `onLogout` when that has ended. */
export function connect(onLogout) {
  const receive = (event) => (event.name === 'logout' ? onLogout() : apply(event));
  if (window.SharedWorker) {
    worker ??= startWorker();
    worker.onmessage = ({ data }) => receive(data);
    worker.postMessage(sessionKey());
  } else {
    document.onvisibilitychange = () => connect(onLogout);
    stopOwnStream?.();
    if (!document.hidden) stopOwnStream = openStream(sessionKey(), receive);
  }
}
