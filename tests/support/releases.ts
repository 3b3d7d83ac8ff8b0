/**
 * Release fixtures: a data folder and a backup that each release wrote, and the packed builds that tests and benchmarks run.
 *
 *     tests/testdata/releases/0.13.0/   release.json   build.br   folder.br   backup.br
 *
 * `npm run tool -- release:keep` writes them. A build is the JavaScript in `dist/`. Packages that it loads
 * from node_modules are not included; release.json lists their versions. The same sources give the same build
 * and hash on every machine.
 *
 * Source: docs/operating/compatibility.md; docs/internals/spec.md COMPAT1, COMPAT12.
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
import { uwsCopy } from '../../scripts/build/uws-copy.ts'
import { builtMain, filesOf, root } from './processes.ts'

export const releasesFolder = fileURLToPath(new URL('../testdata/releases', import.meta.url))

/** Identifies the state that a release left on disk. */
interface KeptState {
  readonly appliedIndex: number
  readonly stateHash: string
}

/** release.json */
export interface Release {
  readonly version: string
  /** SHA-256 of the build's files, in hex. */
  readonly build: string
  /** Packages that the build loads from node_modules, with the versions that it was built with. */
  readonly packages: Readonly<Record<string, string>>
  /** The data folder of a killed state node: a checkpoint, and log entries after it. */
  readonly folder: KeptState
  readonly backup: KeptState
}

/** File contents by path within dist/, sorted by path. */
export type Build = ReadonlyMap<string, string>

/** The kept-*.ts files beside this one describe the parts that begin with their names. */
type Part =
  | 'build'
  | 'folder'
  | 'backup'
  | 'request-fields'
  | `start-${'stopped' | 'killed' | 'backup' | 'answers'}`
  | `sale-day-${'killed' | 'archive' | 'continuous' | 'answers'}`
  | `members-${'killed' | 'answers'}`
  | `orders-${'stopped' | 'answers'}`
  | `waits-${'killed' | 'answers'}`
  | `scene-${string}`
  | `setups-${'killed' | 'answers'}`
  | `trade-${'killed' | 'answers'}`

const partFile = (version: string, part: Part): string => join(releasesFolder, version, `${part}.br`)

/** Lists the release fixtures, oldest first. */
export function keptReleases(): readonly Release[] {
  const versions = existsSync(releasesFolder) ? readdirSync(releasesFolder) : []
  return versions
    .map((version) => join(releasesFolder, version, 'release.json'))
    .filter((file) => existsSync(file))
    .map((file): Release => JSON.parse(readFileSync(file, 'utf8')))
    .sort((a, b) => a.version.localeCompare(b.version, 'en', { numeric: true }))
}

/** Lists the releases whose build is stored too, oldest first. */
export const keptBuilds = (): readonly Release[] =>
  keptReleases().filter(({ version }) => hasPart(version, 'build'))

const ownVersion: string = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).version

/** Whether a release is `first` or a later one. A prerelease counts as the release that it leads to. */
export const isAtLeast = (version: string, first: string): boolean =>
  version.localeCompare(first.replace(/-.*/, ''), 'en', { numeric: true }) >= 0

/** Returns the latest release before this checkout's version, so that a release's tag is never compared with itself. */
export function lastRelease(before: string = ownVersion): Release {
  const last = keptReleases().findLast(({ version }) => !version.includes('-') && !isAtLeast(version, before))
  if (last === undefined) throw new Error(`no release before ${before} is kept: npm run tool -- release:keep`)
  return last
}

/**
 * Returns the reason why the current build cannot be stored under this version, if any. A released fixture is
 * never overwritten.
 */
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
    // The best quality would take minutes for PostgreSQL's files.
    [constants.BROTLI_PARAM_QUALITY]: bytes.length > 20_000_000 ? 9 : constants.BROTLI_MAX_QUALITY,
    [constants.BROTLI_PARAM_SIZE_HINT]: bytes.length,
  }
  writeFileSync(partFile(version, part), brotliCompressSync(bytes, { params }))
}

export const hasPart = (version: string, part: Part): boolean => existsSync(partFile(version, part))

export function readPart(version: string, part: Part): Buffer {
  return brotliDecompressSync(readFileSync(partFile(version, part)))
}

