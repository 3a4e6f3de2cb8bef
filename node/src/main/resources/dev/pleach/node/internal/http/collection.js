// Shows the documents of a collection as a table.
import { ask } from './api.js';
import { makeGallery } from './attachments.js';
import { $, badge, draw, make, makeTable } from './dom.js';
import { many } from './format.js';
import { link, place } from './route.js';

const PAGE_DOCUMENTS = 100;

let skip = 0;

export function selectFirstPage() {
  skip = 0;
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

export async function showCollection() {
  const [database, collection] = place.parts;
  const asked = place;
  const request = { database, collection, sought: $('sought').value.trim(), skip };
  const found = await ask('page/documents', request);
  if (asked !== place || request.skip !== skip || request.sought !== $('sought').value.trim()) return;
  const last = skip + found.documents.length;
  const range = found.documents.length ? `${(skip + 1).toLocaleString('en')} to ${last.toLocaleString('en')}` : 'none';
  $('count').textContent = (request.sought ? `matches ${range}, among ` : `${range} of `) + many(found.total, 'document');
  $('before').disabled = skip === 0;
  $('after').disabled = !found.more;
  $('more-columns').hidden = !found.moreColumns;
  draw('documents', [database, collection, found.columns, found.documents], () => found.documents.length
    ? [makeTable(['_id', ...found.columns], found.documents.map((one) => documentCells(database, collection, one)))]
    : [make('p', { className: 'quiet', textContent: 'No documents were found.' })]);
}

// A click anywhere in a row opens the document, unless the user has selected text.
$('documents').onclick = ({ target }) => {
  if (!target.closest('a') && !getSelection().toString()) target.closest('tbody tr')?.querySelector('a').click();
};
