// Shows a document with its conflicts, attachments and history.
import { ask, guard } from './api.js';
import { makeGallery } from './attachments.js';
import { $, draw, make, makeTable } from './dom.js';
import { authorName, many } from './format.js';
import { markCommit, showGraph } from './graph.js';
import { place } from './route.js';

let state = ''; // the hash of the heads of the displayed document
let commit = null; // the commit at which the document is displayed, or null for the current version
let nowText = '';

export function resetDocument() {
  state = '';
  commit = null;
}

function conflictCells({ path, values: [current, ...others] }) {
  const makeValue = (text) => make('pre', { textContent: text });
  return [[make('b', { textContent: path })], [makeValue(current)], others.map(makeValue)];
}

function showConflicts(conflicts) {
  $('conflicts-section').hidden = !conflicts.length;
  $('conflicts-title').textContent = many(conflicts.length, 'conflict');
  draw('conflicts', conflicts, () => [makeTable(['Field', 'Current value', 'Other values'], conflicts.map(conflictCells))]);
}

export async function showDocument() {
  const [database, collection, id] = place.parts;
  const asked = place;
  const found = await ask('page/history', { database, collection, id, state });
  if (asked !== place || found.state === state) return;
  state = found.state;
  nowText = found.document || 'The document is deleted, or this device does not have the document.';
  $('branches').textContent = found.branches > 1
    ? `${found.branches} branches of concurrent edits: ${found.conflicts.length ? 'some edits conflict' : 'they are shown merged'}, and the next edit joins the branches.` : '';
  $('older').textContent = found.older ? many(found.older, 'older row') + ' not shown.' : '';
  showConflicts(found.conflicts);
  $('attachments-section').hidden = !found.attachments.total;
  draw('attachments', [place.parts, found.attachments], () => [makeGallery({ database, collection, id }, found.attachments)]);
  showGraph(found.commits, (one) => guard(() => showAt(one)));
  // An erasure or a purge also changes the earlier versions.
  await showAt(found.commits.find((one) => one.commit === commit) ?? null);
}

function showText(when, text) {
  $('when').textContent = when;
  $('now').hidden = !commit;
  $('text').textContent = text;
}

async function showAt(one) {
  const [database, collection, id] = place.parts;
  const asked = place;
  const found = one && await ask('page/at', { database, collection, id, commit: one.commit });
  if (asked !== place) return;
  commit = one && one.commit;
  markCommit(commit);
  if (one) showText(`After edit ${one.seq} of ${authorName(one)}, without concurrent edits`, found.document || 'The document was deleted.');
  else showText('Current version', nowText);
}

$('now').onclick = () => showAt(null);
