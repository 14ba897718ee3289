// Builds the document. Strings become text nodes, so data of users is never interpreted as HTML.

const HANDLERS = ['onclick', 'onchange', 'onsubmit'];

/** Returns an element. Attributes and children that are null, undefined or false are left out. */
export function h(tag, attributes, ...children) {
  const [name, ...classes] = tag.split('.');
  const element = document.createElement(name);
  if (classes.length > 0) element.className = classes.join(' ');
  for (const [key, value] of Object.entries(attributes ?? {})) {
    if (HANDLERS.includes(key)) element[key] = value;
    else if (isShown(value)) setAttribute(element, key, value === true ? '' : value);
  }
  element.append(...children.flat(Infinity).filter(isShown));
  return element;
}

const isShown = value => value !== null && value !== undefined && value !== false;

function setAttribute(element, name, value) {
  // The content security policy rejects the attribute, but not the property.
  if (name === 'style') element.style.cssText = value;
  else element.setAttribute(name, value);
}

/**
 * Gives an element new children. Equal parts stay, so an update keeps the selected text. The focus stays on its
 * control, even if that moves. If the control disappears, no other one gets the focus.
 */
export function update(parent, ...children) {
  const focused = document.activeElement;
  const identity = focused !== parent && parent.contains(focused) && identityOf(focused);
  merge(parent, h('div', null, children));
  if (!identity || (document.activeElement === focused && identityOf(focused) === identity)) return;
  const moved = [...parent.querySelectorAll(focused.nodeName)].find(each => identityOf(each) === identity);
  if (moved) moved.focus({preventScroll: true});
  else focused.blur();
}

const identityOf = control => [
  control.nodeName, control.ariaLabel ?? (control.matches('a, button') && control.textContent),
  control.matches('.key') && control.hash].join();

function merge(current, next) {
  const wanted = [...next.childNodes];
  wanted.forEach((child, i) => {
    const old = current.childNodes[i];
    if (!old) current.append(child);
    else if (old.nodeName !== child.nodeName) old.replaceWith(child);
    else if (old.nodeType !== Node.TEXT_NODE) mergeElement(old, child);
    else if (old.data !== child.data) old.data = child.data;
  });
  while (current.childNodes.length > wanted.length) current.lastChild.remove();
}

function mergeElement(old, next) {
  old.getAttributeNames().filter(name => !next.hasAttribute(name)).forEach(name => old.removeAttribute(name));
  for (const {name, value} of next.attributes) {
    if (old.getAttribute(name) !== value) setAttribute(old, name, value);
  }
  HANDLERS.forEach(name => old[name] = next[name]);
  merge(old, next);
}

export const button = (text, onclick, attributes) => h('button', {type: 'button', onclick, ...attributes}, text);
export const hint = (...content) => h('p.hint', null, content);
export const problem = error => h('p.problem', null, error.message);

/** Returns a box with a title. The tools are beside the title. */
export function panel(title, tools, ...content) {
  return h('section.panel', null, h('div.title', null, h('h2', null, title), h('div.tools', null, tools)), content);
}

/**
 * Returns a table. A heading that begins with `#` is that of a column of numbers. In a narrow window, each row of a
 * table with more than three columns becomes a list of its cells with their headings.
 */
export function table(headings, rows) {
  const kinds = headings.map(heading => heading.startsWith('#') ? '.number' : '');
  const labels = headings.map(heading => heading.replace('#', ''));
  const head = labels.map((label, i) => h('th' + kinds[i], {scope: 'col'}, label));
  const cell = (content, i) => h('td' + kinds[i], {'data-label': labels[i]}, content);
  return h('div.scroll', null, h(headings.length > 3 ? 'table.wide' : 'table', null,
    h('thead', null, h('tr', null, head)),
    h('tbody', null, rows.map(row => h('tr', null, row.map(cell))))));
}

/** Returns the address of a view. Parameters that are empty are left out. */
export function address(view, parameters) {
  const query = new URLSearchParams(Object.entries(parameters).filter(([, value]) => value)).toString();
  return '#' + view + (query && '?' + query);
}

/** Runs the step again and again, with a pause, until the signal aborts. It rests while the page is hidden. */
export async function repeat(signal, pauseMillis, step) {
  for (let first = true; !signal.aborted; first = false) {
    if (first || !document.hidden) await step();
    await new Promise(resolve => setTimeout(resolve, pauseMillis));
  }
}

/** The API has its 64-bit integers as strings. After a restore, a Number would round revisions and indexes. */
export const exact = value => BigInt(value ?? 0);
export const count = value => (typeof value === 'number' ? value : exact(value)).toLocaleString('en-US');
export const counted = (value, noun) => `${count(value)} ${noun}${Number(value) === 1 ? '' : 's'}`;
export const rounded = value => value.toLocaleString('en-US', {maximumSignificantDigits: 3});
export const clock = millis => new Date(millis).toLocaleTimeString('en-GB');

export function size(bytes) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  let value = Number(bytes ?? 0);
  for (; value >= 1000 && units.length > 1; units.shift()) value /= 1024;
  return `${rounded(value)} ${units[0]}`;
}
