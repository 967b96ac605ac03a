// Modal dialogs. The browser keeps the focus inside, closes them on Escape, and returns the focus.
import { html, nothing, render } from './lit-html.js';
import { attempt } from './api.js';
import { button, field, outcome, problemNotes, submitButton, submitting, when } from './parts.js';
import { onUpdate, operation } from './state.js';

/** Shows `view(close)` and keeps it up to date. Returns `close`. */
export function openDialog(title, view, { onClose, look = '' } = {}) {
  const dialog = document.createElement('dialog');
  const close = () => dialog.close();
  const draw = () => render(html`<section><header><h2>${title}</h2></header>${view(close)}</section>`, dialog);
  const stopDrawing = onUpdate(draw);
  dialog.className = `dialog ${look}`;
  dialog.setAttribute('aria-label', title);
  dialog.onclose = () => {
    stopDrawing();
    dialog.remove();
    onClose?.();
  };
  document.body.append(dialog);
  draw();
  dialog.showModal();
  return close;
}

export function tell(title, text) {
  openDialog(title, (close) => html`<div class="body"><p>${text}</p></div><footer>${button('Close', close)}</footer>`);
}

/** A field for words that confirm a dangerous change; see checkConfirmation. */
export const confirmation = (words) => when(words, () => field({ name: 'typed', label: `Type “${words}” to confirm` }));

export function checkConfirmation(words, { typed }) {
  if (words && typed.trim() !== words) throw { title: `type “${words}” exactly`, problems: [] };
}

/**
 * Asks for `fields` and passes their values, and a function that closes the dialog, to `action`. If that starts an
 * operation, the dialog stays open and shows it.
 */
export function ask({ title, text, fields = [], confirm, verb }, action) {
  const model = {};
  const submit = (values, close) =>
    attempt(model, async () => {
      checkConfirmation(confirm, values);
      model.id = (await action(values, close))?.id;
      if (!model.id) close();
    });
  const questions = () => [when(text, () => html`<p>${text}</p>`), fields.map(field), confirmation(confirm)];
  openDialog(title, (close) => html`<form @submit=${submitting((values) => submit(values, close))}>
    <div class="body">${model.id ? outcome(operation(model.id)) : questions()} ${problemNotes(model.problem)}</div>
    <footer>${button(model.id ? 'Close' : 'Cancel', close)} ${model.id ? nothing : submitButton(verb)}</footer>
  </form>`);
}
