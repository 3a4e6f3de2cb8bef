// Converts a ProseMirror transaction to a delta. The transaction's steps determine which characters remain.
//
// A token is `{ pos, text, length, marks }`. A token is one character, or the whole content of an unchanged block. The
// first token of a block also has the block's `node`, and has the length 0 if the text has no character for the token.
import { DeltaReader, isEqual, normalize, readPair } from './delta.js'
import { blockNumberAt, listBlocks } from './prosemirror-blocks.js'
import { BLOCK, CELL, NODE, OBJECT, PATH, encodeText, hasId, inlineMarksOf, paragraphOf } from './prosemirror-format.js'
import { buildContent, hasTrailingParagraph } from './prosemirror-render.js'
import { diffMarks } from './spans.js'

const structureOf = marks => Object.fromEntries(Object.entries(marks).filter(([name]) => [BLOCK, CELL, PATH].includes(name)))

const createId = () => crypto.getRandomValues(new Uint32Array(1))[0].toString(36)

/** Returns the stored id of a table or row around a block, or a new id. `level` counts the outer tables and rows. */
const storedIdOf = (block, level) => block?.cell.filter(({ type }) => hasId(type))[level]?.id ?? createId()

/** Returns the sizes of the unchanged start and end of the document. */
function unchangedEnds ({ steps, docs }) {
  let [head, tail] = [Infinity, Infinity]
  steps.forEach((step, i) => {
    const { size } = docs[i].content
    head = Math.min(head, step.from ?? step.pos ?? 0)
    tail = Math.min(tail, size - (step.to ?? (step.pos === undefined ? size : step.pos + 1)))
  })
  return [head, tail]
}

function contentTokens (content, start) {
  const tokens = []
  content.forEach(node => {
    const marks = inlineMarksOf(node)
    for (const text of node.isText ? encodeText(node.text) : OBJECT) {
      tokens.push({ pos: start, text, length: text.length, marks })
      start += text.length
    }
  })
  return tokens
}

function documentTokens (doc, head, tail, hasCharacter, idOf) {
  return listBlocks(doc, idOf).flatMap(({ node, pos, marks }, number, blocks) => {
    const start = { pos, text: node.isLeaf ? OBJECT : '\n', length: hasCharacter(number) ? 1 : 0, marks, node, previous: blocks[number - 1]?.node }
    if (node.content.size === 0) return start
    const isUnchanged = pos + node.nodeSize <= head || pos >= doc.content.size - tail
    return [start].concat(isUnchanged ? { pos: pos + 1, text: '', length: node.content.size, marks: {} } : contentTokens(node.content, pos + 1))
  })
}

/** Returns the tokens before and after a transaction. The tables and rows that remain keep their ids. */
function transactionTokens (tr, { blocks }, head, tail) {
  const ids = new Map()
  const old = documentTokens(tr.before, head, tail, number => blocks[number]?.start, (pos, number, level) => {
    const [id, mapped] = [storedIdOf(blocks[number], level), tr.mapping.mapResult(pos, -1)]
    if (!mapped.deletedAcross) ids.set(mapped.pos, id)
    return id
  })
  return [old, documentTokens(tr.doc, head, tail, () => true, pos => ids.get(pos) ?? createId())]
}

/** Returns true if a step that replaces one token with the other only changes the type or the attributes of a node. */
const isSameNode = (old, now) => old.text === now.text && (old.text === '\n' ||
  (old.text === OBJECT && old.marks[NODE]?.type === now.marks[NODE]?.type && old.marks[NODE]?.attrs?.src === now.marks[NODE]?.attrs?.src))

/** Returns `{ index, count, key }` of each block with content that lies completely in a range of tokens. */
function wholeBlocks (tokens, from, to) {
  const blocks = []
  for (let index = from, end; index < to; index = end) {
    for (end = index + 1; end < tokens.length && end <= to && !tokens[end].node;) end++
    const { node } = tokens[index]
    if (!node || end > to || (end === index + 1 && !node.isLeaf)) continue
    blocks.push({ index, count: end - index, key: JSON.stringify(tokens.slice(index, end).map(({ text, marks }) => marks[NODE] ?? text)) })
  }
  return blocks
}

