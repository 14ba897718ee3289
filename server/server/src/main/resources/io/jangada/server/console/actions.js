// The actions on the cluster. Each asks for a confirmation.
import {call, controlNodes, stream} from './api.js';
import {decode, toArray} from './bytes.js';
import {confirm, field} from './dialog.js';
import {count, exact, h, hint, size} from './dom.js';
import {cluster, setProcesses} from './members.js';

const NODE_COMMANDS = {
  Stop: 'This kills the process, as a crash does. It stays down until you start it. Its data remains.',
  Pause: 'This freezes the process, as a long pause of its machine does. Its connections stay open.',
  Resume: 'The process continues where it was paused, and catches up with the others.',
  Start: 'The node starts with the data on its disk, and catches up with the others.',
  Restart: 'This kills the process and starts it again with the data on its disk.',
};

export function controlNode(member, verb) {
  confirm({
    title: `${verb} ${member.name}?`,
    content: hint(NODE_COMMANDS[verb]),
    verb,
    action: async () => {
      setProcesses(await controlNodes(`/${member.name}/${verb === 'Start' ? 'restart' : verb.toLowerCase()}`));
      return '';
    },
  });
}

export function transferLeadership(member) {
  confirm({
    title: `Make ${member.name} the leader?`,
    content: hint('Writes wait for a moment while the leader changes.'),
    verb: 'Transfer leadership',
    ifUnknown: 'This dialog closes if the member becomes the leader.',
    outcome: async () => cluster.leader?.id === member.id && `${member.name} is the leader.`,
    action: async () => {
      await (cluster.leader?.id === cluster.self?.id
        ? call('transfer', {target: member.id})
        : call('transfer-at-leader?target=' + member.id));
      return `${member.name} is the leader.`;
    },
  });
}

export function compact() {
  const revision = h('input', {
    name: 'revision', value: cluster.self.status.header.revision, required: true, pattern: '[0-9]+',
    inputmode: 'numeric',
  });
  confirm({
    title: 'Compact the history?',
    content: [
      hint('This deletes the versions that were replaced before the revision, on all members. It cannot be undone. ',
        'The current values remain.'),
      field('Revision', revision)],
    verb: 'Compact',
    danger: true,
    ifUnknown: 'It is safe to repeat the compaction.',
    action: async () => {
      const current = (await call('status')).header.revision;
      if (exact(revision.value) > exact(current)) {
        throw new Error(`The current revision is ${count(current)}. Choose that one or an earlier one.`);
      }
      await call('compact', {revision: revision.value}).catch(error => {
        if (!error.message.includes('has been compacted')) throw error;
      });
      return `The history before revision ${count(revision.value)} is compacted.`;
    },
  });
}

export function downloadBackup() {
  const progress = h('p.hint', {role: 'status'});
  confirm({
    title: 'Download a backup?',
    content: [
      hint(`The file contains all keys, values and users of ${cluster.self.name}, unencrypted. `,
        `The store has ${size(cluster.self.status.dbSize)}.`),
      !cluster.leader && h('p.problem', null, 'There is no leader, so this member may lack the latest writes.'),
      progress],
    verb: 'Download',
    action: async signal => {
      // The browser can keep blobs on its disk, so a backup may be larger than the memory of the page.
      const blobs = [];
      let bytes = 0;
      for await (const [message] of stream('backup', {}, signal)) {
        blobs.push(new Blob([toArray(decode(message.blob))]));
        bytes += blobs.at(-1).size;
        progress.textContent = `${size(bytes)} received …`;
      }
      const name = `jangada-${new Date().toISOString().replace(/:|\.\d+/g, '')}.backup`;
      const url = URL.createObjectURL(new Blob(blobs, {type: 'application/octet-stream'}));
      h('a', {href: url, download: name}).click();
      setTimeout(() => URL.revokeObjectURL(url), 60_000);
      return `The browser saves ${name} (${size(bytes)}).`;
    },
  });
}
