// The one place that decides whether data on the page is live, stale or unknown, and shows its source and age.
import {call, session} from './api.js';
import {clock, exact, h, repeat, update} from './dom.js';
import {cluster, clusterEvents, nameOf} from './members.js';

const MAX_AGE_MILLIS = 8000;
const LABELS = {live: 'Live', stale: 'Stale', unknown: 'Unknown'};

/**
 * The data of one part of a view, below a line with its state. The state is computed for each display, so data
 * becomes stale unless something confirms it.
 */
export class Reading {
  #line = h('p.state');
  #body = h('div.view');
  #options;

  /** The `member` and the `time` of the data, and for data of the store its `revision`; null without data. */
  #origin = null;
  #error = null;

  /** The load in progress, with its `member`. A later one replaces it. */
  #loading = null;

  element = h('div.reading', null, this.#line, this.#body);
  data = null;

  /**
   * @param signal ends the reading
   * @param options `render` gets the data and the error, and returns the content; the data is null if it is unknown.
   *     `ofStore`: the data is only as current as the store of its member.
   *     `byRevision`: it changes only with the revision. `once`: it is read again only on request.
   *     `isOpen` returns whether a stream still delivers it. `maxAgeMillis` is the time until it becomes stale.
   */
  constructor(signal, options) {
    this.#options = {maxAgeMillis: MAX_AGE_MILLIS, ...options};
    clusterEvents.addEventListener('change', () => this.#showState(), {signal});
    signal.addEventListener('abort', () => this.#loading?.abort());
    this.#showState();
  }

  /** Forgets the data, because the view has other parameters. The content stays dimmed until the next result. */
  reset() {
    this.#loading?.abort();
    this.#loading = this.#origin = this.#error = this.data = null;
    this.#showState();
  }

  /** Reads the data. The step gets a signal that aborts when its result is not needed. */
  async load(step) {
    this.#loading?.abort();
    const origin = {member: cluster.self?.id, time: Date.now()};
    const {signal} = this.#loading = Object.assign(new AbortController(), {member: origin.member});
    try {
      if (this.#options.byRevision) {
        const {header} = await call('status');
        Object.assign(origin, {member: header.member_id, revision: exact(header.revision)});
      }
      const data = await step(signal);
      if (!signal.aborted) this.set(data, origin);
    } catch (error) {
      if (!signal.aborted) this.fail(error);
    }
    if (!signal.aborted) this.#loading = null;
  }

  /** Repeats the load with this pause, unless the data is known to be unchanged. */
  follow(signal, pauseMillis, step) {
    repeat(signal, pauseMillis, () => {
      // A paused member does not end its load, so the next member must not wait for that.
      const isLoading = this.#loading && this.#loading.member === cluster.self?.id;
      if (!isLoading && !this.#isConfirmed()) this.load(step);
    });
  }

  set(data, origin) {
    this.data = data;
    this.#origin = origin;
    this.#error = null;
    this.draw();
  }

  /** Records why the data is not current. A user without the permission must not keep it. */
  fail(error) {
    this.#error = error;
    if (error.denied) this.#origin = this.data = null;
    this.draw();
  }

  draw() {
    update(this.#body, this.#options.render(this.data, this.#error));
    this.#showState();
  }

  /** Returns whether the latest state of the cluster shows that the data still holds. */
  #isConfirmed() {
    const origin = this.#origin;
    if (!origin || this.#error || cluster.error || origin.member !== cluster.self?.id) return false;
    return this.#options.isOpen?.() ?? exact(cluster.self?.status.header.revision) <= origin.revision;
  }

  /** Returns why the data is not live, or null. */
  #doubt() {
    const {ofStore, byRevision, once, maxAgeMillis} = this.#options;
    if (this.#error) return this.#error.message;
    if (!this.#origin) return 'Loading …';
    const {member, time} = this.#origin;
    if (ofStore && cluster.error) return cluster.error.message;
    if (member && cluster.self && member !== cluster.self.id) return 'The page has moved to another member.';
    if (ofStore && !session.hasLeader) return 'This member has no leader, so it may lack changes.';
    if (ofStore && cluster.lags) return 'This member lags behind the others.';
    if (once && byRevision && cluster.self && !this.#isConfirmed()) return 'The store has changed since.';
    if (Date.now() - time <= maxAgeMillis) return null;
    return once ? 'The page does not refresh this.' : 'A newer answer is overdue.';
  }

  #showState() {
    const origin = this.#origin;
    if (this.#isConfirmed() && session.hasLeader && !cluster.lags) origin.time = Math.max(origin.time, cluster.time);
    const doubt = this.#doubt();
    const state = !origin ? 'unknown' : doubt ? 'stale' : 'live';
    this.element.dataset.state = state;
    this.element.ariaBusy = origin || this.#error ? null : 'true';
    update(this.#line, h('b', null, LABELS[state]),
      origin && ` · from ${nameOf(origin.member)}`,
      state === 'stale' && ` at ${clock(origin.time)}, ${age(origin.time)} ago`,
      doubt && [' · ', h(this.#error ? 'span.problem' : 'span', null, doubt)]);
  }
}

function age(time) {
  const seconds = Math.max(0, Math.round((Date.now() - time) / 1000));
  return seconds < 120 ? `${seconds} s` : `${Math.round(seconds / 60)} min`;
}
