// Shows the users of a host, and runs the dialog that manages one user.
import { ask, errorMessage } from './api.js';
import { $, badge, draw, make, makeTable } from './dom.js';
import { many, size } from './format.js';

let managed = null; // the user of the dialog, or null if the dialog is closed

function badges(user) {
  return [user.blocked && badge('blocked', 'bad'), user.full && badge('quota full', 'bad')].filter(Boolean);
}

const usage = (user) => `${size(user.bytes)} of ${size(user.bytesMax)}`;

function userRow(user) {
  const name = make('button', { className: 'link', textContent: user.user, onclick: () => openDialog(user) });
  return [[name], [user.databases.toLocaleString('en')], [usage(user)], badges(user)];
}

export async function showUsers() {
  const prefix = $('user-search').value;
  const { users, total, more } = await ask('page-users/list', { prefix });
  if (prefix !== $('user-search').value) return;
  $('user-count').textContent = many(total, 'user');
  $('more-users').textContent = more ? `Only the first ${users.length} matches are shown. Type more of the name.` : '';
  draw('user-list', [users, total > 0], () => [users.length
    ? makeTable(['User', 'Databases', 'Usage', 'State'], users.map(userRow))
    : make('p', { className: 'quiet', textContent: total ? 'No name starts with this text. The search is case-sensitive.' : 'No user has a database on this node yet.' })]);
}

function showUser() {
  $('user-name').textContent = managed.user;
  $('user-usage').replaceChildren(`${usage(managed)} in ${many(managed.databases, 'database')} `, ...badges(managed));
  $('user-databases').replaceChildren(...(managed.addresses ?? []).map((address) => make('li', { className: 'id', textContent: address })));
  $('user-block').textContent = managed.blocked ? 'Unblock' : 'Block';
  $('user-delete').disabled = managed.databases === 0;
  $('user-confirmation').hidden = true;
}

// An empty field stands for the default. The shown size is rounded, so an unchanged field keeps the exact quota.
function showLimits({ bytesMax, databasesMax }) {
  $('user-bytes').value = bytesMax ? size(bytesMax) : '';
  $('user-bytes').dataset.shown = $('user-bytes').value;
  $('user-count-max').value = databasesMax ?? '';
}

// Sends a request about the user of the dialog. Returns the response, or null if the request has failed or is outdated.
async function request(action, body = {}) {
  const asked = managed;
  $('user-problem').hidden = true;
  $('user-actions').disabled = true;
  const result = await ask('page-users/' + action, { user: asked.user, ...body }).catch((e) => ({ failure: errorMessage(e) }));
  if (asked !== managed) return null;
  $('user-actions').disabled = false;
  $('user-problem').textContent = result.failure ?? '';
  $('user-problem').hidden = !result.failure;
  return result.failure ? null : result;
}

async function update(action, body) {
  const result = await request(action, body);
  if (!result) return;
  Object.assign(managed, result);
  showUser();
  showLimits(result.ownLimits);
}

function openDialog(user) {
  managed = { ...user };
  showUser();
  showLimits({});
  $('user').showModal();
  update('show');
}

function saveLimits() {
  const { value, dataset } = $('user-bytes');
  update('quota', {
    default: true,
    bytesMax: value === dataset.shown ? managed.ownLimits?.bytesMax : value.trim() || undefined,
    databasesMax: $('user-count-max').value ? Number($('user-count-max').value) : undefined,
  });
}

function askForConfirmation() {
  $('user-warning').textContent = `This deletes ${many(managed.databases, 'database')} of this user, even if this node has the only copy, and cannot be undone.`
    + (managed.blocked ? '' : ' The user is not blocked, so the devices can upload the databases again.');
  $('user-confirmation').hidden = false;
}

async function deleteDatabases() {
  const result = await request('delete');
  if (!result) return;
  // The operator's own databases remain, and still use the quota.
  const freed = result.kept.length ? {} : { bytes: 0, full: false };
  Object.assign(managed, freed, { databases: result.kept.length, addresses: result.kept });
  showUser();
}

$('user-limits').onsubmit = (event) => { event.preventDefault(); saveLimits(); };
$('user-block').onclick = () => update(managed.blocked ? 'unblock' : 'block');
$('user-delete').onclick = askForConfirmation;
$('user-confirm').onclick = deleteDatabases;
$('user-close').onclick = () => $('user').close();
// The close event is asynchronous, so the dialog may already be open again.
$('user').addEventListener('close', () => { if (!$('user').open) managed = null; });
