/** Where this copy of Martillo is installed. */
import { readFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'

/** The folder that holds package.json and dist/. */
export const packageDir = resolve(
  fileURLToPath(new URL(import.meta.url.endsWith('.ts') ? '../..' : '..', import.meta.url)),
)

/** The top folder of the download that includes Node (scripts/download/build.ts), if this is one. */
export const downloadDir = dirname(process.execPath) === packageDir ? dirname(packageDir) : undefined

export const readVersion = (): string =>
  JSON.parse(readFileSync(join(packageDir, 'package.json'), 'utf8')).version
