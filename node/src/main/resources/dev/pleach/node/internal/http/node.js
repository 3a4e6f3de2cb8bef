// The web page of a node. Content from users and peers is inserted as text, never as HTML.
const $ = (id) => document.getElementById(id);
const SILENCE_MILLIS_MAX = 25_000;
const PAUSE_MILLIS = 2_000;
// A node that responds slowly is polled less often, so that polling uses at most a twentieth of its time.
const PAUSE_FACTOR = 20;
const PAGE_DOCUMENTS = 100;
const MISSING_DOCUMENTS_MAX = 10_000;
const ROW = 52;
const LANE = 16;
const LANES_MAX = 8;
const COLOURS = ['#2f8f5b', '#c2570c', '#3b7dd8', '#a855c7', '#b58900', '#0e9aa7', '#d6336c', '#7a7f87'];

let token = sessionStorage.getItem('token') ?? '';
let place = { parts: [] };
let skip = 0;
let state = ''; // the hash of the heads of the displayed document
let commit = null; // the commit at which the document is displayed, or null for the current version
let nowText = '';
let invitation = null; // the state of the invite dialog, or null if the dialog is closed
const drawn = new Map();

class Refused extends Error {
  constructor(shown) {
    super('wrong token');
    this.shown = shown;
  }
}

async function ask(path, body = {}) {
  const shown = token;
  const answer = await fetch('v1/' + path, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json', ...(shown && { Authorization: 'Bearer ' + shown }) },
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(SILENCE_MILLIS_MAX),
  });
  const value = JSON.parse((await answer.text()) || '{}');
  if (answer.status === 401) throw new Refused(shown);
  if (!answer.ok || value.$failure) throw new Error(value.error ?? value.$failure);
  return value;
}

function make(tag, properties, ...children) {
  const element = Object.assign(document.createElement(tag), properties);
  element.append(...children);
  return element;
}

// Renders a part of the page only if its data has changed, which preserves the selection and the focus.
function draw(id, data, children) {
  const text = JSON.stringify(data);
  if (drawn.get(id) !== text) {
    drawn.set(id, text);
    $(id).replaceChildren(...children());
  }
}

const many = (n, what) => `${n.toLocaleString('en')} ${what}${n === 1 ? '' : 's'}`;

function time(text) {
  const then = new Date(text);
  const isToday = then.toDateString() === new Date().toDateString();
  return isToday ? then.toLocaleTimeString([], { timeStyle: 'short' }) : then.toLocaleString([], { dateStyle: 'medium', timeStyle: 'short' });
}

function line(title, words, className = '') {
  return make('li', {}, make('div', { className: 'id', textContent: title }), make('div', { className: 'quiet ' + className, textContent: words }));
}

const link = (...parts) => '#/' + parts.map(encodeURIComponent).join('/');

// Copies the text of an element. The clipboard needs HTTPS or localhost, so elsewhere the text is only selected.
async function copyText(element, button) {
  try {
    await navigator.clipboard.writeText(element.textContent);
    button.textContent = 'Copied';
  } catch {
    getSelection().selectAllChildren(element);
    button.textContent = 'Selected';
  }
  button.onblur = () => { button.textContent = 'Copy'; };
}

const shortKey = (author) => author.slice(0, 8);
const databaseName = (database) => database.databaseName ?? 'Database ' + database.key;

// ---- overview

function addressRow(address) {
  const text = make('span', { className: 'id', textContent: address });
  const button = make('button', { textContent: 'Copy', onclick: () => copyText(text, button) });
  return make('li', { className: 'split' }, text, button);
}

// Returns the names that a peer has in the private databases of the node.
function peerNames(node, peer) {
  return [...new Set(node.databases.flatMap((database) => database.memberNames?.[peer.peer] ?? []))].join(', ');
}

function peerRow([names, id, description]) {
  const item = line(id, description);
  if (names) item.prepend(make('b', { textContent: names }));
  return item;
}

function peerWords(peer) {
  const how = { direct: ['direct'], relayed: ['through a relay'] }[peer.route] ?? [];
  if (peer.sharedScopes === 0) how.push('shares nothing with this node');
  else if (peer.inSync) how.push('in sync');
  else how.push(peer.behind ? many(peer.behind, 'document') + ' to sync' : 'comparing');
  return [...how, 'since ' + time(peer.since)].join(' · ');
}

