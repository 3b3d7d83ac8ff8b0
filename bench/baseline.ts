/** Compares the current build with an earlier release. */
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { builtMain, removeFolder, root, temporaryFolder } from '../tests/support/processes.ts'
import { keptReleases, releasesFolder, unpackRelease } from '../tests/support/releases.ts'

export interface Build {
  /** The path of the server's `main.js`. */
  readonly main: string
  /** The folder that contains the sources of its clients. */
  readonly sources: string
}

async function withServer<Result>(
  version: string,
  use: (main: string, folder: string) => Promise<Result>,
): Promise<Result> {
  const release = keptReleases().find((one) => one.version === version)
  if (release === undefined) throw new Error(`release ${version} is not kept`)

  const folder = temporaryFolder()
  try {
    return await use(unpackRelease(release, folder), folder)
  } finally {
    removeFolder(folder)
  }
}

/** Unpacks a release's server and clients. A fixture has no clients, so they come from the commit that recorded it. */
export function withRelease<Result>(
  version: string,
  use: (build: Build) => Promise<Result>,
): Promise<Result> {
  const git = (...args: string[]): string => execFileSync('git', args, { cwd: root, encoding: 'utf8' }).trim()

  return withServer(version, (main, sources) => {
    if (git('rev-parse', '--is-shallow-repository') === 'true')
      throw new Error(`the clients of release ${version} are in the history: run \`git fetch --unshallow\``)

    const commit = git('log', '-1', '--format=%H', '--', join(releasesFolder, version, 'build.br'))
    const archive = join(sources, 'sources.tar')
    git(
      'archive',
      '--output',
      archive,
      commit,
      'clients/core',
      'clients/web',
      'protocol',
      'lib',
      'tsconfig.json',
      'vite.config.ts',
    )
    execFileSync('tar', ['-xf', archive, '-C', sources])
    return use({ main, sources })
  })
}

/** Builds a release's pages where its server looks for them. A fixture has none. */
export function buildPages({ sources }: Build): void {
  const vite = join(root, 'node_modules/vite/bin/vite.js')
  execFileSync(process.execPath, [vite, 'build', '--logLevel', 'error'], { cwd: sources })
}

/** Measures the baseline and the current build in turn. `measure` gets the path of a `main.js`. */
export async function alternateBuilds<Figures>(
  baseline: string,
  rounds: number,
  measure: (main: string) => Promise<Figures>,
): Promise<{ readonly old: readonly Figures[]; readonly current: readonly Figures[] }> {
  return await withServer(baseline, async (oldMain) => {
    const old: Figures[] = []
    const current: Figures[] = []
    for (let round = 0; round < rounds; round++) {
      old.push(await measure(oldMain))
      current.push(await measure(builtMain()))
    }
    return { old, current }
  })
}
