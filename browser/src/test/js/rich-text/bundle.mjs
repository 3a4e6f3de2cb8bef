// Prints page.js with its dependencies as one module.
import { buildSync } from 'esbuild'

const { outputFiles } = buildSync({
  absWorkingDir: import.meta.dirname,
  entryPoints: ['page.js'],
  alias: { pleach: '../../../../target/npm' },
  nodePaths: ['../node_modules'],
  bundle: true,
  format: 'esm',
  write: false
})
process.stdout.write(outputFiles[0].text)
