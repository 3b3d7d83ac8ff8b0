/** Finds the build with which the current one is compared. A baseline is a release's version, or the folder of a built checkout. */
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, rmSync } from 'node:fs'
import { homedir } from 'node:os'
import { join, resolve } from 'node:path'
import { uwsCopy } from '../scripts/build/uws-copy.ts'
import { builtMain, removeFolder, root, temporaryFolder } from '../tests/support/processes.ts'
import { keptReleases, type Release, releasesFolder, unpackRelease } from '../tests/support/releases.ts'

const cacheFolder = join(process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'martillo', 'releases')
const usedSources = [
  'clients/core',
  'clients/python',
  'clients/web',
  'protocol',
  'lib',
  'state-cluster',
  'tsconfig.json',
]

export interface Build {
  readonly version: string
  /** The path of the server's `main.js`. */
  readonly main: string
  /** The folder that contains the sources of its clients and its state nodes. */
  readonly sources: string
}

export const describeCurrentBuild = (): Build => ({ version: 'current', main: builtMain(), sources: root })

function findRelease(version: string): Release {
  const release = keptReleases().find((one) => one.version === version)
  if (release === undefined) throw new Error(`${version} is neither a kept release nor a built checkout`)
  return release
}

function findCheckout(folder: string): Build | undefined {
  const sources = resolve(folder)
  const main = join(sources, 'dist/main.js')
  if (!existsSync(main)) return undefined

  const theirs = findTransport(main)
  const ours = findTransport(builtMain())
  if (theirs !== ours)
    throw new Error(
      `${folder} serves with ${theirs}, and this build with ${ours}: set MARTILLO_SERVER_CARRIER=node`,
    )
  return { version: 'baseline', main, sources }
}

/** Asks a build which HTTP transport it gets here. The transports' costs differ by more than most changes do. */
function findTransport(main: string): string {
  const { stdout } = spawnSync(process.execPath, [main, 'doctor', '--json'], { encoding: 'utf8' })
  return stdout.includes('"uWebSockets.js"') ? 'uWebSockets.js' : "Node's transport"
}

export async function withServer<Result>(
  version: string,
  use: (main: string) => Promise<Result>,
): Promise<Result> {
  const checkout = findCheckout(version)
  if (checkout !== undefined) return await use(checkout.main)

  const folder = temporaryFolder()
  try {
    return await use(unpackRelease(findRelease(version), folder))
  } finally {
    removeFolder(folder)
  }
}

/**
 * Unpacks a release's server and sources into the cache. A fixture has no sources,
 * so they come from the commit that recorded it.
 */
export function prepareRelease(version: string): Build {
  const checkout = findCheckout(version)
  if (checkout !== undefined) return checkout

  const git = (...args: string[]): string => execFileSync('git', args, { cwd: root, encoding: 'utf8' }).trim()
  const release = findRelease(version)
  if (git('rev-parse', '--is-shallow-repository') === 'true')
    throw new Error(`the sources of release ${version} are in the history: run \`git fetch --unshallow\``)

  const sources = join(cacheFolder, `${version}-${release.build.slice(0, 8)}`)
  // These links may lead to another checkout.
  for (const links of ['node_modules', 'dist/node_modules', 'dist/fonts', `dist/${uwsCopy.file}`])
    rmSync(join(sources, links), { recursive: true, force: true })
  const main = unpackRelease(release, sources)

  const commit = git('log', '-1', '--format=%H', '--', join(releasesFolder, version, 'build.br'))
  const archive = join(sources, 'sources.tar')
  git('archive', '--output', archive, commit, ...usedSources)
  execFileSync('tar', ['-xf', archive, '-C', sources])
  return { version, main, sources }
}
