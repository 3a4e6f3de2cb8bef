// Defines the work that both libraries do in the page, and checks the results.
const TEXT = ''.padEnd(10_000, 'lorem ipsum ')

const createTodo = i => ({
  id: `t${String(i * 7919 % 100_003).padStart(6, '0')}`,
  title: `Todo number ${i}: water the hedge`,
  notes: `${i} `.padEnd(120, 'lorem ipsum dolor sit amet '),
  owner: `u${i % 100}`,
  rank: i % 97,
  at: 1.7e12 + i,
  done: i % 3 === 0
})

function expect (actual, expected) {
  if (actual !== expected) throw new Error(`expected ${expected}, but got ${actual}`)
}

async function repeat (count, work) {
  for (let i = 0; i < count; i++) await work(i)
  return count
}

/** Defines `window.steps`. A step that reports the time of one call returns its number of calls. */
export function registerSteps (open) {
  let database, listener
  const expectOwned = async (owner, count) => expect((await database.findByOwner(owner)).length, count)
  const watch = limit => new Promise(resolve => {
    listener = resolve
    database.watch(limit, list => listener(list))
  })
  const renameNewest = number => repeat(50, i => {
    const title = `changed ${i}`
    const notified = new Promise(resolve => { listener = list => list[0].title === title && resolve() })
    return Promise.all([database.rename(createTodo(number).id, title), notified])
  })
  window.steps = {
    async start () { database = await open('small'); await expectOwned('u7', 0) },
    async insertSingly () { await repeat(1000, i => database.insert([createTodo(i)])) },
    async setText () { await database.setText(TEXT) },
    type: () => repeat(200, i => database.type(5000 + i, 'x')),
    async checkText () { expect(await database.readText(), TEXT.slice(0, 5000) + 'x'.repeat(200) + TEXT.slice(5000)) },
    async watchAll () { expect((await watch()).length, 1000) },
    changeSmall: () => renameNewest(999),
    async openLarge () { database = await open('large') },
    async insertMany () { await database.insert(Array.from({ length: 10_000 }, (_, i) => createTodo(i))) },
    async restart () { database = await open('large'); await expectOwned('u7', 100) },
    findByIndex: () => repeat(50, i => expectOwned(`u${10 + i}`, 100)),
    scan: () => repeat(5, async i => expect((await database.findByRank(20 + i)).length, 103)),
    async watchNewest () { expect((await watch(50)).length, 50) },
    changeLarge: () => renameNewest(9999),
    async checkCount () { expect(await database.count(), 10_000) }
  }
}
