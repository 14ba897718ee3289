// Selects the view by the address, and shows the session and the problems of the whole cluster.
import {needsLogin, session, sessionEvents} from './api.js';
import {showCluster} from './cluster.js';
import {askForLogin, closeDialogs, endSession} from './dialog.js';
import {button, h, update} from './dom.js';
import {showKeys} from './keys.js';
import {showLeases} from './leases.js';
import {showLoad} from './load.js';
import {cluster, clusterEvents, followCluster, indexPercent} from './members.js';

/** A view gets its element and a signal for its end. It may return a function that gets each new address. */
const VIEWS = new Map([['cluster', showCluster], ['load', showLoad], ['keys', showKeys], ['leases', showLeases]]);

/** The threshold of the alert JangadaIndexNearlyFull. */
const NEARLY_FULL_PERCENT = 80;

let shown = null;

/** Counts the logouts in this tab. Each entry of its history has the count of its first visit. */
const logouts = () => Number(sessionStorage.getItem('logouts'));

/** An address from before a logout loses its parameters, because they name keys. */
function forgetOldAddress() {
  const isOld = history.state !== null && history.state !== logouts();
  history.replaceState(logouts(), '', isOld ? location.hash.replace(/\?.*/s, '') : undefined);
}

function navigate() {
  forgetOldAddress();
  const [wanted, query] = location.hash.slice(1).split(/\?(.*)/s);
  const name = VIEWS.has(wanted) ? wanted : 'cluster';
  if (shown?.name !== name) {
    shown?.end.abort();
    document.getElementById('notice').textContent = '';
    const end = new AbortController();
    const view = h('div.view');
    document.getElementById('view').replaceChildren(view);
    shown = {name, end, visit: VIEWS.get(name)(view, end.signal)};
  }
  shown.visit?.(new URLSearchParams(query));
  for (const link of document.querySelectorAll('header nav a')) {
    link.ariaCurrent = link.hash === '#' + name ? 'page' : null;
    if (link.ariaCurrent) document.title = `${link.textContent} · Jangada console`;
  }
}

function showState() {
  update(document.getElementById('session'),
    h('span.hint', null, cluster.self && `Connected to ${cluster.self.name}`, session.user && ` as ${session.user}`),
    needsLogin() && button('Log in', askForLogin), session.user && button('Log out', endSession));
  update(document.getElementById('banner'), warning());
}

function warning() {
  if (cluster.error && !cluster.error.denied) {
    return `${cluster.error.message} The page shows the last known state, and keeps trying.`;
  }
  if (session.hasLeader !== false) return indexWarning();
  const voters = cluster.members.filter(member => member.voter).length;
  return 'There is no leader. '
    + (voters > 0 ? `An election needs ${Math.floor(voters / 2) + 1} of the ${voters} voters. ` : '')
    + 'Until then, writes fail, and the keys shown may be outdated.'
    + (needsLogin() ? ' You can log in with a password that this member already has.' : '');
}

function indexWarning() {
  const percent = indexPercent();
  if (percent < NEARLY_FULL_PERCENT) return null;
  return `The index uses ${percent} % of its memory. ${percent < 100 ? 'At 100 %, puts fail.' : 'Puts fail.'} `
    + 'Delete keys, or raise JANGADA_MEMORY on every member.';
}

sessionEvents.addEventListener('logout', () => sessionStorage.setItem('logouts', logouts() + 1));
// A new user must not see the data of the previous one.
sessionEvents.addEventListener('change', () => {
  closeDialogs();
  shown?.end.abort();
  shown = null;
  navigate();
  showState();
});
clusterEvents.addEventListener('change', showState);
window.addEventListener('hashchange', navigate);
followCluster();
