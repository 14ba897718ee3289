// Dialogs that ask for a confirmation, and the notice of the result.
import {logIn, logOut, session} from './api.js';
import {button, h, hint, repeat} from './dom.js';

let noticeTimer;

export function notify(text) {
  const notice = document.getElementById('notice');
  notice.textContent = text;
  clearTimeout(noticeTimer);
  noticeTimer = setTimeout(() => notice.textContent = '', 8000);
}

export const field = (label, input) => h('label.field', null, h('span', null, label), input);

/** Closes the dialogs of the previous user. */
export const closeDialogs = () => document.querySelectorAll('dialog:not(:has([type=password]))')
  .forEach(dialog => dialog.close());

/**
 * Opens and returns a dialog, and runs the action only if the user confirms. If the action fails, the dialog stays
 * open with the reason.
 *
 * @param action gets a signal that aborts when the dialog closes, and returns the text of the notice
 * @param ifUnknown the advice for an unknown outcome; none if the action changes nothing
 * @param outcome is called each second after an unknown outcome. It returns the text of the notice once the action has
 *     taken effect
 */
export function confirm({title, content, verb, danger, action, ifUnknown, outcome}) {
  const closed = new AbortController();
  const {user} = session;
  const failure = h('p.problem', {role: 'alert'});
  const submit = h(danger ? 'button.danger' : 'button.primary', {type: 'submit'}, verb);
  let isUnknown = false;
  // The result can arrive after a logout.
  const report = text => (!user || user === session.user) && notify(text);
  // The action can remove the button that has opened the dialog.
  const section = document.activeElement.closest('[tabindex="-1"]');
  const succeeded = text => {
    report(text);
    if (!dialog.open) return;
    dialog.close();
    section?.focus({preventScroll: true});
  };
  const onsubmit = async event => {
    event.preventDefault();
    if (submit.ariaDisabled) return;
    submit.ariaDisabled = 'true';
    failure.textContent = '';
    try {
      succeeded(await action(closed.signal));
    } catch (error) {
      // A rejected repetition says nothing about the first attempt.
      isUnknown = Boolean(ifUnknown) && !error.settles && (isUnknown || error.unknown);
      failure.textContent = isUnknown ? `The outcome is unknown. ${error.message} ${ifUnknown}` : error.message;
      if (!dialog.open) report(`${verb}: ${failure.textContent}`);
    }
    submit.ariaDisabled = null;
  };
  if (outcome) {
    repeat(closed.signal, 1000, async () => {
      const text = isUnknown && !submit.ariaDisabled && await outcome().catch(() => null);
      if (text) succeeded(text);
    });
  }
  const dialog = h('dialog', {'aria-label': title}, h('form', {onsubmit, method: 'dialog'},
    h('h2', null, title), content, failure,
    h('div.tools', null, button('Cancel', () => dialog.close()), submit)));
  dialog.addEventListener('close', () => {
    closed.abort();
    dialog.remove();
  });
  document.body.append(dialog);
  dialog.showModal();
  return dialog;
}

export function askForLogin() {
  const name = h('input', {name: 'user', autocomplete: 'username', required: true, autocapitalize: 'off'});
  const password = h('input', {name: 'password', type: 'password', autocomplete: 'current-password'});
  confirm({
    title: 'Log in',
    content: [field('User', name), field('Password', password)],
    verb: 'Log in',
    action: async () => {
      await logIn(name.value, password.value);
      return `You are logged in as ${name.value}.`;
    },
  });
}

export const endSession = () => logOut()
  .catch(error => error.denied || notify(`The token may stay valid until it expires. ${error.message}`));

/** Returns the content of a view that needs a user. */
export const loginPrompt = what => h('section.panel.empty', null,
  hint(`This cluster has users. Log in to see ${what}.`), button('Log in', askForLogin, {class: 'primary'}));