// ── Builds ───────────────────────────────────────────────────────────────────────────────────────────────

/** Reads the JavaScript in dist/, without web pages and source maps. */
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
 * Returns a copy of the build with an extra numbered feature that does nothing. This lets any build play the
 * older side of an upgrade, without a dummy feature in production. `number` must exceed all released numbers.
 */
export function withFeature(build: Build, name: string, number: number): Build {
  return editBuild(build, 'auction_formats: 1,', (first) => `${name}: ${number}, ${first}`)
}

/** Returns a copy of the build in which a cluster switches its features on after `waitMs`, instead of ten minutes. */
export function withSwitchAfter(build: Build, waitMs: number): Build {
  return editBuild(build, 'clusterSettleMs: 6e5', () => `clusterSettleMs: ${waitMs}`)
}

/** Returns a copy of the build in which `text` is replaced. Throws unless it occurs exactly once. */
export function editBuild(build: Build, text: string, replace: (text: string) => string): Build {
  const count = [...build.values()].reduce((sum, code) => sum + code.split(text).length - 1, 0)
  if (count !== 1) throw new Error(`the build has ${JSON.stringify(text)} ${count} times, not once`)
  return new Map([...build].map(([path, code]) => [path, code.replace(text, replace)]))
}

/** The setting that keeps the way back to the last release. */
export const holdUpgrade = (): NodeJS.ProcessEnv => ({ HOLD_MARTILLO_UPGRADE: lastRelease().version })

/** Writes a build into a new folder, and returns the path of its `main.js`. */
export function unpackBuild(build: Build, version: string, folder: string): string {
  for (const [name, text] of build) {
    const path = join(folder, 'dist', name)
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, text)
  }
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ name: 'martillo', version, type: 'module' }))
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'))
  // A build holds only JavaScript, so the fonts of its PDFs come from their package.
  symlinkSync(join(root, 'node_modules/dejavu-fonts-ttf/ttf'), join(folder, 'dist/fonts'))
  symlinkSync(join(root, 'dist', uwsCopy.file), join(folder, 'dist', uwsCopy.file))
  return join(folder, 'dist/main.js')
}

/** Unpacks the build of a release fixture. Throws if it needs a package whose installed version is incompatible. */
export function unpackRelease({ version, packages }: Release, folder: string): string {
  if (!hasPart(version, 'build'))
    throw new Error(`only the data of release ${version} is kept, and not its build`)

  for (const [name, needed] of Object.entries(packages)) {
    if (name.startsWith('uws-node')) {
      mkdirSync(join(folder, 'dist/node_modules'), { recursive: true })
      symlinkSync(join(import.meta.dirname, 'uws-alias'), join(folder, 'dist/node_modules', name))
    } else if (lineOf(installed(name)) !== lineOf(needed))
      throw new Error(`release ${version} needs ${name} ${needed}, and ${installed(name)} is installed`)
  }
  const build: Build = new Map(JSON.parse(readPart(version, 'build').toString('utf8')))
  return unpackBuild(build, version, folder)
}

function installed(name: string): string {
  return JSON.parse(readFileSync(join(root, 'node_modules', name, 'package.json'), 'utf8')).version
}

/** The part that semver-compatible versions share: the major version, or `0.minor`. */
const lineOf = (version: string): string => /^(0\.\d+|[1-9]\d*)\./.exec(version)?.[1] ?? version

/** Returns the versions of the packages that the build imports from node_modules instead of bundling. */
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

/**
 * Packs a state node's data folder, without locks, as a JSON line of names and sizes followed by the files.
 */
export function packFolder(dataDir: string, isKept = (name: string) => name.startsWith('state')): Buffer {
  const names = readdirSync(dataDir, { recursive: true, encoding: 'utf8' })
    .filter((name) => isKept(name) && statSync(join(dataDir, name)).isFile())
    .sort()
  const files = names.map((name) => readFileSync(join(dataDir, name)))
  const index = names.map((name, at) => [name, files[at]?.length])
  return Buffer.concat([Buffer.from(`${JSON.stringify(index)}\n`), ...files])
}

/** Unpacks the state node folder of a release fixture into a new data folder. */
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
