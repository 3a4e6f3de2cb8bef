// Shows the state of the node and its peers.
import { describeAttention, isInSync, mayBeOutOfDate } from './databases.js';
import { $, copyText, draw, line, make, peerRow } from './dom.js';
import { commandHint, databaseName, many, shortKey, size, time } from './format.js';

const PENDING_DATABASES_MAX = 5;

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

const countUnsynced = (node) => node.databases.filter((database) => !isInSync(database.syncState)).length + (node.unlistedUnsaved ?? 0);

function pendingOf(node) {
  const unsynced = node.databases.filter((database) => !isInSync(database.syncState));
  const found = unsynced.slice(0, PENDING_DATABASES_MAX).map((database) => [databaseName(database), describeAttention(database.syncState)]);
  const more = countUnsynced(node) - found.length;
  if (more) found.push([many(more, 'more database'), 'not in sync']);
  if (node.pending) found.push([many(node.pending, 'block'), 'waiting for earlier blocks that have not arrived yet']);
  if (node.queue) found.push([many(node.queue, 'edit'), 'waiting to be written to the disk']);
  if (node.writesRefused) found.push(['Read-only', 'when a full disk has free space again, the node resumes automatically: ' + node.writesRefused]);
  if (node.damaged.length) found.push([many(node.damaged.length, 'document'), 'cannot be read from the disk; any peer that has the documents can repair them']);
  const absent = new Map();
  for (const one of node.replicators) {
    // An invite has several addresses of one member's device, and each address fails while the device is offline.
    const peer = one.address.split('/p2p/').pop();
    if (peerNames(node, { peer }) && !one.paused && !one.connected) {
      if (!node.peers.some((other) => other.peer === peer)) absent.set(peer, one.lastError);
      continue;
    }
    const words = [];
    if (one.collections.length) words.push('only ' + one.collections.join(', '));
    if (one.paused) words.push('paused');
    else if (!one.connected) words.push('not connected');
    if (one.behind) words.push(many(one.behind, 'document') + ' behind');
    if (one.lastError && !one.paused) words.push((one.lastErrorAt ? time(one.lastErrorAt) + ': ' : '') + (one.connected ? 'the peer shares no collection with this node yet' : one.lastError));
    if (one.paused || !one.connected || one.behind || one.lastError) found.push([one.address, words.join(' · ')]);
  }
  for (const [peer, error] of absent) {
    found.push([peerNames(node, { peer }), 'not connected, which is normal while the device is offline' + (error ? ' · ' + error : '')]);
  }
  for (const pool of node.pools) {
    if (pool.unreachable) found.push(['a topic', 'peers cannot be found: ' + pool.unreachable]);
  }
  return found;
}

function roomOf(room) {
  if (!room) return [];
  const found = room.store === null ? [] : [[size(room.store), 'the store']];
  found.push([size(room.attachments), 'attachments' + (room.unnamed ? `, ${size(room.unnamed)} of which no current document references` : '')]);
  if (room.inHistory) found.push([size(room.inHistory), 'attachments of earlier versions and deleted documents; a purge, an erasure or a retention frees them']);
  if (room.overLimit) found.push([size(room.limit), 'the limit is exceeded: documents and attachments without another copy need more space', 'bad']);
  else if (room.limit !== null) found.push([size(room.limit), 'the limit']);
  return found;
}

export function showNode(node) {
  const sharing = node.peers.filter((peer) => peer.sharedScopes);
  const behind = sharing.filter((peer) => !peer.inSync).length;
  const chip = $('state');
  const unsynced = countUnsynced(node);
  let how = 'in sync';
  if (!sharing.length) how = 'nothing shared';
  else if (behind) how = `${behind} not in sync`;
  else if (unsynced) how = many(unsynced, 'database') + ' not in sync';
  else if (node.databases.some((database) => mayBeOutOfDate(database.syncState))) how = 'may be out of date';
  chip.textContent = node.peers.length === 0 ? 'no peer is connected' : `${many(node.peers.length, 'peer')} · ${how}`;
  chip.className = !sharing.length ? '' : behind || unsynced ? 'bad' : 'good';
  document.title = $('title').textContent = node.embedded ? 'Pleach inspector' : 'Pleach node';
  $('self').textContent = node.peerId;
  $('author').textContent = `In public databases, other nodes show this node as “Author ${shortKey(node.author)}”.`;
  $('hosting').hidden = node.users === undefined || Boolean(node.readOnly);
  $('users-link').textContent = 'Manage ' + many(node.users ?? 0, 'user');
  $('listening').hidden = !node.listen; // a web page cannot listen
  draw('addresses', node.listen, () => node.listen?.length
    ? node.listen.map(addressRow)
    : [make('li', { className: 'quiet', textContent: 'This node has no TCP, WebSocket or relay address.' + commandHint(node, 'Start the node with --listen, so that peers can dial the node.') })]);
  const peers = node.peers.map((peer) => [peerNames(node, peer), peer.peer, peerWords(peer)]);
  draw('peers', peers, () =>
    peers.length
      ? peers.map(peerRow)
      : [make('li', { className: 'quiet', textContent: 'None.' + commandHint(node, '“pleach client p2p replicator add ADDRESS” stays connected to a peer.') })]);
  const pending = pendingOf(node);
  const none = 'No change is waiting to be stored or sent, and no replicator is behind.';
  draw('pending', pending, () =>
    pending.length ? pending.map(([title, words]) => line(title, words)) : [make('li', { className: 'quiet', textContent: none })]);
  const room = roomOf(node.room);
  $('disk').hidden = !room.length;
  draw('room', room, () => room.map((one) => line(...one)));
}
