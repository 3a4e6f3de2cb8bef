// Runs the web page of a node: navigation and polling.
import { ask, guard, isPaused, setToken } from './api.js';
import { updateImages } from './attachments.js';
import { clearQuery, hideDocuments, movePage, selectFirstPage, showCollection, submitQuery } from './collection.js';
import { showDatabase } from './database.js';
import { findDatabases, showDatabases } from './databases.js';
import { openDiagnosis } from './diagnosis.js';
import { resetDocument, showDocument } from './document.js';
import { $, draw, make } from './dom.js';
import { databaseName } from './format.js';
import { showNode } from './overview.js';
import { link, place, readLocation } from './route.js';
import { showUsers } from './users.js';

const PAUSE_MILLIS = 2_000;
// A node that responds slowly is polled less often, so that polling uses at most a twentieth of its time.
const PAUSE_FACTOR = 20;
// A slow response of an application may only mean that the application has stopped at a breakpoint.
const APPLICATION_PAUSE_MILLIS_MAX = 4_000;
// The index of a view is the number of parts in its link. The users have the link "#/users".
const VIEWS = ['overview', 'database', 'collection', 'document', 'users'];
const currentView = () => (place.parts[0] === 'users' ? 'users' : VIEWS[place.parts.length]);

let databases = [];
let isApplication = false;

function currentDatabase() {
  const [key] = place.parts;
  return databases.find((database) => database.key === key) ?? { key, collections: [] };
}

const currentDatabaseName = () => databaseName(currentDatabase());

function showPath() {
  const { parts } = place;
  const names = ['Overview', currentView() === 'users' ? 'Users' : currentDatabaseName(), ...parts.slice(1)];
  $('path').hidden = parts.length === 0;
  draw('path', [parts, names], () => names.map((name, i) =>
    make('span', {}, i < parts.length ? make('a', { href: link(...parts.slice(0, i)), textContent: name }) : name)));
}

// The address that an inspector prints contains the token. The token is removed, so that a copied address gives no access.
function takeToken() {
  const [, token] = /^#token=(.+)/.exec(location.hash) ?? [];
  if (!token) return;
  setToken(token);
  history.replaceState(null, '', '#/');
}

function go() {
  takeToken();
  const [database, collection] = place.parts;
  readLocation();
  if (database !== place.parts[0] || collection !== place.parts[1]) clearQuery();
  resetDocument();
  // A view stays hidden until its data arrives, because the view may still contain another document.
  VIEWS.forEach((view) => { $(view).hidden = true; });
  $('overview').hidden = place.parts.length > 0;
  showPath();
}

async function showStatus() {
  const node = await ask('page/status');
  const found = await findDatabases();
  databases = [...node.databases, ...(found?.databases ?? [])];
  isApplication = node.embedded;
  showNode(node);
  showDatabases(node, found);
}

async function refresh() {
  // The status of a host with many connected devices is too large to be loaded for each key of a search.
  const isUsersView = currentView() === 'users';
  await (isUsersView ? showUsers() : showStatus());
  $('state').hidden = isUsersView;
  showPath();
  $('main').hidden = false;
  $('enter').hidden = true;
  const asked = place;
  const current = currentView();
  try {
    if (current === 'database') await showDatabase(currentDatabaseName());
    if (current === 'collection') await showCollection(currentDatabase().collections.find(({ name }) => name === place.parts[1])?.state);
    if (current === 'document') await showDocument();
  } catch (e) {
    // The displayed data may have been erased. The query stays visible, because the query may have caused the failure.
    if (asked === place && current === 'collection') hideDocuments();
    else if (asked === place) $(current).hidden = true;
    throw e;
  }
  if (asked !== place) return;
  VIEWS.forEach((view) => { $(view).hidden = view !== current; });
  updateImages();
}

let timer = 0;
let run = 0;
// Refreshes the page now and then periodically. A later call replaces the earlier polling loop.
async function follow() {
  clearTimeout(timer);
  const mine = ++run;
  const begun = performance.now();
  if (!isPaused()) await guard(refresh);
  const pause = Math.min(PAUSE_FACTOR * (performance.now() - begun), isApplication ? APPLICATION_PAUSE_MILLIS_MAX : Infinity);
  if (mine === run && $('enter').hidden) timer = setTimeout(follow, Math.max(PAUSE_MILLIS, pause));
}

$('enter').onsubmit = (event) => {
  event.preventDefault();
  setToken($('token').value);
  $('token').value = '';
  follow();
};
$('diagnose').onclick = openDiagnosis;
$('sought').oninput = () => { selectFirstPage(); follow(); };
$('query').onsubmit = (event) => { event.preventDefault(); submitQuery(); follow(); };
$('database-search').oninput = follow;
$('user-search').oninput = follow;
$('user').onclose = follow;
$('before').onclick = () => { movePage(-1); follow(); };
$('after').onclick = () => { movePage(1); follow(); };
document.onvisibilitychange = () => { if (!document.hidden) follow(); };
window.onhashchange = () => { go(); follow(); };
go();
follow();
