import { execSync } from 'node:child_process'
import fs from 'node:fs'
import { createRequire } from 'node:module'
import os from 'node:os'
import path from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { brotliCompressSync } from 'node:zlib'

const HELP = `Compares the CPU time of Pleach and RxDB in Chromium. Needs Linux and Node 26.

usage: node benchmarks/browser/compare.mjs [--install] [--rounds N] [--chromium FILE]

  --install        first installs RxDB, Vite and Playwright below benchmarks/target with npm
  --rounds N       the number of rounds per library (default: 3)
  --chromium FILE  the browser's executable (default: /usr/bin/chromium)`
const LIBRARIES = ['pleach', 'rxdb']
const STEP_TIMEOUT_MILLIS = 300_000
/** Maps the steps of each browser start to their rows. A step without a row is not measured. */
const VISITS = [{
  start: 'first visit, until the first query',
  insertSingly: '1,000 single inserts',
  setText: null,
  type: 'one stored keystroke in 10,000 characters',
  checkText: null,
  watchAll: null,
  changeSmall: 'one change in a live list of 1,000',
  openLarge: null,
  insertMany: 'one insert of 10,000 documents'
}, {
  restart: 'restart with these documents, until the first query',
  findByIndex: '100 of these documents, with an index',
  scan: '103 of these documents, without an index',
  watchNewest: null,
  changeLarge: 'one change in a live list of the newest 50',
  checkCount: null
}]

function fail (message) {
  console.error(`${message}; see --help`)
  process.exit(1)
}

function parseOptions () {
  try {
    return parseArgs({
      options: {
        help: { type: 'boolean', short: 'h' },
        install: { type: 'boolean' },
        rounds: { type: 'string', default: '3' },
        chromium: { type: 'string', default: '/usr/bin/chromium' }
      }
    }).values
  } catch (error) {
    fail(error.message)
  }
}

const options = parseOptions()
if (options.help) {
  console.log(HELP)
  process.exit()
}
const home = path.join(import.meta.dirname, '../target/peers/browser')
const pleach = path.join(import.meta.dirname, '../../browser/target/npm/index.js')
if (!/^[1-9]\d*$/.test(options.rounds)) fail('--rounds must be a positive integer')
if (!fs.existsSync(options.chromium)) fail(`${options.chromium} does not exist`)
if (!fs.existsSync(path.join(pleach, '../pleach.wasm'))) fail('first run ./mvnw -pl browser -am -DskipTests package')
fs.cpSync(import.meta.dirname, home, { recursive: true })
if (options.install) {
  execSync('npm install --no-package-lock --ignore-scripts --legacy-peer-deps --no-fund --no-audit', { cwd: home, stdio: [0, 2, 2] })
}
if (!fs.existsSync(path.join(home, 'node_modules/rxdb'))) fail('RxDB is not installed, so add --install')
const requireInstalled = createRequire(path.join(home, 'package.json'))
const { chromium } = requireInstalled('playwright-core')
const { build, preview } = await import(requireInstalled.resolve('vite'))
const vite = { root: home, configFile: false, logLevel: 'error' }
const tickMillis = 1000 / Number(execSync('getconf CLK_TCK'))

/** Builds the page of a library, and returns the compressed size in KB. */
async function buildPage (library) {
  const outDir = path.join(home, 'dist', library)
  const rollupOptions = { input: path.join(home, `${library}.js`), output: { entryFileNames: 'main.js' } }
  const { output } = await build({ ...vite, base: `/${library}/`, resolve: { alias: { pleach } }, build: { outDir, target: 'esnext', rollupOptions } })
  fs.writeFileSync(path.join(outDir, 'index.html'), '<!doctype html><link rel="icon" href="data:,">')
  return output.reduce((sum, file) => sum + brotliCompressSync(file.code ?? file.source).length, 0) / 1000
}

/** Returns the CPU time of all descendants of this process in milliseconds. */
function readCpuMillis () {
  const processes = fs.readdirSync('/proc').filter(name => /^\d+$/.test(name)).flatMap(pid => {
    try {
      const fields = fs.readFileSync(`/proc/${pid}/stat`, 'utf8').replace(/^.*\) /s, '').split(' ').map(Number)
      // The four fields are utime, stime, cutime and cstime.
      return { pid: Number(pid), parent: fields[1], ticks: fields.slice(11, 15).reduce((a, b) => a + b) }
    } catch {
      return [] // The process has exited.
    }
  })
  const sumTicks = pid => processes.filter(child => child.parent === pid).reduce((sum, child) => sum + child.ticks + sumTicks(child.pid), 0)
  return sumTicks(process.pid) * tickMillis
}

/** Returns the CPU time once the browser is idle, so that deferred work is included. */
async function awaitIdle () {
  for (let attempt = 0; attempt < 150; attempt++) {
    const before = readCpuMillis()
    await sleep(400)
    const after = readCpuMillis()
    if (after - before <= tickMillis) return after
  }
  throw new Error('the browser did not become idle within a minute')
}

async function measureVisit (url, profile, steps) {
  const browser = await chromium.launchPersistentContext(profile, {
    executablePath: options.chromium,
    args: ['--no-proxy-server', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1']
  })
  try {
    const [page] = browser.pages()
    await page.goto(url)
    await sleep(2000) // Chromium delays some of its startup work.
    const figures = []
    let before = await awaitIdle()
    for (const [step, row] of Object.entries(steps)) {
      const calls = await page.evaluate(([name, timeout]) => new Promise((resolve, reject) => {
        setTimeout(reject, timeout, new Error(`the step ${name} timed out`))
        import(new URL('main.js', location.href)).then(() => window.steps[name]()).then(resolve, reject)
      }), [step, STEP_TIMEOUT_MILLIS])
      const after = await awaitIdle()
      if (row) figures.push([row, (after - before) / (calls ?? 1)])
      before = after
    }
    return figures
  } finally {
    await browser.close()
  }
}

function formatMedian (values) {
  const sorted = values.toSorted((a, b) => a - b)
  const median = (sorted[(sorted.length - 1) >> 1] + sorted[sorted.length >> 1]) / 2
  return median.toLocaleString('en', { maximumSignificantDigits: median < 100 ? 2 : 3 })
}

const samples = {}
const record = (library, row, value) => ((samples[row] ??= {})[library] ??= []).push(value)
for (const library of LIBRARIES) record(library, 'download with brotli, KB', await buildPage(library))
// An explicit encoding disables the server's compression, so the browser spends no time on decompression.
const headers = { 'Cache-Control': 'max-age=3600', 'Content-Encoding': 'identity' }
const server = await preview({ ...vite, preview: { host: '127.0.0.1', port: 0, headers } })
const profiles = fs.mkdtempSync(path.join(os.tmpdir(), 'pleach-benchmark-'))
try {
  for (let round = 1; round <= Number(options.rounds); round++) {
    for (const library of round % 2 ? LIBRARIES : LIBRARIES.toReversed()) {
      console.error(`round ${round} of ${options.rounds}: ${library}`)
      for (const steps of VISITS) {
        const figures = await measureVisit(`${server.resolvedUrls.local[0]}${library}/`, path.join(profiles, library + round), steps)
        for (const [row, millis] of figures) record(library, row, millis)
      }
    }
  }
} finally {
  await server.close()
  fs.rmSync(profiles, { recursive: true, force: true })
}
console.log('| CPU time, ms | Pleach | RxDB |\n|---|---|---|')
for (const [row, values] of Object.entries(samples)) {
  console.log(`| ${row} | ${LIBRARIES.map(library => formatMedian(values[library])).join(' | ')} |`)
}
