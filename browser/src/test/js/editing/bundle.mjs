// Prints a script that sets `editing` in a page to the exports of index.js.
import { buildSync } from 'esbuild'

const { outputFiles } = buildSync({
  absWorkingDir: import.meta.dirname,
  entryPoints: ['index.js'],
  alias: { pleach: '../../../../target/npm' },
  nodePaths: ['../node_modules'],
  bundle: true,
  minifyWhitespace: true,
  globalName: 'window.editing',
  jsx: 'automatic',
  write: false
})
process.stdout.write(outputFiles[0].text)
