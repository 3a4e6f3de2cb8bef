// Shows the list of databases, each with its sync state and its collections.
import { ask } from './api.js';
import { $, badge, draw, make } from './dom.js';
import { COLLECTION_STATES, commandHint, databaseName, many, time } from './format.js';
import { openInviteDialog } from './invite.js';
import { link } from './route.js';

// A shorter list needs no search field.
const SEARCHED_DATABASES_MIN = 6;

const REFUSALS = { quota: 'writes are refused for lack of space', blocked: 'the user is blocked' };

// A database whose devices are all absent needs no attention, unless data is unsent or missing.
export const isInSync = ({ saved, complete, reason }) => saved && complete && (!reason || reason === 'no_route');
// A subscriber that reaches only a private host, and does not scan the host, gets no new matches, although nothing has failed.
export const mayBeOutOfDate = ({ complete, current, reason }) => complete && !current && !reason;

// Returns the facts that need attention in a database that is not in sync.
export function describeAttention(sync) {
  return [
    sync.unsentDocuments && many(sync.unsentDocuments, 'unsent document'),
    sync.unsentAttachments && many(sync.unsentAttachments, 'unsent attachment'),
    !sync.saved && !sync.unsentDocuments && !sync.unsentAttachments && (sync.reason === 'no_recovery' ? 'only this device has the key' : 'unsent changes'),
    REFUSALS[sync.reason],
    !sync.complete && 'incomplete' + (sync.incompleteCollections.length ? ': ' + sync.incompleteCollections.join(', ') : ''),
  ].filter(Boolean).join(' · ') || 'cannot sync';
}

// Returns the text and the class of the badge with the state.
function describeState(sync) {
  if (!isInSync(sync)) return [describeAttention(sync), 'bad'];
  if (!sync.lastSync) return ['nothing to sync yet', ''];
  return mayBeOutOfDate(sync) ? ['all saved · may be out of date', ''] : ['all saved', 'good'];
}

function describeDetails(sync) {
  if (isInSync(sync) && !sync.lastSync) return '';
  return [
    sync.unsentDocuments && 'deletions count as unsent documents',
    sync.missingAttachments && many(sync.missingAttachments, 'missing attachment'),
    sync.lastSync ? 'last sync ' + time(sync.lastSync) : 'never synced',
    sync.remedy,
  ].filter(Boolean).join(' · ');
}

// Returns the reason why the list lacks collections, or an empty string.
function describeOtherCollections({ closed, role, collections, syncedCollections }) {
  if (!collections.length && closed && (!role || role === 'relay')) return 'This device cannot read the database.';
  if (!syncedCollections.length) return 'This device downloads no further collections automatically.';
  if (!syncedCollections.includes('*')) return `This device automatically downloads only: ${syncedCollections.join(', ')}.`;
  return collections.length ? '' : 'This device stores no collection.';
}

function listOf(database) {
  const list = make('ul', {}, ...database.collections.map(({ name, documents, state }) => {
    const anchor = make('a', { href: link(database.key, name), textContent: name });
    const facts = [documents === null ? 'open to count' : many(documents, 'document'), COLLECTION_STATES[state]?.label];
    return make('li', { className: 'split' }, anchor, make('span', { className: 'quiet', textContent: facts.filter(Boolean).join(' · ') }));
  }));
  const others = describeOtherCollections(database);
  if (others) list.append(make('li', { className: 'quiet', textContent: others }));
  const title = database.closed ? [] : ['public'];
  if (database.closed) title.push(database.role ? `private, role of this device: ${database.role}` : 'private: ' + database.waiting);
  for (const [collection, documents] of Object.entries(database.uncounted ?? {})) {
    title.push(`nobody else accepts the changes of this device in ${many(documents, 'document')} of '${collection}'`);
  }
  const heading = make('div', { className: 'split' }, make('div', {},
    make('h3', { textContent: databaseName(database) }), badge(...database.state), make('div', { className: 'quiet', textContent: title.join(' · ') })));
  if (!database.readOnly && (!database.closed || ['admin', 'owner'].includes(database.role))) {
    heading.append(make('button', { textContent: 'Invite…', onclick: () => openInviteDialog(database) }));
  }
  const sync = make('p', { className: 'quiet sync' },
    make('a', { href: link(database.key), textContent: database.closed ? 'Members and devices' : 'Devices' }), database.details && ' · ' + database.details);
  return make('div', { className: 'database' }, heading, list, sync);
}

const searchText = () => $('database-search').value.trim();

// Returns the result of the search, or null if the search field is empty.
export async function findDatabases() {
  const sought = searchText();
  return sought ? { ...await ask('page/databases', { sought }), sought } : null;
}

// Shows the result of the search, or else the unsaved databases and those in memory, beginning with those that need attention.
export function showDatabases(node, found) {
  if ((found?.sought ?? '') !== searchText()) return; // the user has typed in the meantime
  const listed = found?.databases ?? node.databases;
  const total = found?.total ?? node.databaseCount;
  $('database-search').hidden = !found && total < SEARCHED_DATABASES_MIN;
  const others = node.unlistedUnsaved ? `Of the others, ${node.unlistedUnsaved} also have unsaved or refused work.` : 'The others have no unsaved or refused work.';
  const advice = found ? 'Type more of the name to find the others.' : others + ' Search by name to see a database.';
  $('more-databases').textContent = total > listed.length
    ? `This list shows ${listed.length} of ${many(total, found ? 'matching database' : 'database')}. ${advice}` : '';
  // The exact time of the last sync changes more often than its description.
  const databases = (found ? listed : [...listed].sort((a, b) => isInSync(a.syncState) - isInSync(b.syncState)))
    .map(({ syncState, ...database }) => ({ ...database, readOnly: node.readOnly, state: describeState(syncState), details: describeDetails(syncState) }));
  const none = found ? 'No database has such a name.' : 'None.' + commandHint(node, '“pleach client database create” creates a database, “join” joins one.');
  draw('collections', [databases, total, none], () => total ? databases.map(listOf) : [make('p', { className: 'quiet', textContent: none })]);
}
