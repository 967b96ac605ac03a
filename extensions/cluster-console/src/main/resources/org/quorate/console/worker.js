// One event stream for all tabs: a browser opens only six connections to a server.
import { openStream } from './stream.js';

const tabs = new Set();
/** The newest event of each name, in order of arrival. */
const latest = new Map();
let stream;

function broadcast(event) {
  latest.delete(event.name);
  latest.set(event.name, event);
  tabs.forEach((tab) => tab.postMessage(event));
}

function join(tab, key) {
  if (stream?.key !== key || latest.has('logout')) {
    stream?.stop();
    latest.clear();
    stream = { key, stop: openStream(key, broadcast) };
  }
  tabs.add(tab);
  latest.forEach((event) => tab.postMessage(event));
}

// A tab sends the key of its session, and null when it closes.
self.onconnect = ({ ports: [tab] }) => {
  tab.onmessage = ({ data: key }) => (key ? join(tab, key) : tabs.delete(tab));
};
