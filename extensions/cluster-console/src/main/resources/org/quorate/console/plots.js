// Series of the history as SVG. A negative value was not recorded.
import { html, svg } from './lit-html.js';
import { clock } from './format.js';

const TROUBLED = 1;

const timeOf = (history, step) => Date.parse(history.from) + 1000 * step * history.stepSeconds;

/** Splits values into runs `{kind, from, to}` that have the same `kindOf(value)`. */
function runs(values, kindOf) {
  const all = [];
  values.forEach((value, step) => {
    if (value < 0) return;
    const last = all.at(-1);
    if (last?.to === step && last.kind === kindOf(value)) last.to++;
    else all.push({ kind: kindOf(value), from: step, to: step + 1 });
  });
  return all;
}

const frame = (label, steps, shapes) =>
  html`<div class="lane">
    <svg role="img" aria-label=${label} viewBox="0 0 ${steps || 1} 53" preserveAspectRatio="none">${shapes}</svg>
  </div>`;

export function axis(history) {
  const tick = (quarter) => {
    const time = history ? clock(timeOf(history, (quarter * history.steps) / 4)) : '';
    return html`<span>${history?.steps < 100 ? time : time.slice(0, 5)}</span>`;
  };
  return html`<div class="axis" aria-hidden="true">${[0, 1, 2, 3].map(tick)}<span><b>now</b></span></div>`;
}

/** When a node was a member, or the cluster was quorate. `words` name the three values, for screen readers. */
export function lane(history, name, words) {
  const values = history?.series[name] ?? [];
  const all = runs(values, (value) => value);
  const looks = name === 'quorum' ? ['quorate', '', 'lost'] : ['in', 'in', 'out'];
  const line = (look, { from, to }, y) => svg`<path class=${look} d="M${from} ${y}H${to}"></path>`;
  const shapes = [
    ...runs(values, (value) => looks[value]).map((run) => line(run.kind, run, 27)),
    ...all.filter((run) => run.kind === TROUBLED).map((run) => line('sick', run, 39)),
  ];
  const story = all.slice(-5).map((run) => `${words[run.kind]} from ${clock(timeOf(history, run.from))}`);
  return frame(story.join(', ') || 'not recorded yet', values.length, shapes);
}

/** Returns the points of each recorded stretch, scaled to the highest value. */
function stretches(values, bottom, height) {
  const top = Math.max(1, ...values);
  return runs(values, () => true).map(({ from, to }) => {
    const heights = values.slice(from, to).map((value) => (bottom - (height * value) / top).toFixed(1));
    return { from, to, points: `${from},${heights[0]} ${heights.map((y, i) => `${from + i + 1},${y}`).join(' ')}` };
  });
}

export function curve(history, name, format) {
  const values = history?.series[name] ?? [];
  const shapes = stretches(values, 45, 34).map(({ from, to, points }) => svg`
    <polygon class="area" points="${from},45 ${points} ${to},45"></polygon>
    <polyline class="curve" points=${points}></polyline>`);
  const peak = `at most ${format(Math.max(...values))}`;
  return frame(peak, values.length, [svg`<title>${peak}</title>`, shapes]);
}

export const spark = (values) =>
  html`<svg class="spark" aria-hidden="true" viewBox="0 0 ${values.length || 1} 17" preserveAspectRatio="none">
    ${stretches(values, 16, 11).map(({ points }) => svg`<polyline points=${points}></polyline>`)}
  </svg>`;
