// Runs one of the measured JavaScript libraries: node --expose-gc peer.mjs NAME TASK HISTORY.
// PleachPeer.java describes the protocol on standard input and output, and Task.java the tasks.
import fs from 'node:fs';
import { createRequire } from 'node:module';
import readline from 'node:readline';

const require = createRequire(process.cwd() + '/');

// Standard output is reserved for responses, but some libraries print usage warnings there.
console.log = console.error;
const printLine = response => process.stdout.write(JSON.stringify(response) + '\n');

// The writer id of a copy that only reads.
const READER = 1_000_000;

// Adapts each library to one interface. An edit is one transaction. Its encoded update is passed to
// the listener that onUpdate has registered, if any.
const peers = {
  yjs() {
    const Y = require('yjs');
    const open = writer => {
      const doc = new Y.Doc();
      doc.clientID = writer;
      return { doc, text: doc.getText('text'), fields: doc.getMap('fields') };
    };
    return {
      open,
      onUpdate: (d, listener) => d.doc.on('update', listener),
      edit: (d, patches) =>
        d.doc.transact(() => {
          for (const [position, deleted, inserted] of patches) {
            if (deleted) d.text.delete(position, deleted);
            if (inserted) d.text.insert(position, inserted);
          }
        }),
      merge: (d, updates) =>
        d.doc.transact(() => {
          for (const update of updates) Y.applyUpdate(d.doc, update);
        }),
      save: d => Y.encodeStateAsUpdate(d.doc),
      load: bytes => {
        const d = open(READER);
        Y.applyUpdate(d.doc, bytes);
        return d;
      },
      set: (d, field, value) => d.fields.set(field, value),
      setAll: (d, fields) => d.doc.transact(() => fields.forEach(field => d.fields.set(field, ''))),
      get: (d, field) => d.fields.get(field),
      text: d => d.text.toString(),
      free: d => d.doc.destroy(),
    };
  },

  loro() {
    const { LoroDoc } = require('loro-crdt');
    const wrap = doc => ({ doc, text: doc.getText('text'), fields: doc.getMap('fields') });
    const load = bytes => {
      const doc = new LoroDoc();
      doc.import(bytes);
      return wrap(doc);
    };
    return {
      open: writer => {
        const doc = new LoroDoc();
        doc.setPeerId(String(writer));
        return wrap(doc);
      },
      onUpdate: (d, listener) => d.doc.subscribeLocalUpdates(listener), // calls back asynchronously
      edit: (d, patches) => {
        for (const [position, deleted, inserted] of patches) {
          if (deleted) d.text.delete(position, deleted);
          if (inserted) d.text.insert(position, inserted);
        }
        d.doc.commit();
      },
      merge: (d, updates) =>
        updates.length === 1 ? d.doc.import(updates[0]) : d.doc.importBatch(updates),
      save: d => d.doc.export({ mode: 'snapshot' }),
      pack: d => d.doc.export({ mode: 'update' }),
      load,
      set: (d, field, value) => {
        d.fields.set(field, value);
        d.doc.commit();
      },
      setAll: (d, fields) => {
        fields.forEach(field => d.fields.set(field, ''));
        d.doc.commit();
      },
      get: (d, field) => d.fields.get(field),
      text: d => d.text.toString(),
      free: d => d.doc.free(),
    };
  },

  automerge() {
    const A = require('@automerge/automerge');
    const initialBytes = A.save(A.from({ text: '', fields: {} }, { actor: 'ff'.repeat(16) }));
    const change = (d, mutate) => {
      d.doc = A.change(d.doc, mutate);
      if (d.listener) d.listener(A.getLastLocalChange(d.doc));
    };
    return {
      open: writer => ({
        doc: A.load(initialBytes, { actor: writer.toString(16).padStart(32, '0') }),
      }),
      onUpdate: (d, listener) => (d.listener = listener),
      edit: (d, patches) =>
        change(d, doc => {
          for (const [position, deleted, inserted] of patches) {
            A.splice(doc, ['text'], position, deleted, inserted);
          }
        }),
      merge: (d, updates) => ([d.doc] = A.applyChanges(d.doc, updates)),
      save: d => A.save(d.doc),
      load: bytes => ({ doc: A.load(bytes) }),
      set: (d, field, value) =>
        change(d, doc => (doc.fields[field] = new A.ImmutableString(value))),
      setAll: (d, fields) =>
        change(d, doc => fields.forEach(f => (doc.fields[f] = new A.ImmutableString('')))),
      get: (d, field) => d.doc.fields[field].toString(),
      text: d => d.doc.text.toString(),
      free: d => A.free(d.doc),
    };
  },

  'json-joy'() {
    const { Model } = require('json-joy/lib/json-crdt');
    const { Patch } = require('json-joy/lib/json-crdt-patch');
    const first = Model.create();
    first.api.root({ text: '', fields: {} });
    first.api.flush();
    const initialBytes = first.toBinary();
    const wrap = doc => ({ doc, text: doc.api.str(['text']), fields: doc.api.obj(['fields']) });
    const flush = d => {
      const patch = d.doc.api.flush();
      if (d.listener) d.listener(patch.toBinary());
    };
    return {
      open: writer => wrap(Model.fromBinary(initialBytes).fork(65536 + writer)),
      onUpdate: (d, listener) => (d.listener = listener),
      edit: (d, patches) => {
        for (const [position, deleted, inserted] of patches) {
          if (deleted) d.text.del(position, deleted);
          if (inserted) d.text.ins(position, inserted);
        }
        flush(d);
      },
      merge: (d, updates) => {
        for (const update of updates) d.doc.applyPatch(Patch.fromBinary(update));
      },
      save: d => d.doc.toBinary(),
      load: bytes => wrap(Model.fromBinary(bytes)),
      set: (d, field, value) => {
        d.fields.set({ [field]: value });
        flush(d);
      },
      setAll: (d, fields) => {
        d.fields.set(Object.fromEntries(fields.map(field => [field, ''])));
        flush(d);
      },
      get: (d, field) => d.view?.[field] ?? (d.view = d.fields.view())[field],
      text: d => d.text.view(),
      free: () => {},
    };
  },

  'diamond-types'() {
    const { Doc } = require('diamond-types-node');
    return {
      open: writer => ({ doc: new Doc('writer' + writer) }),
      onUpdate: (d, listener) => (d.listener = listener),
      edit: (d, patches) => {
        const before = d.listener && d.doc.getLocalVersion();
        for (const [position, deleted, inserted] of patches) {
          if (deleted) d.doc.del(position, deleted);
          if (inserted) d.doc.ins(position, inserted);
        }
        if (d.listener) d.listener(d.doc.getPatchSince(before));
      },
      merge: (d, updates) => {
        for (const update of updates) d.doc.merge(d.doc.mergeBytes(update));
      },
      save: d => d.doc.toBytes(),
      load: bytes => ({ doc: Doc.fromBytes(bytes) }),
      text: d => d.doc.get(),
      free: d => d.doc.free(),
    };
  },
};

