// Formats numbers, times and names.

export const many = (n, what) => `${n.toLocaleString('en')} ${what}${n === 1 ? '' : 's'}`;

export function time(text) {
  const then = new Date(text);
  const isToday = then.toDateString() === new Date().toDateString();
  return isToday ? then.toLocaleTimeString([], { timeStyle: 'short' }) : then.toLocaleString([], { dateStyle: 'medium', timeStyle: 'short' });
}

export function size(bytes) {
  const units = ['bytes', 'KB', 'MB', 'GB', 'TB'];
  let unit = 0;
  for (; bytes >= 999.5 && unit < units.length - 1; unit++) bytes /= 1000;
  return `${Number(bytes.toFixed(bytes < 10 ? 1 : 0))} ${units[unit]}`;
}

// An application has no "pleach" command.
export const commandHint = (node, text) => (node.embedded ? '' : ' ' + text);

// The states in which a device has only some documents of a collection.
export const COLLECTION_STATES = {
  partial: { label: 'subscribed documents only', explanation: 'This device stores only the documents of its subscriptions.' },
  arriving: { label: 'incomplete', explanation: 'The first sync of this collection has not finished, so documents may be missing.' },
};

export const shortKey = (author) => author.slice(0, 8);
export const databaseName = (database) => database.databaseName ?? 'Database ' + database.key;

export function authorName({ member, isOurs, author }) {
  if (isOurs) return member ? member + ' (this node)' : 'this node';
  return member || 'Author ' + shortKey(author);
}