function pendingOf(node) {
  const found = [];
  if (node.pending) found.push([many(node.pending, 'block'), 'waiting for earlier blocks that have not arrived yet']);
  if (node.queue) found.push([many(node.queue, 'edit'), 'waiting to be written to the disk']);
  if (node.writesRefused) found.push(['Read-only', 'when a full disk has free space again, the node resumes automatically: ' + node.writesRefused]);
  if (node.damaged.length) found.push([many(node.damaged.length, 'document'), 'cannot be read from the disk; any peer that has the documents can repair them']);
  for (const one of node.replicators) {
    const words = [];
    if (one.collections.length) words.push('only ' + one.collections.join(', '));
    if (one.paused) words.push('paused');
    else if (!one.connected) words.push('not connected');
    if (one.behind) words.push(many(one.behind, 'document') + ' behind');
    if (one.lastError && !one.paused) words.push((one.lastErrorAt ? time(one.lastErrorAt) + ': ' : '') + (one.connected ? 'the peer shares no collection with this node yet' : one.lastError));
    if (one.paused || !one.connected || one.behind || one.lastError) found.push([one.address, words.join(' · ')]);
  }
  for (const pool of node.pools) {
    if (pool.unreachable) found.push(['a topic', 'peers cannot be found: ' + pool.unreachable]);
  }
  return found;
}

function size(bytes) {
  const units = ['bytes', 'KB', 'MB', 'GB', 'TB'];
  let unit = 0;
  for (; bytes >= 999.5 && unit < units.length - 1; unit++) bytes /= 1000;
  return `${Number(bytes.toFixed(bytes < 10 ? 1 : 0))} ${units[unit]}`;
}

function roomOf(room) {
  if (!room) return [];
  const found = room.store === null ? [] : [[size(room.store), 'the store']];
  found.push([size(room.attachments), 'attachments' + (room.unnamed ? `, ${size(room.unnamed)} of which no document references` : '')]);
  if (room.overLimit) found.push([size(room.limit), 'the limit is exceeded: documents and locally added attachments need more space', 'bad']);
  else if (room.limit !== null) found.push([size(room.limit), 'the limit']);
  return found;
}

// A database whose devices are all absent needs no attention, unless data is unsent or missing.
const isInSync = ({ saved, complete, reason }) => saved && complete && (!reason || reason === 'no_route');

function describeSyncState(sync) {
  return [
    sync.saved ? 'all saved' : 'unsent changes',
    sync.unsentDocuments && many(sync.unsentDocuments, 'unsent document'),
    sync.unsentAttachments && many(sync.unsentAttachments, 'unsent attachment'),
    !sync.complete && 'incomplete' + (sync.incompleteCollections.length ? ': ' + sync.incompleteCollections.join(', ') : ''),
    sync.missingAttachments && many(sync.missingAttachments, 'missing attachment'),
    sync.lastSync ? 'last sync ' + time(sync.lastSync) : 'never synced',
    sync.remedy,
  ].filter(Boolean).join(' · ');
}

function showNode(node) {
  const sharing = node.peers.filter((peer) => peer.sharedScopes);
  const behind = sharing.filter((peer) => !peer.inSync).length;
  const chip = $('state');
  const unsynced = node.databases.filter((database) => !isInSync(database.syncState)).length;
  let how = 'in sync';
  if (!sharing.length) how = 'nothing shared';
  else if (behind) how = `${behind} not in sync`;
  else if (unsynced) how = many(unsynced, 'database') + ' not in sync';
  chip.textContent = node.peers.length === 0 ? 'no peer is connected' : `${many(node.peers.length, 'peer')} · ${how}`;
  chip.className = !sharing.length ? '' : behind || unsynced ? 'bad' : 'good';
  $('self').textContent = node.peerId;
  $('author').textContent = `In public databases, other nodes show this node as “Author ${shortKey(node.author)}”.`;
  draw('addresses', node.listen, () => node.listen.length
    ? node.listen.map(addressRow)
    : [make('li', { className: 'quiet', textContent: 'This node has no TCP, WebSocket or relay address. Start the node with --listen, so that peers can dial the node.' })]);
  const peers = node.peers.map((peer) => [peerNames(node, peer), peer.peer, peerWords(peer)]);
  draw('peers', peers, () =>
    peers.length
      ? peers.map(peerRow)
      : [make('li', { className: 'quiet', textContent: 'None. “pleach client p2p replicator add ADDRESS” stays connected to a peer.' })]);
  const pending = pendingOf(node);
  draw('pending', pending, () =>
    pending.length ? pending.map(([title, words]) => line(title, words)) : [make('li', { className: 'quiet', textContent: 'No edit is waiting for the disk, and no replicator is behind.' })]);
  const room = roomOf(node.room);
  draw('room', room, () => room.map((one) => line(...one)));
  // The exact time of the last sync changes more often than its description.
  const databases = node.databases.map(({ syncState, ...database }) => ({ ...database, syncText: describeSyncState(syncState) }));
  draw('collections', databases, () => databases.length
    ? databases.map(listOf)
    : [make('p', { className: 'quiet', textContent: 'None. “pleach client database create” creates a database, “join” joins one.' })]);
}

