/** `npm run tool -- uws:check FOLDER` compares the binaries of uWebSockets.js below a folder with the author's. */
import { parseArgs } from 'node:util'
import { authorsFiles, checkUwsBinaries } from './uws-check.ts'

try {
  const options = { originals: { type: 'string', default: authorsFiles } } as const
  const {
    positionals: [folder],
    values,
  } = parseArgs({ options, allowPositionals: true })
  if (folder === undefined) throw new Error('Usage: npm run tool -- uws:check FOLDER [--originals FOLDER]')
  console.log((await checkUwsBinaries(folder, values.originals)).join('\n'))
} catch (error) {
  console.error((error as Error).message)
  process.exitCode = 1
}
