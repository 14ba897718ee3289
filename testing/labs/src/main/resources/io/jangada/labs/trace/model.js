// The run: its events, the messages that they form, and the state of each server at each time.
// Times are in nanoseconds since the start of the run. RunJson.java describes the format of the rows.

class Model {
  constructor(run) {
    this.run = run;
    this.servers = run.servers;
    this.kinds = run.kinds;
    this.families = run.kinds.map(familyOf);
    this.events = [];
    this.messages = [];
    this.notes = [];
    this.lanes = Array.from({ length: run.servers }, (unused, server) => new Lane(server, run.events));
    const byNumber = new Map();
    for (const row of run.events) {
      this.add(row, byNumber);
    }
    this.end = this.events.length > 0 ? this.events[this.events.length - 1].at : 0;
    // A run without duration still needs a scale.
    this.length = Math.max(this.end, 1000);
    for (const message of this.messages) {
      if (message.fate === "flying") {
        message.end = this.end;
      }
    }
    this.lanes.forEach(lane => lane.close(this.end));
    this.index = new IntervalIndex(this.messages);
  }

  add(row, byNumber) {
    const event = { n: this.events.length, type: row[0], at: row[1] };
    switch (event.type) {
      case "s": {
        const message = {
          i: this.messages.length, number: row[2], sent: row[1], end: row[1], fate: "flying", from: row[3], to: row[4],
          kind: row[5], family: this.families[row[5]], reply: /(Response|Reply)$/.test(this.kinds[row[5]]),
          text: row[6], bytes: row[7], why: "", sentEvent: event.n,
        };
        event.message = message;
        byNumber.set(message.number, message);
        this.messages.push(message);
        break;
      }
      case "d":
      case "x": {
        const message = byNumber.get(row[2]);
        event.message = message;
        if (message !== undefined && message.fate === "flying") {
          message.fate = event.type === "d" ? "delivered" : "lost";
          message.end = row[1];
          message.why = event.type === "x" ? row[3] : "";
        }
        break;
      }
      case "n":
        event.text = row[2];
        this.notes.push(event);
        break;
      default:
        event.server = row[2];
        if (event.type === "r") {
          event.role = row[3];
          event.term = row[4];
        } else if (event.type === "p") {
          event.commit = row[3];
          event.applied = row[4];
        } else {
          event.change = row[3];
        }
        this.lanes[event.server].add(event);
    }
    this.events.push(event);
  }
}

// The families of messages. They determine the colour, and which messages are drawn first if there is little room.
function familyOf(kind) {
  if (/heartbeat/i.test(kind)) return "heartbeat";
  if (/vote|timeoutnow/i.test(kind)) return "election";
  if (/snapshot/i.test(kind)) return "snapshot";
  if (/append|commit/i.test(kind)) return "append";
  return "other";
}

// The states of one server. Each state is complete, so that any time can be shown without replaying the run.
class Lane {
  constructor(server, rows) {
    this.server = server;
    this.states = [];
    this.segments = [];
    this.progress = [];
    this.lives = [];
    // Without an event of its start, a server runs from the beginning. The same applies to its connection.
    const life = rows.filter(row => row[0] === "l" && row[2] === server).map(row => row[3]);
    const first = (...changes) => life.find(change => changes.includes(change));
    this.push({
      n: -1, at: 0, role: "", term: 0, commit: 0, applied: 0, crashed: false,
      up: first("STARTED", "CRASHED") !== "STARTED", connected: first("CONNECTED", "DISCONNECTED") !== "CONNECTED",
    }, true);
  }

  add(event) {
    const state = { ...this.states[this.states.length - 1], n: event.n, at: event.at };
    if (event.type === "r") {
      state.role = event.role;
      state.term = event.term;
    } else if (event.type === "p") {
      this.progress.push({ at: event.at, commit: event.commit, applied: event.applied,
        committed: event.commit !== state.commit, n: event.n });
      state.commit = event.commit;
      state.applied = event.applied;
    } else {
      this.lives.push(event);
      if (event.change === "STARTED") {
        // Before the first status of the server, only the state on its disk is known.
        Object.assign(state, { up: true, role: "", commit: 0, applied: 0 });
      } else if (event.change === "CRASHED") {
        Object.assign(state, { up: false, crashed: true, role: "" });
      } else {
        state.connected = event.change === "CONNECTED";
      }
    }
    this.push(state, event.type !== "p");
  }

  push(state, visible) {
    this.states.push(state);
    if (visible) {
      this.segments.push(state);
    }
  }

  close(end) {
    this.segments.forEach((segment, i) => {
      segment.until = i + 1 < this.segments.length ? this.segments[i + 1].at : end;
    });
  }

  /** Returns the state after the event with this number. */
  after(n) {
    return this.states[lastBefore(this.states, state => state.n <= n)];
  }

  /** Returns the state after all events up to this time. */
  at(time) {
    return this.states[Math.max(0, lastBefore(this.states, state => state.at <= time))];
  }
}

// Returns the position of the last item that fulfils the condition, or -1. The condition must hold for a prefix only.
function lastBefore(list, holds) {
  let low = 0;
  let high = list.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (holds(list[middle])) low = middle + 1; else high = middle;
  }
  return low - 1;
}

// Finds the messages that were in transit in a period. They are in order of sending. Each block stores its latest end,
// so that a single slow message does not make every query search from the beginning.
class IntervalIndex {
  constructor(messages) {
    this.messages = messages;
    this.latest = [];
    messages.forEach((message, i) => {
      const block = i >> 6;
      this.latest[block] = Math.max(this.latest[block] ?? 0, message.end);
    });
  }

  each(from, to, visit) {
    const past = lastBefore(this.messages, message => message.sent <= to) + 1;
    for (let block = 0; block << 6 < past; block++) {
      if (this.latest[block] < from) continue;
      const stop = Math.min(past, (block + 1) << 6);
      for (let i = block << 6; i < stop; i++) {
        if (this.messages[i].end >= from) visit(this.messages[i]);
      }
    }
  }
}

const ROLE_NAMES = { LEADER: "leader", CANDIDATE: "candidate", PRE_CANDIDATE: "pre-candidate", FOLLOWER: "follower" };
const roleName = role => ROLE_NAMES[role] ?? role.toLowerCase();

// Formats a time, for example "1.234 s", with enough digits for a view of this length.
function timeText(nanos, span, unit = " s") {
  const digits = Math.max(3, Math.min(9, 3 - Math.floor(Math.log10((span > 0 ? span : 1e9) / 1e9))));
  return (nanos / 1e9).toFixed(digits) + unit;
}

// Formats a duration in a suitable unit.
function durationText(nanos) {
  const [unit, name] = [[1e9, " s"], [1e6, " ms"], [1e3, " µs"]].find(([size]) => nanos >= size) ?? [1, " ns"];
  return String(Number((nanos / unit).toFixed(unit === 1e9 ? 3 : 2))) + name;
}

const numberText = number => number.toLocaleString("en-US");