function listOf(database) {
  const list = make('ul', {}, ...database.collections.map(({ name, documents }) => {
    const anchor = make('a', { href: link(database.key, name), textContent: name });
    return make('li', {}, anchor, make('span', { className: 'quiet', textContent: ' · ' + many(documents, 'document'), title: 'Includes deleted documents' }));
  }));
  if (!database.collections.length) list.append(make('li', { className: 'quiet', textContent: 'No collection yet.' }));
  const title = database.closed ? [] : ['public'];
  if (database.closed) title.push(database.role ? `private, role of this device: ${database.role}` : 'private: ' + database.waiting);
  for (const [collection, documents] of Object.entries(database.uncounted ?? {})) {
    title.push(`nobody else accepts the changes of this device in ${many(documents, 'document')} of '${collection}'`);
  }
  const heading = make('div', { className: 'split' }, make('div', {},
    make('h3', { textContent: databaseName(database) }), make('div', { className: 'quiet', textContent: title.join(' · ') })));
  if (!database.closed || ['admin', 'owner'].includes(database.role)) {
    heading.append(make('button', { textContent: 'Invite…', onclick: () => openInviteDialog(database) }));
  }
  const sync = make('p', { className: 'quiet sync' },
    make('a', { href: link(database.key), textContent: 'Devices' }), ' · ', database.syncText);
  return make('div', { className: 'database' }, heading, list, sync);
}

// ---- devices of a database

function describeDevice({ connected, lastContact, missingDocuments }) {
  const contact = lastContact ? 'last contact ' + time(lastContact) : 'never synced with this node';
  const missing = many(missingDocuments, 'document') + (missingDocuments >= MISSING_DOCUMENTS_MAX ? ' or more' : '');
  return `${connected ? 'connected' : contact} · ${missingDocuments ? 'may lack ' + missing : 'lacks no documents'}`;
}

async function showDevices(node) {
  const [key] = place.parts;
  const asked = place;
  const { devices } = await ask('page/devices', { database: key });
  if (asked !== place) return;
  $('devices-title').textContent = 'Devices of ' + databaseName(node.databases.find((database) => database.key === key) ?? { key });
  const rows = devices.map((device) => [[device.member, device.name].filter(Boolean).join(' · '), device.peer, describeDevice(device)]);
  draw('devices', rows, () => rows.length ? rows.map(peerRow) : [make('li', { className: 'quiet', textContent: 'No other device is known.' })]);
}

// ---- invite dialog

function openInviteDialog(database) {
  invitation = { database };
  $('invite-form').reset();
  $('invite-title').textContent = 'Invite to ' + databaseName(database);
  $('invite-help').textContent = 'Treat the link as a password. ' + (database.closed
    ? 'The link adds one member, and expires after seven days.'
    : 'Anyone who has the link can read and write this database, and the link cannot be revoked.');
  showInvite({});
  $('invite').showModal();
}

function showInvite({ link = '', warning = '' }) {
  $('invite-link').textContent = link;
  $('invite-problem').textContent = warning;
  $('invite-problem').hidden = !warning;
  $('invite-terms').hidden = Boolean(link) || !invitation?.database.closed;
  $('invite-result').hidden = $('invite-copy').hidden = !link;
  $('invite-copy').textContent = 'Copy';
  $('invite-create').hidden = Boolean(link);
  $('invite-create').disabled = false;
  if (link) $('invite-copy').focus();
}

async function createInvite() {
  const requested = invitation;
  const terms = requested.database.closed ? { role: $('invite-role').value, name: $('invite-name').value } : {};
  $('invite-create').disabled = true;
  const result = await ask('page-invite', { database: requested.database.key, ...terms }).catch((e) => ({ warning: errorMessage(e) }));
  if (requested === invitation) showInvite(result);
}

// Removes the link from the page. The close event is asynchronous, so the dialog may already be open again.
function clearInvite() {
  if ($('invite').open) return;
  invitation = null;
  showInvite({});
}

