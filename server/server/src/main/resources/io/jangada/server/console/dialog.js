// Dialogs that ask for a confirmation, and the notice of the result.
import {logIn, logOut} from './api.js';
import {button, h, hint} from './dom.js';

let noticeTimer;

function notify(text) {
  const notice = document.getElementById('notice');
  notice.textContent = text;
  clearTimeout(noticeTimer);
  noticeTimer = setTimeout(() => notice.textContent = '', 8000);
}

export const field = (label, input) => h('label.field', null, h('span', null, label), input);

/**
 * Opens a dialog, and runs the action only if the user confirms. If the action fails, the dialog stays open with the
 * reason.
 *
 * @param action gets a signal that aborts when the dialog closes, and returns the text of the notice
 */
export function confirm({title, content, verb, danger, action}) {
  const closed = new AbortController();
  const failure = h('p.problem', {role: 'alert'});
  const submit = h(danger ? 'button.danger' : 'button.primary', {type: 'submit'}, verb);
  const onsubmit = async event => {
    event.preventDefault();
    if (submit.ariaDisabled) return;
    submit.ariaDisabled = 'true';
    failure.textContent = '';
    try {
      notify(await action(closed.signal));
      dialog.close();
    } catch (error) {
      failure.textContent = error.message + (error.unanswered ? ' The action may have taken effect.' : '');
      if (!dialog.open) notify(`${verb}: ${failure.textContent}`);
    }
    submit.ariaDisabled = null;
  };
  const dialog = h('dialog', {'aria-label': title}, h('form', {onsubmit, method: 'dialog'},
    h('h2', null, title), content, failure,
    h('div.tools', null, button('Cancel', () => dialog.close()), submit)));
  dialog.addEventListener('close', () => {
    closed.abort();
    dialog.remove();
  });
  document.body.append(dialog);
  dialog.showModal();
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

/** Returns the content of a view that needs a user. */
export const endSession = () => logOut()
  .catch(error => error.denied || notify(`The token may stay valid until it expires. ${error.message}`));

export const loginPrompt = what => h('section.panel.empty', null,
  hint(`This cluster has users. Log in to see ${what}.`), button('Log in', askForLogin, {class: 'primary'}));
