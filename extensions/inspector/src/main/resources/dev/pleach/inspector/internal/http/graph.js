// Draws the commit graph of a document.
import { $, make } from './dom.js';
import { authorName, time } from './format.js';

const ROW = 52;
const LANE = 16;
const LANES_MAX = 8;
const COLOURS = ['#2f8f5b', '#c2570c', '#3b7dd8', '#a855c7', '#b58900', '#0e9aa7', '#d6336c', '#7a7f87'];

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

export function showGraph(commits, onSelect) {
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
  $('commits').replaceChildren(...commits.map((one, i) => row(one, parents[i].length, COLOURS[lane(one)], onSelect)).reverse());
}

// An edge between two columns runs in the gap next to its target column, so that the edge crosses no other commit.
function edge(from, to) {
  if (from.x === to.x || to.y - from.y <= ROW) return `M${from.x} ${from.y}L${to.x} ${to.y}`;
  const gap = to.x + (from.x > to.x ? LANE : -LANE) / 2;
  return `M${from.x} ${from.y}L${gap} ${from.y + ROW / 2}V${to.y - ROW / 2}L${to.x} ${to.y}`;
}

function row(one, branches, colour, onSelect) {
  const who = make('b', { textContent: authorName(one), title: 'Author key ' + one.author, dir: 'auto' });
  const edits = one.firstSeq === one.seq ? `edit ${one.seq}` : `edits ${one.firstSeq}–${one.seq}`;
  who.style.color = colour;
  const button = make('button', { title: [...(one.time ? [new Date(one.time).toLocaleString()] : []), ...one.changes ?? []].join('\n') },
    make('span', {}, who, make('small', { className: 'quiet', textContent: ' ' + edits + (one.time ? ` · ${time(one.time)}` : '') + (branches > 1 ? ` · joins ${branches} branches` : '') })),
    make('span', { className: 'id', textContent: one.changes ? one.changes.join(', ') || 'joins only' : '' }));
  button.dataset.commit = one.commit;
  button.onclick = () => onSelect(one);
  return make('li', {}, button);
}

export function markCommit(commit) {
  document.querySelectorAll('#commits button').forEach((button) => button.setAttribute('aria-pressed', String(button.dataset.commit === commit)));
}
