// Runs one of the measured JavaScript libraries: node --expose-gc peer.mjs NAME TASK HISTORY.
// JavaPeer.java describes the protocol on standard input and output, and Task.java the tasks.
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import readline from 'node:readline';
import { libraries } from './libraries.mjs';

// Standard output is reserved for responses, but some libraries print usage warnings there.
console.log = console.error;
const printLine = response => process.stdout.write(JSON.stringify(response) + '\n');

const INSERT_CHARACTER = [[0, 0, 'x']];
const DELETE_CHARACTER = [[0, 1, '']];
const MEMORY_COPIES = 2;

const [name, task, file] = process.argv.slice(2);
const transactions = JSON.parse(fs.readFileSync(file, 'utf8')).txns;
// These libraries use one format for the device's own file and for the file of a peer.
const streamedTask = {
  reopen: 'resume', autosave: 'save', receive: 'open', verify: 'open', import: 'import', export: 'export',
}[task];
const savedFile = `${file}.${streamedTask ? 'streamed.' : ''}${name}`;
const empty = libraries[name]();
const openDocuments = [];

function closeLater(document) {
  openDocuments.push(document);
  return document;
}

const load = saved => closeLater(empty.load(saved));
const fork = document => closeLater(document.fork());
const edit = (document, patches) => document.edit(patches);

function type(document, commits) {
  for (const { patches } of commits) document.edit(patches);
  return document;
}

function editAndEncode(document, patches) {
  if (patches.length === 0) return [];
  if (document.editAndEncode) return document.editAndEncode(patches);
  const updates = document.trackUpdates();
  document.edit(patches);
  return updates();
}

function applyAndRead(document, batches) {
  for (const updates of batches) document.apply(updates);
  return document.text();
}

function cache(saved) {
  fs.writeFileSync(savedFile, saved);
  return saved;
}

function savedDocument() {
  if (fs.existsSync(savedFile)) return new Uint8Array(fs.readFileSync(savedFile));
  // These libraries save the same file whether or not each commit was encoded for peers.
  return cache(type(fork(empty), transactions).save());
}

const saveHistory = document => document.saveHistory?.() ?? document.save();
const loadHistory = saved => (empty.loadHistory ? closeLater(empty.loadHistory(saved)) : load(saved));

// Returns the lines of ScriptGenerator.describe.
function describe(value, path = '') {
  if (typeof value !== 'object') return value === '' ? '' : `${path}=${value}\n`;
  const keys = Array.isArray(value) ? Object.keys(value) : Object.keys(value).sort();
  return keys.map(key => describe(value[key], `${path}/${key}`)).join('');
}

// Performs the steps of Script.java, and returns the writers.
function replayScript() {
  const newWriter = document => ({ document, allUpdates: document.trackUpdates(), sent: [] });
  const writers = [newWriter(fork(empty))];
  for (const { agent, patches } of transactions) {
    const [kind, index, a, b, isSent] = patches[0][2].split(' ');
    const { document, sent } = writers[agent] ?? writers[0];
    if (kind === 'FORK') writers.push(newWriter(fork(document)));
    else if (kind === 'MERGE') document.apply(writers[index].allUpdates());
    else if (kind === 'RECEIVE') document.apply(writers[index].sent.shift());
    else if (isSent) sent.push(document.encode(() => document.change(kind, +index, +a, +b)));
    else if (kind !== 'SYNC') document.change(kind, +index, +a, +b);
  }
  return writers;
}

