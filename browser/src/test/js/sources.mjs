// Lints the package's scripts, compiles its declarations, and checks the examples of its README:
// node sources.mjs FOLDER. FOLDER is an empty folder, which becomes a project that has the package installed.
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import fs from 'node:fs'
import path from 'node:path'
import { test } from 'node:test'
import { pathToFileURL } from 'node:url'

/** Matches the examples that need a DOM or a Java node. These examples are only type-checked. */
const CANNOT_RUN = /\b(document|window|location|navigator|input|img)\.\w|'pleach\/(?!testing)|\bhostAt\(/

const inFixture = (...names) => path.join(import.meta.dirname, ...names)
const inProject = (...names) => path.resolve(process.argv[2], ...names)
const importFromProject = name => import(pathToFileURL(inProject(name)))

fs.cpSync(inFixture('../../../target/npm'), inProject('node_modules/pleach'), { recursive: true })
fs.cpSync(inFixture('readme'), inProject(), { recursive: true })
fs.writeFileSync(inProject('package.json'), '{ "type": "module" }')
for (const name of fs.readdirSync(inFixture('node_modules'))) {
  fs.symlinkSync(inFixture('node_modules', name), inProject('node_modules', name))
}

function assertToolPasses (tool, args, cwd = inProject()) {
  const result = spawnSync(process.execPath, [inFixture('node_modules/.bin', tool), ...args], { cwd, encoding: 'utf8' })
  assert.ok(result.status === 0, result.stdout + result.stderr)
}

const assertCompiles = (...args) => assertToolPasses('tsc', ['--noEmit', '--target', 'es2023', '--module', 'nodenext', ...args])

const readme = fs.readFileSync(inProject('node_modules/pleach/README.md'), 'utf8')
const examples = [...readme.matchAll(/^ *```([jt]sx?)\n(.*?)^ *```/gms)].map(({ 1: language, 2: code, index }) => {
  const line = readme.slice(0, index).split('\n').length
  const imports = /\bopen\b.*from 'pleach'/.test(code) ? '' : "import { open } from 'pleach';"
  // The empty lines make the line numbers of errors equal to the line numbers of the README.
  const heading = readme.slice(0, index).match(/(?<=^#+ ).*/gm).at(-1)
  return { heading, file: `README-${line}.${language}`, code: imports + '\n'.repeat(line) + code }
})
const runnable = examples.filter(({ file, code }) => file.endsWith('.js') && !CANNOT_RUN.test(code))
assert.ok(runnable.length > 0, 'the README has no example that can run')

test('the scripts pass the linter', () => {
  assertToolPasses('oxlint', ['--config', inFixture('oxlint.json'), '--deny-warnings', 'main/npm', 'test/js'], inFixture('../..'))
})

test('all declarations compile in strict mode', () => {
  assertCompiles('--strict', ...fs.globSync('node_modules/pleach/*.d.ts', { cwd: inProject() }))
})

test('the declarations accept the option ignoreUndefined in every update', () => {
  fs.writeFileSync(inProject('options.ts'), `declare const todos: import('pleach').Collection
    const update = { $set: { note: undefined } }
    todos.updateOne({}, update, { ignoreUndefined: true })
    todos.findOneAndUpdate({}, update, { ignoreUndefined: true })
    todos.bulkWrite([{ updateOne: { filter: {}, update } }], { ignoreUndefined: true })`)
  assertCompiles('--strict', '--skipLibCheck', 'options.ts')
})

test('all examples match the declarations', () => {
  for (const { file, code } of examples) fs.writeFileSync(inProject(file), code)
  assertCompiles('--checkJs', '--strict', 'false', '--skipLibCheck', '--jsx', 'react-jsx', 'prelude.d.ts', ...examples.map(one => one.file))
})

const { outcomes } = await importFromProject('outcomes.mjs')
for (const heading of Object.keys(outcomes)) {
  assert.ok(runnable.some(example => example.heading === heading), `the README has no runnable example under '${heading}'`)
}

for (const { heading, file, code } of runnable) {
  test(`the example ${file} runs`, { timeout: 120_000 }, async context => {
    const { defineVariables, network } = await importFromProject('prelude.mjs')
    context.after(() => network.close())
    const invite = await defineVariables()
    const outcome = outcomes[heading]
    const source = code.replaceAll("from 'pleach'", "from './prelude.mjs'").replaceAll('pleach:…', invite)
    fs.writeFileSync(inProject(file), `${source}export { ${outcome?.variables ?? ''} }`)
    const variables = await importFromProject(file)
    await outcome?.check(variables)
    await network.awaitInSync() // completes the calls that the example did not await
  })
}
