// The first page: what needs attention, the nodes, and what has happened.
import { html } from './lit-html.js';
import { eventList } from './activity.js';
import { cancelWait, lowerExpectedVotes } from './edits.js';
import { moment, sentence } from './format.js';
import { showNode } from './node-details.js';
import { nodesPanel } from './nodes.js';
import { button, changeButton, facts, note, panel, when } from './parts.js';
import { state } from './state.js';

const LAST_RESORTS = {
  expected: ['Lower expected votes…', lowerExpectedVotes],
  'cancel-wait': ['Stop waiting…', cancelWait],
};

export function overviewPage() {
  const { band, notes, remedies } = state.status.overview;
  const advice = () => panel('How to get quorum back', html`<div class="why"><ol>${remedies.map(remedy)}</ol></div>`);
  const activity = html`${eventList(state.activity.events)}<footer><a href="#activity">All activity</a></footer>`;
  return html`${when(band === 'no-quorum', advice)}
    ${when(notes.length && band !== 'looking', () => html`<div class="notes">${notes.map(attention)}</div>`)}
    ${nodesPanel()}
    <div class="columns">${panel('Activity', activity)} ${panel('Cluster', clusterFacts())}</div>`;
}

function attention({ severity, title, since, detail, nodeId }) {
  const text = html`<b>${title}${since ? ` since ${moment(since)}` : ''}.</b> ${sentence(detail)}`;
  return note(severity, text, when(nodeId, () => button('Details', () => showNode(nodeId), 'text')));
}

function remedy({ title, detail, action }) {
  const lastResort = () => changeButton(...LAST_RESORTS[action], { look: 'text', needsQuorum: false });
  return html`<li><span><b>${title}.</b><small>${sentence(detail)} ${when(action, lastResort)}</small></span></li>`;
}

function clusterFacts() {
  const { cluster, config, ringId } = state.status;
  return facts({
    Configuration: `version ${cluster.configVersion}`,
    Encryption: `${config.cipher}, ${config.hash}`,
    Ring: ringId,
    'Token timeout': `${config.effectiveTokenMillis} ms`,
  });
}
