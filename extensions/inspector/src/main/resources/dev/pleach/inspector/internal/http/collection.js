// Shows the documents of a collection as a table.
import { ask, InvalidRequest } from './api.js';
import { makeGallery } from './attachments.js';
import { $, badge, draw, make, makeTable } from './dom.js';
import { COLLECTION_STATES, many } from './format.js';
import { link, place } from './route.js';

const PAGE_DOCUMENTS = 100;

let skip = 0;
// The submitted filter and sort order. The input fields may contain unfinished text.
let query = { filter: '', sort: '' };

export function selectFirstPage() {
  skip = 0;
}

export function submitQuery() {
  query = { filter: $('filter').value.trim(), sort: $('sort').value.trim() };
  $('count').textContent = 'searching…';
  selectFirstPage();
}

export function clearQuery() {
  $('sought').value = $('filter').value = $('sort').value = '';
  submitQuery();
}

export function movePage(pages) {
  skip = Math.max(0, skip + pages * PAGE_DOCUMENTS);
}

function cellContent(owner, cell) {
  if (!cell) return [];
  const text = make('span', { className: cell.isString ? 'value' : 'value literal', textContent: cell.text, dir: 'auto' });
  return cell.attachments.total ? [text, makeGallery(owner, cell.attachments)] : [text];
}

function documentCells(database, collection, { id, label, conflicts, cells }) {
  const anchor = make('a', { className: 'value id', href: link(database, collection, id), textContent: label });
  return [
    conflicts ? [anchor, badge(many(conflicts, 'conflict'), 'bad')] : [anchor],
    ...cells.map((cell) => cellContent({ database, collection, id }, cell)),
  ];
}

const sortBy = (column, direction) => JSON.stringify({ [column]: direction });

// A click on a column name sorts by that field, and a second click reverses the order.
function makeSortable(table) {
  for (const header of table.querySelectorAll('th')) {
    const column = header.textContent;
    const isAscending = query.sort === sortBy(column, 1);
    if (isAscending || query.sort === sortBy(column, -1)) header.ariaSort = isAscending ? 'ascending' : 'descending';
    const onclick = () => {
      $('sort').value = sortBy(column, isAscending ? -1 : 1);
      $('query').requestSubmit();
    };
    header.replaceChildren(make('button', { className: 'link', textContent: column, onclick }));
  }
  return table;
}

function describePlan({ plan, keysExamined, documentsExamined }) {
  if (!plan) return '';
  const cost = keysExamined === undefined ? '' : ` It has examined ${many(keysExamined, 'index key')} and ${many(documentsExamined, 'document')}.`;
  return `The query ${plan}.${cost}`;
}

// An invalid query leaves the view visible, so that the user can correct the query.
async function findDocuments(request) {
  try {
    return await ask('page/documents', request);
  } catch (e) {
    if (e instanceof InvalidRequest && (request.filter || request.sort)) return { problem: e.message };
    throw e;
  }
}

export function hideDocuments() {
  $('count').textContent = '';
  $('documents').hidden = $('before').disabled = $('after').disabled = $('more-columns').hidden = true;
}

export async function showCollection(state) {
  const [database, collection] = place.parts;
  const asked = place;
  const submitted = query;
  const request = { database, collection, ...query, sought: $('sought').value.trim(), skip };
  const found = await findDocuments(request);
  if (asked !== place || submitted !== query || request.skip !== skip || request.sought !== $('sought').value.trim()) return;
  $('collection-state').textContent = COLLECTION_STATES[state]?.explanation ?? '';
  $('query-problem').textContent = found.problem ?? '';
  $('plan').textContent = describePlan(found);
  if (found.problem) {
    hideDocuments();
    return;
  }
  $('documents').hidden = false;
  const last = skip + found.documents.length;
  const range = found.documents.length ? `${(skip + 1).toLocaleString('en')} to ${last.toLocaleString('en')}` : 'none';
  $('count').textContent = (request.sought || request.filter ? `matches ${range}, among ` : `${range} of `) + many(found.total, 'document');
  $('before').disabled = skip === 0;
  $('after').disabled = !found.more;
  $('more-columns').hidden = !found.moreColumns;
  draw('documents', [database, collection, query.sort, found.columns, found.documents], () => found.documents.length
    ? [makeSortable(makeTable(['_id', ...found.columns], found.documents.map((one) => documentCells(database, collection, one))))]
    : [make('p', { className: 'quiet', textContent: 'No documents were found.' })]);
}

// A click anywhere in a row opens the document, unless the user has selected text.
$('documents').onclick = ({ target }) => {
  if (!target.closest('a') && !getSelection().toString()) target.closest('tbody tr')?.querySelector('a').click();
};
