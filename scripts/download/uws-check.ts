/**
 * Compares the installed binaries of uWebSockets.js, which a third party republishes, with the author's.
 *
 * Source: docs/internals/dependencies.md, "uWebSockets.js".
 */
import { createHash } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

export const authorsFiles = 'https://raw.githubusercontent.com/uNetworking/uWebSockets.js'

/** A package is named after Node's major version, and the author's file after its ABI. */
const abis: Readonly<Record<string, number>> = { 22: 127, 24: 137, 26: 147 }

const loader = "module.exports = require('./uws.node');"
const downloadTimeoutMs = 120_000

const hash = (bytes: Uint8Array): string => createHash('sha256').update(bytes).digest('hex')

/**
 * Checks every binary below `folder`, and resolves with a line for each. `originals` is a URL or a folder with the
 * author's files by tag. Rejects if a binary differs or cannot be compared, or if there is none.
 */
export async function checkUwsBinaries(folder: string, originals: string): Promise<string[]> {
  const binaries = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((path) => /(^|[\\/])@uwsjs[\\/].*\.node$/.test(path))
    .map((path) => join(folder, path))
  if (binaries.length === 0) throw new Error(`${folder} has no binary of uWebSockets.js`)

  const lines: string[] = []
  for (const binary of binaries) {
    const original = `${originals}/${findOriginal(binary)}`
    const shipped = hash(readFileSync(binary))
    const expected = hash(await readOriginal(original))
    if (shipped !== expected)
      throw new Error(`${binary} differs from ${original}: its SHA-256 is ${shipped}, not ${expected}`)
    lines.push(`${shipped}  ${binary} equals ${original}`)
  }
  return lines
}

/** Returns the author's tag and file name. Throws if the binary's package could run any other code. */
function findOriginal(binary: string): string {
  const read = (name: string): string => readFileSync(join(dirname(binary), name), 'utf8')
  const { exports, main, name, version } = JSON.parse(read('package.json'))
  const [, system, cpu, major = ''] = /^@uwsjs\/(\w+)-(\w+)-(\d+)$/.exec(name) ?? []
  // The third number counts the republisher's own releases.
  const [, release] = /^(\d+\.\d+)\.\d+$/.exec(version) ?? []
  if (abis[major] === undefined || release === undefined)
    throw new Error(`${binary}, of ${name} ${version}, has no known original`)

  // Most of these packages have no checksum in the lock file, so nothing else vouches for their script.
  if (main !== './index.js' || exports !== undefined || read('index.js').trim() !== loader)
    throw new Error(`${dirname(binary)} does more than load its binary`)

  return `v${release}.0/uws_${system}_${cpu}_${abis[major]}.node`
}

async function readOriginal(place: string): Promise<Uint8Array> {
  if (!/^https?:\/\//.test(place)) return readFileSync(place)

  const response = await fetch(place, { signal: AbortSignal.timeout(downloadTimeoutMs) })
  if (!response.ok) throw new Error(`${place} responded with ${response.status}`)
  return new Uint8Array(await response.arrayBuffer())
}
