// Prints the compiled peer's results for random documents and calls: node same.mjs FOLDER seeds edits calls
import fs from 'node:fs'
import path from 'node:path'
import { pathToFileURL } from 'node:url'

const [folder, seeds, edits, calls] = process.argv.slice(2)
const { load } = await import(pathToFileURL(path.join(folder, 'runtime.js')))
const java = (await load(fs.readFileSync(path.join(folder, '..', 'pleach-test.wasm')))).exports

function print (run) {
  run((answer, failure, message) => process.stdout.write(failure ? `${failure}: ${message}\n` : answer))
}

print(callback => java.randomDocuments(1, Number(seeds), Number(edits), callback))
print(callback => java.randomCalls(1, Number(calls), callback))
process.exitCode = 0
