// Checks random histories of three editors: node random.mjs FIRST_SEED COUNT
import { PleachDevices } from './devices.js'
import { runHistories } from './histories.js'

const [first = 1, count = 10] = process.argv.slice(2).map(Number)
let [edits, failed] = [0, 0]
for await (const { seed, editCount, failures } of runHistories(PleachDevices, first, count)) {
  edits += editCount
  if (seed % 100 === 0) console.log(`seed ${seed} is done; the process uses ${Math.round(process.memoryUsage.rss() / 1e6)} MB`)
  if (Object.keys(failures).length === 0) continue
  failed++
  console.log(`failed: node browser/src/test/js/rich-text/random.mjs ${seed} 1`, failures)
}
console.log(`${failed} of ${count} histories with ${edits} edits failed`)
process.exitCode = failed > 0 ? 1 : 0
