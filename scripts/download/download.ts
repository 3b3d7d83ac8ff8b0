/** `npm run tool -- download FOLDER` builds the download that includes Node, and prints its path. It needs a build. */
import { parseArgs } from 'node:util'
import { assembleDownload, packDownload } from './build.ts'
import { authorsFiles, checkUwsBinaries } from './uws-check.ts'

try {
  const options = {
    platform: { type: 'string' },
    node: { type: 'string' },
    'check-uws': { type: 'boolean' },
    originals: { type: 'string', default: authorsFiles },
  } as const
  const {
    positionals: [folder],
    values,
  } = parseArgs({ options, allowPositionals: true })
  if (folder === undefined) throw new Error('the folder is missing')

  const assembled = assembleDownload(folder, values)
  if (values['check-uws']) console.error((await checkUwsBinaries(assembled, values.originals)).join('\n'))
  console.log(packDownload(assembled))
} catch (error) {
  console.error(
    `${(error as Error).message}\nUsage: npm run tool -- download FOLDER [--platform win32-x64 --node FILE] [--check-uws [--originals FOLDER]]`,
  )
  process.exitCode = 1
}
