/** Writes commands that the user can paste into a shell. */
import { existsSync, realpathSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { downloadDir } from '../../deployment/process/installation.ts'

/** Quotes a word for the shell, if it needs quoting. */
export function quoteForShell(word: string): string {
  if (process.platform === 'win32') return /^[\w:./\\-]+$/.test(word) ? word : `"${word}"`
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`
}

/** What runs this program from any folder. It is never `npx`, which could fetch someone else's package of this name. */
export function nameCommand(): string {
  if (downloadDir !== undefined) return quoteForShell(join(downloadDir, 'martillo'))
  const script = process.argv[1] ?? ''
  // npm adds a project's programs to the path only for the command that it runs.
  const found = (process.env['PATH'] ?? '')
    .split(delimiter)
    .filter((folder) => !folder.includes('node_modules'))
    .map((folder) => join(folder, 'martillo'))
    .find((path) => existsSync(path))
  const isInstalled =
    found !== undefined && existsSync(script) && realpathSync(found) === realpathSync(script)
  return isInstalled ? 'martillo' : `node ${quoteForShell(script)}`
}
