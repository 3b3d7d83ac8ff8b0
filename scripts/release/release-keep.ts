/**
 * `npm run tool -- release:keep VERSION`: stores the current build as a release fixture for the upgrade
 * tests.
 *
 *     0.3.0-dev    a prerelease: only for tests, and replaced each time
 *     0.3.0        a release: package.json, its lock and CHANGELOG.md get the version; it is never replaced
 *
 * The packed forms are described in tests/support/releases.ts. Exit codes: 0 kept, 1 refused or failed, 2 wrong usage.
 * Storing the same build again changes nothing.
 * Source: docs/operating/compatibility.md; docs/internals/spec.md COMPAT12.
 */
import { spawnSync } from 'node:child_process'
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { TestCluster } from '../../tests/support/cluster.ts'
import { healthHeaders, martillo, root, succeeded } from '../../tests/support/processes.ts'
import {
  currentBuild,
  encodeBuild,
  hashOfBuild,
  keptReleases,
  packagesOf,
  packFolder,
  type Release,
  refusalToKeep,
  releasesFolder,
  writePart,
} from '../../tests/support/releases.ts'
import { listRequestFields } from '../../tests/support/request-fields.ts'
import type { Station } from '../../tests/support/station.ts'
import { cutRelease } from './cut-release.ts'
import { keptSale } from './kept-sale.ts'
import { hasBuf, missingBuf } from './schemas-check.ts'

const usage = `Usage: npm run tool -- release:keep VERSION

  0.3.0-dev  keeps the current build for the tests of upgrades; may be repeated
  0.3.0      cuts the release: version, changelog, and the build, which is kept for ever
`

const say = (text: string): void => void process.stderr.write(`release:keep: ${text}\n`)

/** Runs the built cluster with sample data, and packs a backup and the data folder of a killed node. */
async function keepData(version: string): Promise<Pick<Release, 'folder' | 'backup'>> {
  const cluster = await TestCluster.open({ nodes: 1, servers: 1 })
  try {
    const node = cluster.nodes[0] as Station
    const server = cluster.servers[0] as Station
    const goOn = await keptSale(cluster)
    const response = await fetch(`${node.healthUrl}/backup`, { headers: healthHeaders })
    const backup = Buffer.from(await response.arrayBuffer())
    const file = join(cluster.folder, 'backup')
    writeFileSync(file, backup)
    const restored = await martillo([
      'state',
      'restore',
      file,
      '--live',
      '--data',
      join(cluster.folder, 'restored'),
      '--cluster',
      'copy',
      '--json',
    ])
    // One line, because there is one group.
    const { index, stateHash: ofBackup } = JSON.parse(succeeded(restored).stdout)
    await goOn()
    // With the server gone, nothing more is proposed, so the node's status matches its folder.
    await server.kill()
    const group = (await cluster.statusOf(node))?.state[0]
    await node.kill()
    if (group === undefined) throw new Error('the node says nothing of its state')
    const { appliedIndex, stateHash } = group
    writePart(version, 'backup', backup)
    writePart(version, 'folder', packFolder(node.dataDir))
    return {
      folder: { appliedIndex, stateHash },
      backup: { appliedIndex: index, stateHash: ofBackup },
    }
  } finally {
    await cluster.close()
  }
}

async function keep(version: string): Promise<number> {
  const isRelease = !version.includes('-')
  if (isRelease && !hasBuf()) {
    say(missingBuf)
    return 1
  }

  const folder = join(releasesFolder, version)
  const built = spawnSync(process.execPath, ['scripts/build/build.mjs'], { cwd: root, stdio: 'inherit' })
  if (built.status !== 0) return 1
  const build = currentBuild()
  const hash = hashOfBuild(build)
  if (keptReleases().some((kept) => kept.version === version && kept.build === hash)) {
    say(`${version} is this build already`)
    return 0
  }
  mkdirSync(folder, { recursive: true })
  const data = await keepData(version)
  writePart(version, 'build', encodeBuild(build))
  writePart(version, 'request-fields', Buffer.from(JSON.stringify(listRequestFields())))
  const release: Release = { version, build: hash, packages: packagesOf(build), ...data }
  if (isRelease) cutRelease(root, version, new Date().toISOString().slice(0, 10))
  writeFileSync(join(folder, 'release.json'), `${JSON.stringify(release, null, 2)}\n`)
  for (const script of [
    'scripts/release/keep-start.ts',
    'scripts/release/keep-sale-day.ts',
    'scripts/release/keep-members.ts',
    'scripts/release/keep-orders.ts',
    'scripts/release/keep-waits.ts',
    'scripts/release/keep-setups.ts',
    'scripts/release/keep-trade.ts',
  ]) {
    const args = [script, version]
    if (spawnSync(process.execPath, args, { cwd: root, stdio: 'inherit' }).status !== 0) return 1
  }
  const recordSchemas = ['scripts/release/schemas-check.ts', '--release']
  if (isRelease && spawnSync(process.execPath, recordSchemas, { cwd: root, stdio: 'inherit' }).status !== 0)
    return 1
  // A release replaces the fixtures of its prereleases.
  for (const other of readdirSync(releasesFolder))
    if (isRelease && other.startsWith(`${version}-`)) rmSync(join(releasesFolder, other), { recursive: true })
  say(`${version} is in ${folder}${isRelease ? `: commit it, and tag the commit v${version}` : ''}`)
  return 0
}

const [version, ...more] = process.argv.slice(2)
if (version === undefined || version === '--help' || more.length > 0) {
  process.stderr.write(usage)
  process.exit(2)
}
const refusal = refusalToKeep(version, keptReleases())
if (refusal !== undefined) say(refusal)
process.exit(refusal === undefined ? await keep(version) : 1)
