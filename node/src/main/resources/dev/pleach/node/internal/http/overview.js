// Shows the state of the node and its databases.
import { $, copyText, draw, line, make, peerRow } from './dom.js';
import { databaseName, many, shortKey, size, time } from './format.js';
import { openInviteDialog } from './invite.js';
import { link } from './route.js';

function addressRow(address) {
  const text = make('span', { className: 'id', textContent: address });
  const button = make('button', { textContent: 'Copy', onclick: () => copyText(text, button) });
  return make('li', { className: 'split' }, text, button);
}

// Returns the names that a peer has in the private databases of the node.
function peerNames(node, peer) {
  return [...new Set(node.databases.flatMap((database) => database.memberNames?.[peer.peer] ?? []))].join(', ');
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

function roomOf(room) {
  if (!room) return [];
  const found = room.store === null ? [] : [[size(room.store), 'the store']];
  found.push([size(room.attachments), 'attachments' + (room.unnamed ? `, ${size(room.unnamed)} of which no document references` : '')]);
  if (room.overLimit) found.push([size(room.limit), 'the limit is exceeded: documents and attachments without another copy need more space', 'bad']);
  else if (room.limit !== null) found.push([size(room.limit), 'the limit']);
  return found;
}

// A database whose devices are all absent needs no attention, unless data is unsent or missing.
const isInSync = ({ saved, complete, reason }) => saved && complete && (!reason || reason === 'no_route');
// A subscriber that reaches only a private host, and does not scan the host, gets no new matches, although nothing has failed.
const mayBeOutOfDate = ({ complete, current, reason }) => complete && !current && !reason;

function describeSyncState(sync) {
  if (isInSync(sync) && !sync.lastSync) return 'nothing to sync yet';
  return [
    sync.saved ? 'all saved' : 'unsent changes',
    sync.unsentDocuments && many(sync.unsentDocuments, 'unsent document') + ' (including deletions)',
    sync.unsentAttachments && many(sync.unsentAttachments, 'unsent attachment'),
    !sync.complete && 'incomplete' + (sync.incompleteCollections.length ? ': ' + sync.incompleteCollections.join(', ') : ''),
    sync.missingAttachments && many(sync.missingAttachments, 'missing attachment'),
    mayBeOutOfDate(sync) && 'may be out of date',
    sync.lastSync ? 'last sync ' + time(sync.lastSync) : 'never synced',
    sync.remedy,
  ].filter(Boolean).join(' · ');
}

export function showNode(node) {
  const sharing = node.peers.filter((peer) => peer.sharedScopes);
  const behind = sharing.filter((peer) => !peer.inSync).length;
  const chip = $('state');
  const unsynced = node.databases.filter((database) => !isInSync(database.syncState)).length;
  let how = 'in sync';
  if (!sharing.length) how = 'nothing shared';
  else if (behind) how = `${behind} not in sync`;
  else if (unsynced) how = many(unsynced, 'database') + ' not in sync';
  else if (node.databases.some((database) => mayBeOutOfDate(database.syncState))) how = 'may be out of date';
  chip.textContent = node.peers.length === 0 ? 'no peer is connected' : `${many(node.peers.length, 'peer')} · ${how}`;
  chip.className = !sharing.length ? '' : behind || unsynced ? 'bad' : 'good';
  $('self').textContent = node.peerId;
  $('author').textContent = `In public databases, other nodes show this node as “Author ${shortKey(node.author)}”.`;
  $('hosting').hidden = node.users === undefined;
  $('users-link').textContent = 'Manage ' + many(node.users ?? 0, 'user');
  $('more-databases').textContent = node.databaseCount > node.databases.length ? `This list shows ${node.databases.length} of ${many(node.databaseCount, 'database')}.` : '';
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
    return make('li', { className: 'split' }, anchor, make('span', { className: 'quiet', textContent: documents === null ? 'open to count' : many(documents, 'document') }));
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
    make('a', { href: link(database.key), textContent: database.closed ? 'Members and devices' : 'Devices' }), ' · ', database.syncText);
  return make('div', { className: 'database' }, heading, list, sync);
}