// Joins consecutive edits of one writer into one transaction. This leaves fewer updates to prepare,
// and favours the libraries that store metadata per transaction.
function runs(transactions) {
  const children = new Uint32Array(transactions.length);
  for (const { parents } of transactions) for (const parent of parents) children[parent]++;
  const joined = [];
  const joinedIndexes = [];
  transactions.forEach(({ agent, parents, patches }, i) => {
    const continuesRun =
      parents.length === 1 &&
      parents[0] === i - 1 &&
      children[i - 1] === 1 &&
      transactions[i - 1].agent === agent;
    if (continuesRun) joined.at(-1).patches.push(...patches);
    else joined.push({ agent, parents: parents.map(p => joinedIndexes[p]), patches: [...patches] });
    joinedIndexes.push(joined.length - 1);
  });
  return joined;
}

// Replays the history with a separate copy for each writer. Returns the encoded update of each
// transaction, and the copy that contains all transactions.
async function type(peer, transactions) {
  const copies = new Map();
  const updates = [];
  let last;
  for (const [index, { agent, parents, patches }] of transactions.entries()) {
    if (!copies.has(agent)) {
      const copy = { doc: peer.open(agent + 1), has: new Uint8Array(transactions.length) };
      peer.onUpdate(copy.doc, update => (copy.update = update));
      copies.set(agent, copy);
    }
    last = copies.get(agent);
    const missing = [];
    const toVisit = parents.filter(parent => !last.has[parent]);
    while (toVisit.length > 0) {
      const next = toVisit.pop();
      if (!last.has[next]) {
        last.has[next] = 1;
        missing.push(next);
        toVisit.push(...transactions[next].parents);
      }
    }
    if (missing.length > 0) {
      const missingUpdates = missing.sort((a, b) => a - b).flatMap(i => updates[i]);
      if (missingUpdates.length > 0) peer.merge(last.doc, missingUpdates);
    }
    last.has[index] = 1;
    last.update = undefined;
    if (patches.length > 0) peer.edit(last.doc, patches);
    if (patches.length > 0 && !last.update) await null;
    updates.push(last.update ? [last.update] : []);
  }
  return { updates: updates.flat(), completeDoc: last.doc };
}

