// One of the programs that are measured: node --expose-gc peer.mjs NAME TASK HISTORY.
// PleachPeer.java says what goes over standard input and output, Task.java what the tasks are.
import fs from 'node:fs';
import { createRequire } from 'node:module';
import readline from 'node:readline';

const require = createRequire(process.cwd() + '/');

// Standard output is for answers; some peers write there what they think of their use.
console.log = console.error;
const say = answer => process.stdout.write(JSON.stringify(answer) + '\n');

// Whoever only reads.
const READER = 1_000_000;

// Each peer in the same form. An edit is one transaction; its bytes go to doc.told, if that is set.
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
      tell: (d, told) => d.doc.on('update', told),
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
      tell: (d, told) => d.doc.subscribeLocalUpdates(told), // which calls back a moment later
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
    const begun = A.save(A.from({ text: '', fields: {} }, { actor: 'ff'.repeat(16) }));
    const change = (d, how) => {
      d.doc = A.change(d.doc, how);
      if (d.told) d.told(A.getLastLocalChange(d.doc));
    };
    return {
      open: writer => ({
        doc: A.load(begun, { actor: writer.toString(16).padStart(32, '0') }),
      }),
      tell: (d, told) => (d.told = told),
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
    const begun = first.toBinary();
    const wrap = doc => ({ doc, text: doc.api.str(['text']), fields: doc.api.obj(['fields']) });
    const flush = d => {
      const patch = d.doc.api.flush();
      if (d.told) d.told(patch.toBinary());
    };
    return {
      open: writer => wrap(Model.fromBinary(begun).fork(65536 + writer)),
      tell: (d, told) => (d.told = told),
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
      tell: (d, told) => (d.told = told),
      edit: (d, patches) => {
        const before = d.told && d.doc.getLocalVersion();
        for (const [position, deleted, inserted] of patches) {
          if (deleted) d.doc.del(position, deleted);
          if (inserted) d.doc.ins(position, inserted);
        }
        if (d.told) d.told(d.doc.getPatchSince(before));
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

// Joins what one writer typed without a break to one transaction: fewer updates to prepare, and to
// the advantage of those that keep something of each.
function runs(transactions) {
  const children = new Uint32Array(transactions.length);
  for (const { parents } of transactions) for (const parent of parents) children[parent]++;
  const joined = [];
  const places = [];
  transactions.forEach(({ agent, parents, patches }, i) => {
    const goesOn =
      parents.length === 1 &&
      parents[0] === i - 1 &&
      children[i - 1] === 1 &&
      transactions[i - 1].agent === agent;
    if (goesOn) joined.at(-1).patches.push(...patches);
    else joined.push({ agent, parents: parents.map(p => places[p]), patches: [...patches] });
    places.push(joined.length - 1);
  });
  return joined;
}

// Types the history, each writer in a copy of its own, and returns the bytes of each transaction
// and the copy that has them all.
async function type(peer, transactions) {
  const copies = new Map();
  const updates = [];
  let last;
  for (const [index, { agent, parents, patches }] of transactions.entries()) {
    if (!copies.has(agent)) {
      const copy = { doc: peer.open(agent + 1), has: new Uint8Array(transactions.length) };
      peer.tell(copy.doc, update => (copy.update = update));
      copies.set(agent, copy);
    }
    last = copies.get(agent);
    const missing = [];
    const ahead = parents.filter(parent => !last.has[parent]);
    while (ahead.length > 0) {
      const next = ahead.pop();
      if (!last.has[next]) {
        last.has[next] = 1;
        missing.push(next);
        ahead.push(...transactions[next].parents);
      }
    }
    if (missing.length > 0) {
      const news = missing.sort((a, b) => a - b).flatMap(i => updates[i]);
      if (news.length > 0) peer.merge(last.doc, news);
    }
    last.has[index] = 1;
    last.update = undefined;
    if (patches.length > 0) peer.edit(last.doc, patches);
    if (patches.length > 0 && !last.update) await null;
    updates.push(last.update ? [last.update] : []);
  }
  return { updates: updates.flat(), whole: last.doc };
}

// By task: what is prepared, then what each run does and returns.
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
      peer.tell(doc, update => (bytes += update.length));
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
    const { whole } = await type(peer, runs(transactions));
    const bytes = (peer.pack ?? peer.save)(whole);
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
        peer.tell(this.doc, () => {});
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

// Processor time of this thread, in milliseconds. Linux alone tells it to every release of Node;
// asking for the time of the process first brings the file up to date.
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
const made = await tasks[task](peer, history.txns);
const work = typeof made === 'function' ? { run: made } : made;
say({});
for await (const line of readline.createInterface({ input: process.stdin })) {
  work.prepare?.();
  globalThis.gc?.();
  const all = allMillis();
  const thread = threadMillis();
  const [doc, text] = await work.run();
  const time = { ms: threadMillis() - thread, all: allMillis() - all };
  const bytes = line === 'size' ? peer.save(doc).length : 0;
  peer.free(doc);
  say({ ...time, bytes, text });
}
