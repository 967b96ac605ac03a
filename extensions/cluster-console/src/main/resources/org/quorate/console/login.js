// Begins and ends the session.
import { html } from './lit-html.js';
import { api, attempt, KEY } from './api.js';
import { openDialog } from './dialog.js';
import { connect } from './live.js';
import { field, problemNotes, submitting } from './parts.js';
import { set, state } from './state.js';

const LINK = '#login=';
const model = {};
let closeDialog;

/** Logs in with the link in the address, or continues the session of this browser. */
export function startSession() {
  addEventListener('hashchange', () => location.hash.startsWith(LINK) && useLink());
  addEventListener('storage', ({ key }) => key === KEY && resume());
  return location.hash.startsWith(LINK) ? useLink() : resume();
}

export const logOut = () => api('DELETE /sessions/current').finally(() => location.reload());

async function useLink() {
  const link = location.hash;
  history.replaceState(null, '', location.pathname);
  await logIn(link);
  if (model.problem) await resume();
}

async function resume() {
  const session = await api('GET /sessions/current').catch(() => ({}));
  if (session.role) return begin(session);
  set(state.session, { role: state.session.role ?? null, hasPassword: session.hasPassword });
  closeDialog ??= openDialog('Log in', form, { onClose: reopen });
}

/** Nothing works without a session, so Escape does not dismiss the dialog. */
function reopen() {
  if (closeDialog) closeDialog = openDialog('Log in', form, { onClose: reopen });
}

function logIn(secret) {
  const linkToken = secret.split(LINK)[1]?.trim();
  return attempt(model, async () => {
    const session = await api('POST /sessions', linkToken ? { linkToken } : { password: secret });
    localStorage.setItem(KEY, session.key);
    begin(session);
  });
}

function begin(session) {
  closeDialog?.();
  closeDialog = null;
  if (!state.status) state.heardAt = Date.now();
  set(state, { session });
  connect(resume);
}

function form() {
  const label = state.session.hasPassword ? 'Password or login link' : 'Login link';
  return html`<form @submit=${submitting(({ secret }) => logIn(secret))}>
    <div class="body">
      <p>To get a link, run <code>quorate --data-dir D console</code> on the node.</p>
      ${field({ name: 'secret', label, type: 'password' })} ${problemNotes(model.problem)}
    </div>
    <footer><button class="button">Log in</button></footer>
  </form>`;
}