// Replays the history with a separate replica for each writer, as HistoryUpdates.java does.
function replay() {
  const writers = new Map();
  const updates = [];
  let writer;
  for (const { agent, parents, patches } of transactions) {
    if (!writers.has(agent)) {
      const document = empty.fork();
      const applied = new Uint8Array(transactions.length);
      writers.set(agent, { document, applied, allUpdates: document.trackUpdates() });
    }
    writer = writers.get(agent);
    const missing = [];
    for (const toVisit = [...parents]; toVisit.length > 0; ) {
      const index = toVisit.pop();
      if (!writer.applied[index]) {
        writer.applied[index] = 1;
        missing.push(index);
        toVisit.push(...transactions[index].parents);
      }
    }
    const missingUpdates = missing.sort((a, b) => a - b).flatMap(index => updates[index]);
    if (missingUpdates.length > 0) writer.document.apply(missingUpdates);
    writer.applied[updates.length] = 1;
    updates.push(editAndEncode(writer.document, patches));
  }
  const combined = writer.allUpdates();
  writers.forEach(({ document }) => document.close());
  return { single: updates.filter(batch => batch.length > 0), combined };
}

const commitAndSave = (start, commits, commit, readContent) => () => {
  const document = fork(start);
  return () => {
    for (const { patches } of commits) commit(document, patches);
    const saved = document.save();
    return { bytes: [saved], content: () => readContent(saved) };
  };
};

const saveAfterChange = (encode, decode) => {
  const document = load(savedDocument());
  return () => {
    document.edit(INSERT_CHARACTER);
    document.edit(DELETE_CHARACTER);
    return () => {
      const saved = encode(document);
      return { bytes: [saved], content: () => decode(saved).text() };
    };
  };
};

const loadAndRead = (saved, decode) => () => () => {
  const text = decode(saved).text();
  return { bytes: [saved], content: () => text };
};

const applyUpdates = batches => () => {
  const document = fork(empty);
  return () => {
    const text = applyAndRead(document, batches);
    return { bytes: batches, content: () => text };
  };
};

// The tasks of DocumentWork.java. A task creates its input, and returns the untimed setup of a run.
// The setup returns the timed work, which returns its bytes and an untimed function for the content.
const tasks = {
  edit: () => commitAndSave(empty, transactions, edit, saved => load(cache(saved)).text()),
  update: () => () => {
    const document = fork(empty);
    return () => {
      const batches = transactions.map(({ patches }) => editAndEncode(document, patches));
      return { bytes: batches, content: () => applyAndRead(fork(empty), [batches.flat()]) };
    };
  },
  save: () => saveAfterChange(document => document.save(), load),
  export: () => saveAfterChange(saveHistory, loadHistory),
  open: () => loadAndRead(savedDocument(), load),
  import: () => loadAndRead(saveHistory(load(savedDocument())), loadHistory),
  resume() {
    const saved = savedDocument();
    return () => () => {
      const document = load(saved);
      document.edit(INSERT_CHARACTER);
      const text = document.text();
      return { bytes: [saved], content: () => text.slice(1) };
    };
  },
  fork() {
    const document = load(savedDocument());
    return () => () => {
      const text = fork(document).text();
      return { bytes: [], content: () => text };
    };
  },
  stream: () => applyUpdates(replay().single),
  merge: () => applyUpdates([replay().combined]),
  branch() {
    const remoteBranch = transactions.filter(({ agent }) => agent === 1);
    const commonCount = remoteBranch[0].parents[0] + 1;
    const local = type(fork(empty), transactions.slice(0, commonCount));
    const remote = fork(local);
    const remoteUpdates = remote.trackUpdates();
    type(local, transactions.slice(commonCount, -1 - remoteBranch.length));
    type(remote, remoteBranch);
    const batches = [remoteUpdates()];
    return () => {
      const document = fork(local);
      return () => {
        applyAndRead(document, batches);
        return { bytes: batches, content: () => type(document, transactions.slice(-1)).text() };
      };
    };
  },
  fields() {
    const set = (document, [[field, , value]]) => document.set('field' + field, value);
    return commitAndSave(empty, transactions, set, saved => {
      const fields = load(saved).map();
      return transactions.map((_, i) => `${fields['field' + i]}\n`).join('');
    });
  },
  list() {
    const push = (document, [[, , value]]) => document.push(value);
    return commitAndSave(empty, transactions, push, saved => load(saved).list().join('\n'));
  },
  marks() {
    const marked = type(fork(empty), transactions.slice(0, 1));
    for (const [position, , sentence] of transactions[0].patches) {
      marked.markBold(position, sentence.indexOf(' '));
    }
    return commitAndSave(marked, transactions.slice(1), edit, saved => load(saved).markedText());
  },
  batch() {
    const updates = replay().single.flat();
    return () => {
      const document = fork(empty);
      return () => {
        document.applyAll(updates);
        const text = document.text();
        return { bytes: updates, content: () => text };
      };
    };
  },
  open_many() {
    const files = transactions.map(({ patches }, i) => {
      const document = empty.createEmpty();
      document.change('SHAPE', 0, i, i);
      document.edit(patches);
      const saved = document.save();
      document.close();
      return saved;
    });
    return () => () => {
      const values = files.map(saved => {
        const document = empty.load(saved);
        const value = document.read();
        document.close();
        return value;
      });
      return { bytes: files, content: () => values.map(value => describe(value)).join('') };
    };
  },
  move() {
    const [main, , { document: sender, sent: moves }] = replayScript();
    const sentTree = sender.parents();
    const lastEdit = editAndEncode(sender, INSERT_CHARACTER);
    sender.apply(main.allUpdates());
    const merged = sender.text() + sender.parents();
    return () => {
      const receiver = fork(main.document);
      receiver.read();
      receiver.observe();
      const content = () => {
        receiver.apply(lastEdit);
        return merged === receiver.text() + receiver.parents() ? sentTree : 'the replicas differ';
      };
      return () => {
        for (const move of moves) receiver.apply(move);
        return { bytes: moves, content };
      };
    };
  },
  // The memory of WebAssembly never shrinks, and a library reuses freed memory without measurable
  // growth. Therefore another process writes the file, and this process closes no document.
  memory() {
    execFileSync(process.execPath, [process.argv[1], name, 'write_script', file]);
    const saved = fs.readFileSync(savedFile);
    const copies = [];
    return () => () => {
      for (let i = 0; i < MEMORY_COPIES; i++) {
        copies.push(empty.load(new Uint8Array(saved)));
        copies.at(-1).read();
        copies.at(-1).edit(INSERT_CHARACTER);
      }
      return { bytes: [saved], content: () => describe(copies.at(-1).read()) };
    };
  },
  write_script() {
    cache(replayScript()[0].document.save());
    process.exit();
  },
};