// Each task does its untimed setup and returns the timed work, which yields the document and its text.
const tasks = {
  async edit(peer, transactions) {
    return () => {
      const doc = peer.open(1);
      for (const { patches } of transactions) peer.edit(doc, patches);
      return [doc, peer.text(doc)];
    };
  },
  async update(peer, transactions) {
    return async () => {
      const doc = peer.open(1);
      let bytes = 0;
      peer.onUpdate(doc, update => (bytes += update.length));
      for (const { patches } of transactions) peer.edit(doc, patches);
      await null;
      if (bytes === 0) throw new Error('no updates came');
      return [doc, peer.text(doc)];
    };
  },
  async stream(peer, transactions) {
    const { updates } = await type(peer, transactions);
    return () => {
      const doc = peer.open(READER);
      for (const update of updates) peer.merge(doc, [update]);
      return [doc, peer.text(doc)];
    };
  },
  async merge(peer, transactions) {
    const { completeDoc } = await type(peer, runs(transactions));
    const bytes = (peer.pack ?? peer.save)(completeDoc);
    return () => {
      const doc = peer.load(bytes);
      return [doc, peer.text(doc)];
    };
  },
  async open(peer, transactions) {
    const doc = peer.open(1);
    for (const { patches } of transactions) peer.edit(doc, patches);
    const bytes = peer.save(doc);
    return () => {
      const doc = peer.load(bytes);
      return [doc, peer.text(doc)];
    };
  },
  async fields(peer, transactions) {
    const names = transactions.map((_, i) => 'field' + i);
    return {
      prepare() {
        this.doc = peer.open(1);
        peer.setAll(this.doc, names);
        peer.onUpdate(this.doc, () => {});
      },
      async run() {
        for (const { patches } of transactions) {
          peer.set(this.doc, names[patches[0][0]], patches[0][2]);
        }
        await null;
        return [this.doc, names.map(name => peer.get(this.doc, name) + '\n').join('')];
      },
    };
  },
};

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

const [name, task, file] = process.argv.slice(2);
const history = JSON.parse(fs.readFileSync(file, 'utf8'));
const peer = peers[name]();
const prepared = await tasks[task](peer, history.txns);
const work = typeof prepared === 'function' ? { run: prepared } : prepared;
printLine({});
for await (const line of readline.createInterface({ input: process.stdin })) {
  work.prepare?.();
  globalThis.gc?.();
  const all = allMillis();
  const thread = threadMillis();
  const [doc, text] = await work.run();
  const time = { ms: threadMillis() - thread, all: allMillis() - all };
  const bytes = line === 'size' ? peer.save(doc).length : 0;
  peer.free(doc);
  printLine({ ...time, bytes, text });
}
