// The calls of the server, and the session of the user.

const TIMEOUT_MILLIS = 15_000;
const LOGIN_WITHOUT_LEADER_MILLIS = 5000;
const MAX_MESSAGE_BYTES = 32 << 20;
const UNAUTHENTICATED = 16;
const PERMISSION_DENIED = 7;

/** After these codes of gRPC, a change may still take effect: canceled, unknown, deadline, internal and unavailable. */
const OPEN_OUTCOMES = [1, 2, 4, 13, 14];

/** These errors have such a code, but precede any effect. */
const REJECTIONS = /^no leader|Use another member|not supported for learner/;

/** The answer of the call `session`: authentication, hasLeader, user and roles; in `jangada dev` nodes and control. */
export let session = {};

/** Sends the event `change` if the user or the need for a login changes, after `logout` if the user has logged out. */
export const sessionEvents = new EventTarget();

let base = 'api/';

/** Sends further calls to the node with this client URL. Only the nodes of `jangada dev` accept that. */
export function useNode(url) {
  base = url + '/console/api/';
}

const tooLarge = () =>
  Object.assign(new Error('The answer is too large for the console. Use the command line.'), {tooLarge: true});

/** Returns the error of a call whose outcome is unknown. */
const unanswered = message => Object.assign(new Error(message), {unknown: true});
const broken = () => unanswered('The connection to the server broke.');

/** Returns the response to a call, as soon as its headers have arrived. */
async function send(name, request, signal) {
  const token = name === 'login' ? null : sessionStorage.getItem('token');
  const headers = token ? {authorization: token} : {};
  let response;
  try {
    response = await fetch(base + name, {method: 'POST', body: JSON.stringify(request), headers, signal});
  } catch {
    throw unanswered('The server does not answer.');
  }
  if (response.ok) return response;
  const text = await response.text().catch(() => '');
  if (text.startsWith('{')) throw errorOf(JSON.parse(text));
  // A proxy can fail after it has passed the call on.
  if (response.status >= 500) throw unanswered(`The call has failed with the HTTP status ${response.status}.`);
  throw errorOf({message: text});
}

function errorOf(body) {
  const {message, code, grpc_code} = body.error?.message ? body.error : body;
  const text = message.replace(/^etcdserver: (mvcc: )?/, '').trim();
  const error = new Error(text.charAt(0).toUpperCase() + text.slice(1) + (text.endsWith('.') ? '' : '.'));
  error.denied = (code ?? grpc_code) === PERMISSION_DENIED;
  error.noLeader = text === 'no leader';
  error.unknown = OPEN_OUTCOMES.includes(code ?? grpc_code) && !REJECTIONS.test(text);
  if ((code ?? grpc_code) === UNAUTHENTICATED || /user name is empty|revision of auth store is old/.test(text)) {
    error.message = 'Log in first.';
    error.denied = true;
  }
  return error;
}

/** Returns the answer to a call. An answer with more than `maxBytes` fails with the property `tooLarge`. */
export async function call(name, request = {}, {timeout = TIMEOUT_MILLIS, maxBytes = MAX_MESSAGE_BYTES} = {}) {
  let text = '';
  for await (const part of parts(await send(name, request, AbortSignal.timeout(timeout)))) {
    text += part;
    if (text.length > maxBytes) throw tooLarge();
  }
  return JSON.parse(text);
}

/** Yields the messages of a stream, each with the length of its text. */
export async function* stream(name, request, signal) {
  let rest = '';
  for await (const part of parts(await send(name, request, signal))) {
    const lines = part.split('\n');
    lines[0] = rest + lines[0];
    rest = lines.pop();
    if (rest.length > MAX_MESSAGE_BYTES) throw tooLarge();
    for (const line of lines) {
      const message = JSON.parse(line);
      if (message.error) throw errorOf(message);
      yield [message.result, line.length];
    }
  }
  if (rest) throw broken();
}

async function* parts(response) {
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  const read = () => reader.read().catch(() => {
    throw broken();
  });
  try {
    for (let part = await read(); !part.done; part = await read()) yield part.value;
  } finally {
    reader.cancel().catch(() => {});
  }
}

/** Reads keys from the store of this member, which also works without a leader. */
export const range = (request, options) => call('range', {...request, serializable: true}, options);

export async function refreshSession(options) {
  const token = sessionStorage.getItem('token');
  const next = await call('session', {}, options);
  if (token !== sessionStorage.getItem('token')) return;
  const changed = next.user !== session.user || next.authentication !== session.authentication;
  session = next;
  if (changed) sessionEvents.dispatchEvent(new Event('change'));
}

export const needsLogin = () => session.authentication && !session.user;

export async function logIn(name, password) {
  // Without a leader, a member accepts a password that it has, but waits for a leader before it rejects one.
  const options = session.hasLeader ? {} : {timeout: LOGIN_WITHOUT_LEADER_MILLIS};
  const {token} = await call('login', {name, password}, options).catch(error => {
    throw error.noLeader || (error.unknown && !session.hasLeader)
      ? new Error('This member has not accepted the user and password. There is no leader, so it can accept only '
        + 'those that it already has. Check them, or repeat the login when there is a leader.')
      : error;
  });
  sessionStorage.setItem('token', token);
  await refreshSession();
}

/** Forgets the token at once. The promise fails if the cluster has not ended it. */
export function logOut() {
  const ended = call('logout');
  sessionStorage.removeItem('token');
  session = {authentication: true, hasLeader: session.hasLeader, nodes: session.nodes};
  sessionEvents.dispatchEvent(new Event('logout'));
  sessionEvents.dispatchEvent(new Event('change'));
  return ended;
}

/** Sends a command such as `/n1/stop` to `jangada dev`, or none. Returns the state of each process by its name. */
export async function controlNodes(command = '') {
  const response = await fetch(`${session.control}/nodes${command}`, {
    method: 'POST', headers: {authorization: session.secret}, signal: AbortSignal.timeout(5000),
  }).catch(() => {
    throw new Error('The command jangada dev does not answer. Start it, and reload this page.');
  });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}