// Returns the size of the live JavaScript objects, buffers and WebAssembly memory.
function liveBytes() {
  globalThis.gc();
  globalThis.gc();
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}

// Returns the processor time of this thread, in milliseconds. Only Linux provides it to every Node
// release. Querying the time of the process first updates the schedstat file.
function threadMillis() {
  const all = process.cpuUsage();
  if (process.threadCpuUsage) {
    const own = process.threadCpuUsage();
    return (own.user + own.system) / 1000;
  }
  try {
    return Number(fs.readFileSync(`/proc/self/task/${process.pid}/schedstat`, 'latin1').split(' ')[0]) / 1e6;
  } catch {
    return (all.user + all.system) / 1000;
  }
}

const allMillis = () => {
  const all = process.cpuUsage();
  return (all.user + all.system) / 1000;
};

const prepare = tasks[streamedTask ?? task]();
const sharedCount = openDocuments.length;
printLine({});
for await (const _ of readline.createInterface({ input: process.stdin })) {
  const run = prepare();
  globalThis.gc?.();
  const before = task === 'memory' ? liveBytes() : 0;
  const all = allMillis();
  const thread = threadMillis();
  const outcome = run();
  const time = { ms: threadMillis() - thread, all: allMillis() - all };
  if (task === 'memory') time.ms = (liveBytes() - before) / 1000 / MEMORY_COPIES;
  const bytes = outcome.bytes.flat().reduce((sum, message) => sum + message.length, 0);
  const text = outcome.content();
  openDocuments.splice(sharedCount).forEach(document => document.close());
  printLine({ ...time, bytes, text });
}