/** Returns the pairs `[old, now]` of tokens. An inserted token lacks `old`, and a deleted token lacks `now`. */
function align (old, now, mapping) {
  const pairs = []
  let [i, j] = [0, 0]
  function replaceUpTo (oldEnd, nowEnd) {
    let kept = 0
    while (i + kept < oldEnd && j + kept < nowEnd && isSameNode(old[oldEnd - kept - 1], now[nowEnd - kept - 1])) kept++
    while (i + kept < oldEnd && j + kept < nowEnd && isSameNode(old[i], now[j])) pairs.push([old[i++], now[j++]])
    while (j + kept < nowEnd) pairs.push([undefined, now[j++]])
    while (i + kept < oldEnd) pairs.push([old[i++]])
    while (i < oldEnd) pairs.push([old[i++], now[j++]])
  }
  // Some commands replace blocks with their copies, as when Tiptap converts a bullet list to a task list.
  function keepCopiesUpTo (oldEnd, nowEnd) {
    if (i < oldEnd && j < nowEnd) {
      const copies = Map.groupBy(wholeBlocks(now, j, nowEnd), block => block.key)
      for (const { index, count, key } of wholeBlocks(old, i, oldEnd)) {
        const copy = copies.get(key)?.find(block => block.index >= j)
        if (!copy) continue
        replaceUpTo(index, copy.index)
        while (i < index + count) pairs.push([old[i++], now[j++]])
      }
    }
    replaceUpTo(oldEnd, nowEnd)
  }
  const indexes = new Map(now.map(({ pos }, index) => [pos, index]))
  old.forEach(({ pos, text }, index) => {
    const mapped = mapping.mapResult(pos, 1)
    const target = indexes.get(mapped.pos)
    if (mapped.deleted || !(target >= j) || now[target].text !== text) return
    keepCopiesUpTo(index, target)
    pairs.push([old[i++], now[j++]])
  })
  keepCopiesUpTo(old.length, now.length)
  return pairs
}

/** Returns true if a block needs no first character. Several editors would otherwise each insert the same line break. */
function isImplicit (tr, old, { node, pos, marks, previous }) {
  if (!node) return false
  // An implicit paragraph in a cell has marks. That paragraph stays implicit when a plugin appends the trailing paragraph.
  const isUnaffected = tr.getMeta('appendedTransaction') && isEqual(marks, old?.marks)
  if (Object.keys(marks).length > 0 && !isUnaffected) return false
  if (node.content.size > 0) return old?.node.content.size > 0 && (!previous || previous.isLeaf)
  if (pos + node.nodeSize < tr.doc.content.size) return false
  const followsParagraph = tr.doc.maybeChild(tr.doc.childCount - 2)?.type === node.type
  return Boolean(old || tr.getMeta('appendedTransaction')) && !(followsParagraph && tr.selection.head > pos)
}

/** Returns the marks that the schema lacks and that surround an index. Typing must not divide such a mark. */
function unknownMarksAt (list, index) {
  const [before, after] = [list.marksAt(index - 1), list.marksAt(index)]
  return Object.fromEntries(Object.entries(before).filter(([name, value]) =>
    !name.startsWith('pm:') && !list.decoder.markTypeOf(name) && isEqual(value, after[name])))
}

/** Returns the marks that change at an index. A changed value keeps the parts that the schema lacks. */
function changedMarksAt (list, index, before, after) {
  const changed = diffMarks(before.marks, after.marks)
  // Finding the stored marks visits many blocks, and is unnecessary for a mark such as bold.
  if (!Object.entries(changed).some(([name, value]) => name.includes(':') || (value && value !== true))) return changed
  const stored = list.marksAt(index)
  return list.decoder.withUnknownParts(list.decoder.withStoredNames(changed, stored), stored)
}

