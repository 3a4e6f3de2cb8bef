// Shows the members and devices of a database.
import { ask } from './api.js';
import { $, badge, draw, make, makeTable, peerRow } from './dom.js';
import { many, time } from './format.js';
import { place } from './route.js';

const MISSING_DOCUMENTS_MAX = 10_000;

function describeDevice({ connected, lastContact, missingDocuments }) {
  if (missingDocuments === undefined) return connected ? 'connected' : 'not connected';
  const contact = lastContact ? 'last contact ' + time(lastContact) : 'never synced with this node';
  const missing = many(missingDocuments, 'document') + (missingDocuments >= MISSING_DOCUMENTS_MAX ? ' or more' : '');
  return `${connected ? 'connected' : contact} · ${missingDocuments ? 'may lack ' + missing : 'lacks no documents'}`;
}

function describeMembership({ invited, expires, devices }) {
  if (!invited) return [many(devices, 'device'), devices ? 'good' : ''];
  if (!expires) return ['invited'];
  return new Date(expires) > new Date() ? ['invited until ' + time(expires)] : ['invite expired ' + time(expires), 'bad'];
}

function memberCells({ name, self, role, collections, membership }) {
  return [
    [make('b', { textContent: name || '(no name)', dir: 'auto' }), self ? ' (this node)' : ''],
    [role],
    [collections.join(', ') || 'all'],
    [badge(...membership)],
  ];
}

function showMembers(members) {
  const rows = members
    .map((member) => ({ ...member, membership: describeMembership(member) }))
    .sort((a, b) => a.invited - b.invited || a.name.localeCompare(b.name));
  $('membership').hidden = !rows.length;
  draw('members', rows, () => [makeTable(['Name', 'Role', 'Collections', 'Status'], rows.map(memberCells))]);
}

export async function showDatabase(name) {
  const [database] = place.parts;
  const asked = place;
  const [{ devices }, { members }] = await Promise.all([ask('page/devices', { database }), ask('page/members', { database })]);
  if (asked !== place) return;
  showMembers(members);
  $('devices-title').textContent = 'Devices of ' + name;
  const none = devices ? 'No other device is known.' : 'A web page does not list the devices of a public database. The overview shows the connected peers.';
  const rows = (devices ?? []).map((device) => [[device.member, device.name].filter(Boolean).join(' · '), device.peer, describeDevice(device)]);
  draw('devices', [rows, none], () => rows.length ? rows.map(peerRow) : [make('li', { className: 'quiet', textContent: none })]);
}
