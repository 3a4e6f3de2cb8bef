// Formats values for the inspector in the same way as the node formats values for its web page.
import { Attachment, Decimal, ObjectId, Uuid, encode, write } from './values.js'

const PREVIEW_CHARS_MAX = 300
const COLUMNS_MAX = 12
const CELL_ATTACHMENTS_MAX = 3
const CHANGES_MAX = 8
const CHANGE_CHARS_MAX = 160

const isMap = value => value !== null && typeof value === 'object' && Object.getPrototypeOf(value) === Object.prototype

/** Another peer can write a date that is outside the range of JavaScript. */
const isInvalidDate = value => value instanceof Date && Number.isNaN(value.getTime())

/** Truncates a string without splitting a surrogate pair. */
const truncate = (text, max) => text.length > max ? `${text.slice(0, max).replace(/[\ud800-\udbff]$/, '')}…` : text

/** Formats a value as one line. Strings keep their quotes, so that a reader can distinguish a string from a date. */
export function formatValue (value) {
  if (Array.isArray(value)) return `[${value.map(formatValue).join(', ')}]`
  if (isMap(value)) return `{${Object.entries(value).map(([name, field]) => `${name}: ${formatValue(field)}`).join(', ')}}`
  if (value instanceof Attachment) return '(attachment)'
  if (isInvalidDate(value)) return '(date out of range)'
  if (value instanceof Date) return value.toISOString().replace('T', ' ').replace(/(\.000)?Z$/, ' UTC')
  const isPlainText = typeof value !== 'string' && (typeof value !== 'object' || [Decimal, ObjectId, Uuid].some(type => value instanceof type))
  return isPlainText ? String(value) : JSON.stringify(encode(value))
}

/** Formats a document as Extended JSON. Returns an empty string for a missing document. */
export function formatIndented (document) {
  function replace (key) {
    const value = this[key]
    if (isInvalidDate(value)) return { $date: 'out of range' }
    return Array.isArray(value) || isMap(value) ? value : encode(value)
  }
  return document ? JSON.stringify(document, replace, 2) : ''
}

function findAttachments (value, path) {
  if (value instanceof Attachment) return [{ path: path.join('.'), type: truncate(String(value.type), PREVIEW_CHARS_MAX), length: value.length }]
  return Array.isArray(value) || isMap(value) ? Object.entries(value).flatMap(([name, part]) => findAttachments(part, [...path, name])) : []
}

/** Describes the attachments at any depth of a value. An image has no preview, because reading its bytes may download them. */
export function describeAttachments (value, max) {
  const all = findAttachments(value, [])
  return { total: all.length, first: all.slice(0, max) }
}

function toCell (value) {
  const isString = typeof value === 'string'
  const parts = [value].flat()
  const hasOnlyAttachments = parts.length > 0 && parts.every(part => part instanceof Attachment)
  const text = hasOnlyAttachments ? '' : truncate(isString ? value : formatValue(value), PREVIEW_CHARS_MAX)
  return { text, isString, attachments: describeAttachments(value, CELL_ATTACHMENTS_MAX) }
}

/** Arranges documents as a table. The columns are a name or title, and then the most frequent top-level fields. */
export function toTable (documents, conflicts) {
  const counts = new Map()
  for (const name of documents.flatMap(Object.keys)) counts.set(name, (counts.get(name) ?? 0) + 1)
  counts.delete('_id')
  const isTitle = name => name === 'name' || name === 'title'
  const columns = [...counts.keys()].sort().sort((a, b) => isTitle(b) - isTitle(a) || counts.get(b) - counts.get(a)).slice(0, COLUMNS_MAX)
  const conflictingIds = conflicts.map(conflict => write(conflict._id))
  const rows = documents.map(document => {
    const id = write(document._id)
    return {
      id,
      label: formatValue(document._id),
      conflicts: conflictingIds.filter(other => other === id).length,
      cells: columns.map(name => Object.hasOwn(document, name) ? toCell(document[name]) : null)
    }
  })
  return { columns, moreColumns: counts.size > COLUMNS_MAX, documents: rows }
}

function findChanges (before, after, prefix) {
  const removed = Object.keys(before).filter(name => !Object.hasOwn(after, name)).map(name => `without ${prefix}${name}`)
  return removed.concat(Object.entries(after).flatMap(([name, value]) => {
    const previous = Object.hasOwn(before, name) ? before[name] : undefined
    if (isMap(previous) && isMap(value)) return findChanges(previous, value, `${prefix}${name}.`)
    const isUnchanged = previous !== undefined && formatIndented([previous]) === formatIndented([value])
    return isUnchanged ? [] : [`${prefix}${name} = ${formatValue(value)}`]
  }))
}

/** Returns one line for each field that differs between two versions of a document. A missing version is null. */
export function describeChanges (before, after) {
  if (before && !after) return ['deleted']
  const lines = after ? findChanges(before ?? { _id: after._id }, after, '') : []
  if (lines.length === 0) return [after && !before ? 'created' : 'no visible change']
  return lines.slice(0, CHANGES_MAX).map(line => truncate(line, CHANGE_CHARS_MAX)).concat(lines.length > CHANGES_MAX ? ['and more'] : [])
}