function toDelta (tr, list, index, old, now) {
  const ops = [{ retain: index }]
  let inherited, adjacent
  const pairs = align(old, now, tr.mapping)
  for (const [i, [before, after]] of pairs.entries()) {
    if (before?.length > 0) {
      ops.push(after ? { retain: before.length, attributes: changedMarksAt(list, index, before, after) } : { delete: before.length })
      index += before.length
      inherited = adjacent = undefined
    } else if (after && !isImplicit(tr, before, after)) {
      inherited ??= unknownMarksAt(list, index)
      adjacent ??= { ...list.marksAt(index), ...list.marksAt(index - 1) }
      const isSplit = after.text === '\n' && pairs[i + 1]?.length === 2 && pairs[i + 1].every(token => token && !token.node)
      const marks = isSplit ? list.decoder.marksAfterSplit(after.marks, list.blockAt(index).marks) : after.marks
      ops.push({ insert: after.text, attributes: { ...inherited, ...list.decoder.withStoredNames(marks, adjacent) } })
    }
  }
  return normalize(ops)
}

const splitsPair = $pos => /^[\udc00-\udfff]/.test($pos.nodeAfter?.text ?? '')

/** Returns the delta of a transaction, and `isInline`, which is true if only the content of one block has changed. */
export function editOf (tr, list) {
  const [head, tail] = unchangedEnds(tr)
  const ranges = [tr.before, tr.doc].map(doc => [doc.resolve(head), doc.resolve(doc.content.size - tail)])
  const isInline = ranges.every(([$from, $to]) => $from.parent.isTextblock && $from.sameParent($to) && !splitsPair($from) && !splitsPair($to) &&
    ($from.parent.content.size > 0 || list.blocks[blockNumberAt($from)]?.start))
  const tokens = isInline
    ? ranges.map(([$from, $to]) => contentTokens($from.parent.content.cut($from.parentOffset, $to.parentOffset), head))
    : transactionTokens(tr, list, head, tail)
  return { delta: toDelta(tr, list, isInline ? list.indexAt(ranges[0][0]) : 0, ...tokens), isInline }
}

/** Returns the retains for the content of a block. The retains remove the hidden marks that an edit would reveal. */
function removeRevealedMarks (decoder, content, node) {
  const stored = new DeltaReader(content)
  const displayed = new DeltaReader(node.children.map(child => ({ retain: child.nodeSize, marks: child.marks })))
  const ops = []
  while (!stored.isDone) {
    const [{ attributes = {} }, { retain, marks = [] }] = readPair(stored, displayed)
    const isHidden = type => type && !type.isInSet(marks)
    const isRevealed = decoder.marksOf(node.type, attributes).some(mark => isHidden(mark.type))
    const names = isRevealed ? Object.keys(attributes).filter(name => isHidden(decoder.markTypeOf(name))) : []
    ops.push({ retain, attributes: Object.fromEntries(names.map(name => [name, null])) })
  }
  return ops
}

/**
 * Returns the delta that stores the blocks as the user sees them. A merge can leave marks that are not displayed, and an
 * edit of another format would reveal those marks. Unknown types are not changed.
 */
export function correctionOf (doc, { blocks, decoder }) {
  const built = buildContent(decoder.schema, blocks)
  if (doc.content.eq(hasTrailingParagraph(doc, blocks) ? built.addToEnd(paragraphOf(decoder.schema).create()) : built)) return []
  const displayed = listBlocks(doc, (_, number, level) => storedIdOf(blocks[number], level))
  return normalize(blocks.flatMap(({ start, marks, content }, i) => [
    { retain: start ? 1 : 0, attributes: decoder.knowsBlock(marks) && diffMarks(structureOf(marks), structureOf(displayed[i].marks)) },
    ...removeRevealedMarks(decoder, content, displayed[i].node)
  ]))
}
