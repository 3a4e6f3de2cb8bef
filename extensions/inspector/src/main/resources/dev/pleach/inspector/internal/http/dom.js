// Builds elements. Content from users and peers is inserted as text, never as HTML.

export const $ = (id) => document.getElementById(id);
const drawn = new Map();

export function make(tag, properties, ...children) {
  const element = Object.assign(document.createElement(tag), properties);
  element.append(...children);
  return element;
}

// Renders a part of the page only if its data has changed, which preserves the selection and the focus.
export function draw(id, data, children) {
  const text = JSON.stringify(data);
  if (drawn.get(id) !== text) {
    drawn.set(id, text);
    $(id).replaceChildren(...children());
  }
}

export function line(title, words, className = '') {
  return make('li', {}, make('div', { className: 'id', textContent: title }), make('div', { className: 'quiet ' + className, textContent: words }));
}

export function peerRow([names, id, description]) {
  const item = line(id, description);
  if (names) item.prepend(make('b', { textContent: names }));
  return item;
}

export const badge = (text, className = '') => make('span', { className: 'badge ' + className, textContent: text });

// Each row is an array with the children of each cell. A narrow screen shows the column name beside each cell.
export function makeTable(columns, rows) {
  const makeCell = (children, i) => {
    const cell = make('td', {}, make('div', {}, ...children));
    cell.dataset.column = columns[i];
    return cell;
  };
  return make('table', {},
    make('thead', {}, make('tr', {}, ...columns.map((column) => make('th', { scope: 'col', textContent: column, title: column })))),
    make('tbody', {}, ...rows.map((cells) => make('tr', {}, ...cells.map(makeCell)))));
}

// Copies the text of an element. The clipboard needs HTTPS or localhost, so elsewhere the text is only selected.
export async function copyText(element, button) {
  try {
    await navigator.clipboard.writeText(element.textContent);
    button.textContent = 'Copied';
  } catch {
    getSelection().selectAllChildren(element);
    button.textContent = 'Selected';
  }
  button.onblur = () => { button.textContent = 'Copy'; };
}
