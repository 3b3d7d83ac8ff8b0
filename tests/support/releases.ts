/**
 * Kept releases: packed builds, with a folder and a backup that each of them made.
 *
 *     tests/testdata/releases/0.2.0/   release.json   build.br   folder.br   backup.br
 *
 * `npm run tool -- release:keep` writes them. A build is the programs in `dist/`; packages that it loads from node_modules
 * stay outside, and release.json names their versions.
 * Invariant: the same sources give the same build and the same hash, on every machine.
 * Source: docs/operating/compatibility.md; docs/reference/spec.md COMPAT1, COMPAT12.
 */
import { createHash } from 'node:crypto'
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib'
import { builtMain, filesOf, root } from './processes.ts'

export const releasesFolder = fileURLToPath(new URL('../testdata/releases', import.meta.url))

/** What a release left on a disk: the state as it was, and how far its log went. */
interface KeptState {
  readonly appliedIndex: number
  readonly stateHash: string
}

/** release.json */
export interface Release {
  readonly version: string
  /** Of the files of the build, SHA-256 in hex. */
  readonly build: string
  /** Packages that the build loads from node_modules, with the versions that it was built with. */
  readonly packages: Readonly<Record<string, string>>
  /** Of a state node that was killed: a checkpoint, and a log after it. */
  readonly folder: KeptState
  readonly backup: KeptState
}

/** Text by path below dist/, in order of the paths. */
export type Build = ReadonlyMap<string, string>

/** The parts that begin with `start` are described in tests/support/kept-start.ts. */
type Part = 'build' | 'folder' | 'backup' | `start-${'stopped' | 'killed' | 'backup' | 'answers'}`

const partFile = (version: string, part: Part): string => join(releasesFolder, version, `${part}.br`)

/** The kept releases, the oldest first. */
export function keptReleases(): readonly Release[] {
  const versions = existsSync(releasesFolder) ? readdirSync(releasesFolder) : []
  return versions
    .map((version) => join(releasesFolder, version, 'release.json'))
    .filter((file) => existsSync(file))
    .map((file): Release => JSON.parse(readFileSync(file, 'utf8')))
    .sort((a, b) => a.version.localeCompare(b.version, 'en', { numeric: true }))
}

/** The last release; before there is one, the build that is kept to become it. */
export function lastRelease(): Release {
  const kept = keptReleases()
  const last = kept.findLast(({ version }) => !version.includes('-')) ?? kept.at(-1)
  if (last === undefined) throw new Error('no release is kept: npm run tool -- release:keep')
  return last
}

/** Why the current build may not be kept under a version, if so: a release stays as it is. */
export function refusalToKeep(
  version: string,
  kept: readonly Pick<Release, 'version'>[],
): string | undefined {
  if (!/^\d+\.\d+\.\d+(-[0-9a-z.]+)?$/.test(version))
    return `${version} is no version like 0.3.0 or 0.3.0-dev`
  const isKept = !version.includes('-') && kept.some((release) => release.version === version)
  return isKept ? `${version} is released, and stays as it is` : undefined
}

export function writePart(version: string, part: Part, bytes: Uint8Array): void {
  const params = {
    [constants.BROTLI_PARAM_LGWIN]: constants.BROTLI_MAX_WINDOW_BITS,
    [constants.BROTLI_PARAM_SIZE_HINT]: bytes.length,
  }
  writeFileSync(partFile(version, part), brotliCompressSync(bytes, { params }))
}

export function readPart(version: string, part: Part): Buffer {
  return brotliDecompressSync(readFileSync(partFile(version, part)))
}

// ── Builds ───────────────────────────────────────────────────────────────────────────────────────────────

