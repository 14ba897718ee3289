// The view Load: charts of the last hour, the usage by prefix, and the slow requests.
import {call, needsLogin} from './api.js';
import {brief, decode, parse, show} from './bytes.js';
import {address, button, clock, count, counted, h, hint, panel, rounded, size, table} from './dom.js';
import {addressOf} from './keys.js';
import {Reading} from './reading.js';
import uPlot from './uplot.js';

const HEIGHT = 170;
const TWO_DECIMALS = {minimumFractionDigits: 2, maximumFractionDigits: 2};
const DASHED = [5, 4];
const POWERS_OF_2 = Array.from({length: 50}, (unused, i) => 2 ** i);
const milliseconds = value => rounded(value) + ' ms';

/** A series has its name in the answer of the server, its label, its color, and its dashes. */
const CHARTS = [
  ['Requests per second', rounded, [
    ['reads', 'reads', '--applied'], ['writes', 'writes', '--write'], ['failed', 'failed', '--bad', DASHED]]],
  ['Latency', milliseconds, [
    ['read50', 'read median', '--applied', DASHED], ['read99', 'read 99 %', '--applied'],
    ['write50', 'write median', '--write', DASHED], ['write99', 'write 99 %', '--write']]],
  ['Time to sync the log', milliseconds, [['sync50', 'median', '--good', DASHED], ['sync99', '99 %', '--good']]],
  ['Size of the store', size, [['store', 'on disk', '--applied'], ['used', 'in use', '--good', DASHED]]],
];

const orDash = (format, value) => value == null ? '–' : format(value);
const clockOfSeconds = seconds => clock(seconds * 1000);
const color = name => () => getComputedStyle(document.documentElement).getPropertyValue(name);

export function showLoad(view, signal) {
  const boxes = CHARTS.map(() => h('div', {role: 'group'}));
  let prefix = '';
  const history = new Reading(signal, {render: data => data && drawHistory(data)});
  // A measurement scans the index, so it is not repeated without a request of the user.
  const usage = new Reading(signal, {ofStore: true, once: true, render: answer => [
    prefix && h('nav.path', {'aria-label': 'Prefix'},
      h('a.key', {href: '#load'}, 'all keys'), h('a.key', {href: addressOf({prefix})}, brief(prefix))),
    answer && usageOf(prefix, answer)]});
  const slow = new Reading(signal, {render: (answer, error) => answer ? slowRequests(answer)
    : error?.denied && hint('Only users with the role root see slow requests.')});
  view.append(history.element,
    h('div.charts', null, CHARTS.map(([title], i) => panel(title, null, boxes[i]))),
    panel('Usage by prefix', button('Measure again', measure), h('div', {id: 'usage'}, usage.element)),
    panel('Slow requests', null, h('div', {id: 'slow'}, slow.element)));
  const charts = CHARTS.map((chart, i) => createChart(chart, boxes[i], signal));

  function drawHistory(data) {
    charts.forEach(draw => draw(data));
    return hint('The requests that clients have sent to this member, and its disk, in the last hour. ',
      data.time.length === 0 ? 'The first values appear in a few seconds.' : 'Each point covers 5 seconds.');
  }

  function measure() {
    usage.reset();
    if (needsLogin()) usage.fail(new Error('Log in to see the usage.'));
    else usage.load(() => call('usage', {prefix: btoa(prefix)}));
  }

  history.follow(signal, 2500, () => call('load'));
  slow.follow(signal, 2500, () => call('slow'));
  return parameters => {
    prefix = parse(parameters.get('prefix') ?? '');
    measure();
  };
}

/** Returns the function that draws a history. Without a pointer on the chart, the legend has the latest values. */
function createChart([, format, series], box, signal) {
  const axis = {stroke: color('--muted'), grid: {stroke: color('--line'), width: 1}, ticks: {show: false}};
  const chart = new uPlot({
    width: box.clientWidth,
    height: HEIGHT,
    legend: {markers: {dash: (plot, i) => series[i - 1]?.[3] ? 'dashed' : 'solid'}},
    cursor: {drag: {x: false}, y: false},
    scales: {
      x: {range: (plot, min, max) => max === null ? [null, null] : [Math.min(min, max - 60), max]},
      y: {range: (plot, min, max) => [0, max > 0 ? max * 1.1 : 1]},
    },
    axes: [
      {...axis, space: 80, size: 28, values: (plot, times) => times.map(clockOfSeconds)},
      {...axis, size: 68, values: (plot, values) => values.map(format), ...(format === size && {incrs: POWERS_OF_2})}],
    series: [
      {label: 'time', value: (plot, time) => orDash(clockOfSeconds, time ?? plot.data[0].at(-1))},
      ...series.map(([, label, stroke, dash]) => ({
        label, dash, stroke: color(stroke), width: 2,
        // A value between two gaps has no line.
        points: {show: false, size: 4, fill: color(stroke), filter: isolatedPoints},
        value: (plot, value, i, at) => orDash(format, at === null ? plot.data[i].at(-1) : value),
      }))],
  }, [[], ...series.map(() => [])], box);
  const resizing = new ResizeObserver(() => chart.setSize({width: box.clientWidth, height: HEIGHT}));
  resizing.observe(box);
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => chart.redraw(), {signal});
  signal.addEventListener('abort', () => {
    resizing.disconnect();
    chart.destroy();
  });
  return history => signal.aborted || chart.setData([history.time, ...series.map(([name]) => history[name])]);
}

function isolatedPoints(plot, series) {
  const values = plot.data[series];
  return [...values.keys()].filter(i => values[i] != null && values[i - 1] == null && values[i + 1] == null);
}

function usageOf(prefix, {groups = [], group_count, total = {}, window_millis, stopped_at}) {
  if (groups.length === 0) return hint('There are no keys.');
  const bytesOf = group => Number(group.bytes ?? 0) + Number(group.history_bytes ?? 0);
  const figures = group => [
    count(group.keys), size(group.bytes), size(group.history_bytes),
    (window_millis > 0 ? 1000 * (group.writes ?? 0) / window_millis : 0).toLocaleString('en-US', TWO_DECIMALS)];
  const share = group =>
    h('div.share', null, h('i.applied', {style: `width: ${100 * bytesOf(group) / bytesOf(total)}%`}));
  const isFolder = name => name.endsWith('/') && name !== prefix;
  const link = name => h('a.key',
    {href: isFolder(name) ? address('load', {prefix: show(name)}) : addressOf({prefix, key: name})}, brief(name, 80));
  return [
    table(['Prefix or key', 'Share of the bytes', '#Keys', '#Current size', '#Old versions', '#Writes/s'], [
      ...groups.map(group => [
        link(decode(group.name)), share(group), ...figures(group)]),
      [`Total of ${counted(group_count, 'group')}`, '', ...figures(total)]]),
    stopped_at && hint(`The time sufficed only for the keys before ${brief(decode(stopped_at))}. Choose a prefix.`)];
}

function slowRequests({requests}) {
  if (requests.length === 0) return hint('No request has taken longer than the setting slow-request.');
  return table(['Time', 'Call', '#Duration', 'Longest stage', 'Keys', 'Client', '#Request', '#Response', 'Outcome'],
    requests.map(request => [
      clock(request.time), request.call, `${count(request.millis)} ms`,
      `${request.stage}, ${count(request.stageMillis)} ms`,
      h('span.key', null, request.key, request.rangeEnd && ` to ${request.rangeEnd}`),
      `${request.user} ${request.address}`, size(request.requestBytes), size(request.responseBytes),
      request.outcome.replace('etcdserver: ', '')]));
}