// ---- collection view

async function showCollection() {
  const [database, collection] = place.parts;
  const asked = place;
  const found = await ask('page/documents', { database, collection, sought: $('sought').value.trim(), skip });
  if (asked !== place) return;
  const last = skip + found.documents.length;
  const range = found.documents.length ? `${(skip + 1).toLocaleString('en')} to ${last.toLocaleString('en')}` : 'none';
  $('count').textContent = ($('sought').value.trim() ? `matches ${range}, among ` : `${range} of `) + many(found.total, 'document');
  $('before').disabled = skip === 0;
  $('after').disabled = !found.more;
  draw('documents', [place.parts.slice(0, 2), found.documents], () => found.documents.map(({ id, label, text }) =>
    make('li', {}, make('a', { href: link(database, collection, id) }, make('span', { textContent: text }), make('span', { className: 'id quiet', textContent: '_id: ' + label })))));
}

// ---- commit graph of a document

async function showDocument() {
  const [database, collection, id] = place.parts;
  const asked = place;
  const found = await ask('page/history', { database, collection, id, state });
  if (asked !== place || found.state === state) return;
  state = found.state;
  nowText = found.document || 'The document is deleted, or has not arrived yet.';
  $('branches').textContent = found.branches > 1
    ? `${found.branches} branches of concurrent edits: they are shown merged, and the next edit joins them.` : '';
  $('older').textContent = found.older ? many(found.older, 'older row') + ' not shown.' : '';
  showGraph(found.commits);
  if (!commit) showText('Current version', nowText);
}

function showText(when, text) {
  $('when').textContent = when;
  $('now').hidden = !commit;
  $('text').textContent = text;
}

// Returns the parents of each commit, without the parents that are ancestors of another parent.
function directParents(commits) {
  const past = new Map();
  return commits.map((one) => {
    const known = one.parents.filter((parent) => past.has(parent));
    const below = new Set(known.flatMap((parent) => [...past.get(parent)]));
    past.set(one.commit, new Set([...below, ...known]));
    return known.filter((parent) => !below.has(parent));
  });
}

function showGraph(commits) {
  const authors = [...new Set(commits.map((one) => one.author))];
  const lane = (one) => Math.min(authors.indexOf(one.author), LANES_MAX - 1);
  const parents = directParents(commits);
  const at = new Map(commits.map((one, i) => [one.commit, { x: LANE * (lane(one) + .75), y: ROW * (commits.length - i - .5), one }]));
  const svg = $('lines');
  const width = LANE * (Math.min(authors.length, LANES_MAX) + .5);
  svg.setAttribute('width', width);
  svg.setAttribute('height', ROW * commits.length);
  const shapes = [];
  const shape = (tag, attributes) => {
    const element = document.createElementNS('http://www.w3.org/2000/svg', tag);
    Object.entries(attributes).forEach(([name, value]) => element.setAttribute(name, value));
    shapes.push(element);
  };
  commits.forEach((one, i) => parents[i].forEach((parent) =>
    shape('path', { d: edge(at.get(one.commit), at.get(parent)), fill: 'none', stroke: COLOURS[lane(at.get(parent).one)], 'stroke-width': 2 })));
  commits.forEach((one) => {
    const { x, y } = at.get(one.commit);
    shape('circle', { cx: x, cy: y, r: 5, fill: COLOURS[lane(one)] });
  });
  svg.replaceChildren(...shapes);
  $('commits').replaceChildren(...commits.map((one, i) => row(one, parents[i].length, COLOURS[lane(one)])).reverse());
}

// An edge between two columns runs in the gap next to its target column, so that the edge crosses no other commit.
function edge(from, to) {
  if (from.x === to.x || to.y - from.y <= ROW) return `M${from.x} ${from.y}L${to.x} ${to.y}`;
  const gap = to.x + (from.x > to.x ? LANE : -LANE) / 2;
  return `M${from.x} ${from.y}L${gap} ${from.y + ROW / 2}V${to.y - ROW / 2}L${to.x} ${to.y}`;
}

function authorName({ member, isOurs, author }) {
  if (isOurs) return member ? member + ' (this node)' : 'this node';
  return member || 'Author ' + shortKey(author);
}

