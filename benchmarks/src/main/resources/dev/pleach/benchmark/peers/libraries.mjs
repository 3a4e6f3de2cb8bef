// Adapts the public API of each JavaScript library to the calls of MeasuredDocument.java. Each
// function returns an empty document. Updates are arrays of encoded messages. A library has
// editAndEncode if it can encode a single commit faster than trackUpdates does. Only Yjs and Loro
// have the methods of the core rows, which follow the method close.
import { createRequire } from 'node:module';

const require = createRequire(process.cwd() + '/');

let authorCount = 0;

const markedText = delta =>
  delta.map(({ insert, attributes }) => (attributes?.bold ? insert.toUpperCase() : insert)).join('');

function fillShape(map, x, y) {
  for (const [key, value] of Object.entries({ x, y, w: 80, h: 40, kind: 'box', fill: 'red' })) {
    map.set(key, value);
  }
}

// The steps of Script.java that have the same calls in Yjs and Loro.
const commonSteps = {
  DRAG({ fields }, index, x, y) {
    const shape = fields.get('s' + index);
    shape.set('x', x);
    shape.set('y', y);
  },
  CELL: ({ elements }, index, column, value) => elements.get(index).set('c' + column, value),
};

export const libraries = {
  yjs() {
    const Y = require('yjs');
    const steps = {
      ...commonSteps,
      SHAPE: ({ fields }, index, x, y) => fillShape(fields.set('s' + index, new Y.Map()), x, y),
      NUMBER: ({ elements }, index, value) => elements.insert(index, [value]),
      ROW: ({ elements }, index) => elements.insert(index, [new Y.Map()]),
    };
    class Document {
      doc = new Y.Doc();
      content = this.doc.getText('text');
      fields = this.doc.getMap('fields');
      elements = this.doc.getArray('list');
      load(saved) {
        const loaded = new Document();
        Y.applyUpdateV2(loaded.doc, saved);
        return loaded;
      }
      fork() { return this.load(this.save()); }
      edit(patches) {
        this.doc.transact(() => {
          for (const [position, deleted, inserted] of patches) {
            if (deleted) this.content.delete(position, deleted);
            if (inserted) this.content.insert(position, inserted);
          }
        });
      }
      editAndEncode(patches) { return this.encode(() => this.edit(patches)); }
      markBold(position, length) { this.content.format(position, length, { bold: true }); }
      set(field, value) { this.fields.set(field, value); }
      push(value) { this.elements.push([value]); }
      trackUpdates() {
        const version = Y.encodeStateVector(this.doc);
        return () => [Y.encodeStateAsUpdate(this.doc, version)];
      }
      apply(updates) { for (const update of updates) Y.applyUpdate(this.doc, update); }
      save() { return Y.encodeStateAsUpdateV2(this.doc); }
      text() { return this.content.toString(); }
      markedText() { return markedText(this.content.toDelta()); }
      map() { return this.fields.toJSON(); }
      list() { return this.elements.toArray(); }
      close() { this.doc.destroy(); }
      createEmpty() { return new Document(); }
      change(kind, ...values) { this.doc.transact(() => steps[kind](this, ...values)); }
      encode(commit) {
        const updates = [];
        const listener = this.doc.on('update', update => updates.push(update));
        commit();
        this.doc.off('update', listener);
        return updates;
      }
      applyAll(updates) { this.doc.transact(() => this.apply(updates)); }
      read() { return this.doc.toJSON(); }
    }
    return new Document();
  },

  loro() {
    const { LoroDoc, LoroMap } = require('loro-crdt');
    const nodeIds = [];
    const steps = {
      ...commonSteps,
      SHAPE: ({ fields }, index, x, y) => fillShape(fields.setContainer('s' + index, new LoroMap()), x, y),
      NUMBER: ({ elements }, index, value) => elements.insert(index, value),
      ROW: ({ elements }, index) => elements.insertContainer(index, new LoroMap()),
      NODE: ({ tree }, index, parent) => (nodeIds[index] = tree.createNode(nodeIds[parent]).id),
      MOVE: ({ tree }, index, parent) => tree.move(nodeIds[index], nodeIds[parent]),
    };
    class Document {
      constructor(doc) {
        this.doc = doc;
        this.content = doc.getText('text');
        this.fields = doc.getMap('fields');
        this.elements = doc.getMovableList('list'); // Pleach's lists also support moves.
      }
      load(saved) { return new Document(LoroDoc.fromSnapshot(saved)); }
      fork() { return new Document(this.doc.fork()); }
      edit(patches) {
        for (const [position, deleted, inserted] of patches) {
          if (deleted) this.content.delete(position, deleted);
          if (inserted) this.content.insert(position, inserted);
        }
        this.doc.commit();
      }
      markBold(start, length) {
        this.content.mark({ start, end: start + length }, 'bold', true);
        this.doc.commit();
      }
      set(field, value) {
        this.fields.set(field, value);
        this.doc.commit();
      }
      push(value) {
        this.elements.push(value);
        this.doc.commit();
      }
      trackUpdates() {
        const from = this.doc.oplogVersion();
        return () => [this.doc.export({ mode: 'update', from })];
      }
      apply(updates) {
        if (updates.length === 1) this.doc.import(updates[0]);
        else this.doc.importBatch(updates);
      }
      save() { return this.doc.export({ mode: 'snapshot' }); }
      text() { return this.content.toString(); }
      markedText() { return markedText(this.content.toDelta()); }
      map() { return this.fields.toJSON(); }
      list() { return this.elements.toArray(); }
      close() { [this.content, this.fields, this.elements, this.doc].forEach(one => one.free()); }
      get tree() { return this.doc.getTree('tree'); }
      createEmpty() { return new Document(new LoroDoc()); }
      change(kind, ...values) {
        steps[kind](this, ...values);
        this.doc.commit();
      }
      encode(commit) {
        const updates = this.trackUpdates();
        commit();
        return updates();
      }
      applyAll(updates) { this.doc.importBatch(updates); }
      read() { return this.doc.toJSON(); }
      observe() { this.unsubscribe = this.doc.subscribe(() => {}); }
      parents() {
        const { tree } = this;
        return nodeIds.map(id => nodeIds.indexOf(tree.getNodeByID(id).parent()?.id)).join();
      }
      saveHistory() { return this.doc.export({ mode: 'update' }); }
      loadHistory(saved) {
        const loaded = this.createEmpty();
        loaded.doc.import(saved);
        return loaded;
      }
    }
    return new Document(new LoroDoc());
  },

  automerge() {
    const A = require('@automerge/automerge');
    class Document {
      constructor(doc) { this.doc = doc; }
      commit(change) { this.doc = A.change(this.doc, change); }
      load(saved) { return new Document(A.load(saved)); }
      fork() { return new Document(A.clone(this.doc)); }
      edit(patches) {
        this.commit(doc => patches.forEach(patch => A.splice(doc, ['text'], ...patch)));
      }
      editAndEncode(patches) {
        this.edit(patches);
        return [A.getLastLocalChange(this.doc)];
      }
      markBold(start, length) {
        const range = { start, end: start + length, expand: 'after' };
        this.commit(doc => A.mark(doc, ['text'], range, 'bold', true));
      }
      set(field, value) { this.commit(doc => (doc.fields[field] = new A.ImmutableString(value))); }
      push(value) { this.commit(doc => doc.list.push(new A.ImmutableString(value))); }
      trackUpdates() {
        const heads = A.getHeads(this.doc);
        return () => A.getChangesSince(this.doc, heads);
      }
      apply(updates) { [this.doc] = A.applyChanges(this.doc, updates); }
      save() { return A.save(this.doc); }
      text() { return this.doc.text; }
      markedText() {
        const spans = A.spans(this.doc, ['text']);
        return markedText(spans.map(({ value, marks }) => ({ insert: value, attributes: marks })));
      }
      map() { return this.doc.fields; }
      list() { return this.doc.list; }
      close() { A.free(this.doc); }
    }
    return new Document(A.from({ text: '', fields: {}, list: [] }));
  },

  'json-joy'() {
    const { Model } = require('json-joy/lib/json-crdt');
    const { Patch, s } = require('json-joy/lib/json-crdt-patch');
    class Document {
      constructor(doc) {
        this.doc = doc;
        this.content = doc.api.str(['text']);
        this.fields = doc.api.obj(['fields']);
        this.elements = doc.api.arr(['list']);
      }
      commit() {
        const patch = this.doc.api.flush();
        this.log?.push(patch);
        return patch;
      }
      load(saved) { return new Document(Model.load(saved, Model.sid())); }
      fork() { return new Document(this.doc.fork()); }
      edit(patches) {
        for (const [position, deleted, inserted] of patches) {
          if (deleted) this.content.del(position, deleted);
          if (inserted) this.content.ins(position, inserted);
        }
        return this.commit();
      }
      editAndEncode(patches) { return [this.edit(patches).toBinary()]; }
      set(field, value) {
        this.fields.set({ [field]: s.con(value) });
        this.commit();
      }
      push(value) {
        this.elements.ins(this.elements.length(), [s.con(value)]);
        this.commit();
      }
      // A model has no history, so an application must keep the patches.
      trackUpdates() {
        this.log = [];
        return () => this.log.filter(patch => patch.ops.length > 0).map(patch => patch.toBinary());
      }
      apply(updates) {
        for (const update of updates) {
          const patch = Patch.fromBinary(update);
          this.doc.applyPatch(patch);
          this.log?.push(patch);
        }
      }
      save() { return this.doc.toBinary(); }
      text() { return this.content.view(); }
      map() { return this.fields.view(); }
      list() { return this.elements.view(); }
      close() {}
    }
    const model = Model.create();
    model.api.root({ text: '', fields: {}, list: [] });
    model.api.flush();
    return new Document(model);
  },

  'diamond-types'() {
    const { Doc } = require('diamond-types-node');
    const newAuthor = () => `${process.pid}-${authorCount++}`;
    class Document {
      constructor(doc) { this.doc = doc; }
      load(saved) { return new Document(Doc.fromBytes(saved, newAuthor())); }
      fork() { return this.load(this.save()); }
      edit(patches) {
        for (const [position, deleted, inserted] of patches) {
          if (deleted) this.doc.del(position, deleted);
          if (inserted) this.doc.ins(position, inserted);
        }
      }
      trackUpdates() {
        const version = this.doc.getLocalVersion();
        return () => [this.doc.getPatchSince(version)];
      }
      apply(updates) { for (const update of updates) this.doc.merge(this.doc.mergeBytes(update)); }
      save() { return this.doc.toBytes(); }
      text() { return this.doc.get(); }
      close() { this.doc.free(); }
    }
    return new Document(new Doc(newAuthor()));
  },
};