/** The build in dist/: its programs, without web pages and source maps. */
export function currentBuild(): Build {
  const dist = dirname(builtMain())
  const names = readdirSync(dist).filter((name) => name.endsWith('.js'))
  const textOf = (name: string): string =>
    readFileSync(join(dist, name), 'utf8').replace(/\n\/\/# sourceMappingURL=.*\s*$/, '\n')
  return new Map(names.sort().map((name) => [name, textOf(name)]))
}

export const encodeBuild = (build: Build): Buffer => Buffer.from(JSON.stringify([...build]))

export const hashOfBuild = (build: Build): string =>
  createHash('sha256').update(encodeBuild(build)).digest('hex')

/**
 * The build with one more feature than it has: production has no feature that does nothing, and any build can be the
 * older one of an upgrade. `number`: above all that are released.
 */
export function withFeature(build: Build, name: string, number: number): Build {
  // The build of these sources has the first feature in its table, and nowhere else with its number.
  const first = 'auction_formats: 1,'
  const found = [...build].filter(([, text]) => text.includes(first))
  if (found.length !== 1) throw new Error(`${found.length} files have a table of features, not one`)
  return new Map([
    ...build,
    ...found.map(([path, text]) => [path, text.replace(first, `${name}: ${number}, ${first}`)] as const),
  ])
}

/** Writes a build into a folder that is not there yet. Gives the path of its `main.js`. */
export function unpackBuild(build: Build, version: string, folder: string): string {
  for (const [name, text] of build) {
    const path = join(folder, 'dist', name)
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, text)
  }
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ name: 'martillo', version, type: 'module' }))
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'))
  return join(folder, 'dist/main.js')
}

/**
 * Unpacks the build of a kept release. Throws where a package that it needs is here in a version that breaks with the
 * one that it was built with.
 */
export function unpackRelease({ version, packages }: Release, folder: string): string {
  for (const [name, needed] of Object.entries(packages)) {
    const found = installed(name)
    if (lineOf(found) !== lineOf(needed))
      throw new Error(
        `release ${version} needs ${name} ${needed}, and ${found} is installed: install the former beside it, under another name, and link it here`,
      )
  }
  const build: Build = new Map(JSON.parse(readPart(version, 'build').toString('utf8')))
  return unpackBuild(build, version, folder)
}

function installed(name: string): string {
  return JSON.parse(readFileSync(join(root, 'node_modules', name, 'package.json'), 'utf8')).version
}

/** What versions that do not break with each other have in common: the major one, or 0 and the minor one. */
const lineOf = (version: string): string => /^(0\.\d+|[1-9]\d*)\./.exec(version)?.[1] ?? version

/** Versions of the packages that the build in dist/ loads from node_modules: they are named in it, and not built in. */
export function packagesOf(build: Build): Readonly<Record<string, string>> {
  const { dependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
    readonly dependencies: Readonly<Record<string, string>>
  }
  const files = filesOf(dirname(builtMain()))
  const text = [...build.values()].join('\n')
  const loaded = Object.keys(dependencies).filter(
    (name) => text.includes(`"${name}"`) && !files.some((path) => path.startsWith(`node_modules/${name}/`)),
  )
  return Object.fromEntries(loaded.map((name) => [name, installed(name)]))
}

/** What a state node has in its data folder, beside locks: a line of JSON with names and sizes, then the files. */
export function packFolder(dataDir: string, isKept = (name: string) => name.startsWith('state')): Buffer {
  const names = readdirSync(dataDir, { recursive: true, encoding: 'utf8' })
    .filter((name) => isKept(name) && statSync(join(dataDir, name)).isFile())
    .sort()
  const files = names.map((name) => readFileSync(join(dataDir, name)))
  const index = names.map((name, at) => [name, files[at]?.length])
  return Buffer.concat([Buffer.from(`${JSON.stringify(index)}\n`), ...files])
}

/** Puts the folder of a state node, as the release left it, into a data folder that is not there yet. */
export function unpackFolder({ version }: Release, dataDir: string): void {
  unpackFiles(readPart(version, 'folder'), dataDir)
}

/** The reverse of `packFolder`. */
export function unpackFiles(bytes: Buffer, dataDir: string): void {
  let at = bytes.indexOf(10) + 1
  for (const [name, size] of JSON.parse(bytes.toString('utf8', 0, at)) as [string, number][]) {
    const path = join(dataDir, name)
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, bytes.subarray(at, at + size), { mode: 0o600 })
    at += size
  }
}