function row(one, branches, colour) {
  const who = make('b', { textContent: authorName(one), title: 'Author key ' + one.author, dir: 'auto' });
  const edits = one.firstSeq === one.seq ? `edit ${one.seq}` : `edits ${one.firstSeq}–${one.seq}`;
  who.style.color = colour;
  const button = make('button', { title: [...(one.time ? [new Date(one.time).toLocaleString()] : []), ...one.changes].join('\n') },
    make('span', {}, who, make('small', { className: 'quiet', textContent: ' ' + edits + (one.time ? ` · ${time(one.time)}` : '') + (branches > 1 ? ` · joins ${branches} branches` : '') })),
    make('span', { className: 'id', textContent: one.changes.join(', ') || 'joins only' }));
  button.dataset.commit = one.commit;
  button.setAttribute('aria-pressed', String(commit === one.commit));
  button.onclick = () => guard(() => showAt(one));
  return make('li', {}, button);
}

async function showAt(one) {
  const [database, collection, id] = place.parts;
  const asked = place;
  const found = one && await ask('page/at', { database, collection, id, commit: one.commit });
  if (asked !== place) return;
  commit = one && one.commit;
  document.querySelectorAll('#commits button').forEach((button) => button.setAttribute('aria-pressed', String(button.dataset.commit === commit)));
  if (one) showText(`After edit ${one.seq} of ${authorName(one)}, without concurrent edits`, found.document || 'The document was deleted.');
  else showText('Current version', nowText);
}

// ---- navigation and polling

function go() {
  const parts = location.hash.slice(2).split('/').filter(Boolean).map(decodeURIComponent);
  const isSameCollection = parts[0] === place.parts[0] && parts[1] === place.parts[1];
  place = { parts };
  if (!isSameCollection) {
    skip = 0;
    $('sought').value = '';
  }
  state = '';
  commit = null;
  $('database').hidden = parts.length !== 1;
  $('collection').hidden = parts.length !== 2;
  $('document').hidden = parts.length !== 3;
  $('overview').hidden = parts.length > 0;
  $('path').hidden = parts.length === 0;
  const [database, collection, id] = parts;
  $('path').replaceChildren(make('a', { href: '#/', textContent: 'All' }));
  if (collection) $('path').append(' / ', make('a', { href: link(database, collection), textContent: collection }));
  if (id) $('path').append(' / ', id);
}

async function refresh() {
  const node = await ask('page/status');
  showNode(node);
  $('main').hidden = false;
  $('enter').hidden = true;
  if (place.parts.length === 1) await showDevices(node);
  if (place.parts.length === 2) await showCollection();
  if (place.parts.length === 3) await showDocument();
}

function errorMessage(e) {
  if (e instanceof Refused) return 'Wrong token.';
  return e instanceof TypeError || e.name === 'TimeoutError' ? 'The node does not answer. Is it running?' : e.message;
}

async function guard(task) {
  try {
    await task();
    $('error').hidden = true;
  } catch (e) {
    const isRefused = e instanceof Refused;
    if (isRefused && e.shown !== token) return; // the user has entered another token in the meantime
    $('error').textContent = errorMessage(e);
    $('error').hidden = isRefused && !token;
    if (isRefused) {
      token = '';
      sessionStorage.removeItem('token');
      $('invite').close();
      $('main').hidden = true;
      $('enter').hidden = false;
      $('state').textContent = 'locked';
      $('self').textContent = '';
    }
  }
}

let timer = 0;
let run = 0;
// Refreshes the page now and then periodically. A later call replaces the earlier polling loop.
async function follow() {
  clearTimeout(timer);
  const mine = ++run;
  const begun = performance.now();
  if (!document.hidden) await guard(refresh);
  const took = performance.now() - begun;
  if (mine === run && $('enter').hidden) timer = setTimeout(follow, Math.max(PAUSE_MILLIS, PAUSE_FACTOR * took));
}

$('enter').onsubmit = (event) => {
  event.preventDefault();
  token = $('token').value;
  sessionStorage.setItem('token', token);
  $('token').value = '';
  follow();
};
$('invite-form').onsubmit = (event) => { event.preventDefault(); createInvite(); };
$('invite-copy').onclick = () => copyText($('invite-link'), $('invite-copy'));
$('invite-close').onclick = () => $('invite').close();
$('invite').onclose = clearInvite;
$('sought').oninput = () => { skip = 0; follow(); };
$('before').onclick = () => { skip = Math.max(0, skip - PAGE_DOCUMENTS); follow(); };
$('after').onclick = () => { skip += PAGE_DOCUMENTS; follow(); };
$('now').onclick = () => showAt(null);
document.onvisibilitychange = () => { if (!document.hidden) follow(); };
window.onhashchange = () => { go(); follow(); };
go();
follow();
