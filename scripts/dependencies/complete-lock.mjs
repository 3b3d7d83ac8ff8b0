/**
 * `npm run tool -- lock`: completes package-lock.json after `npm install NAME`.
 *
 * If a registry mirror has native packages for only some platforms, npm leaves the others out of the lock
 * file, and `npm ci` then rejects it everywhere. This script adds an entry for every missing optional
 * dependency, taking the version from the package that declares it and the platform from its name. It also
 * fills in missing checksums from the registry, and changes nothing else.
 *
 * It prints the packages that the registry lacks. docs/internals/dependencies.md must list them, which
 * lock.test.ts checks. It refuses a lock file that somebody else's next release would break (lock-ranges.mjs).
 */
import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { findMovingDependencies } from './lock-ranges.mjs'

const path = join(import.meta.dirname, '../../package-lock.json')
const lock = JSON.parse(readFileSync(path, 'utf8'))
const { packages } = lock

const { overrides } = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8'))
const moving = findMovingDependencies(lock, overrides)
if (moving.length > 0) {
  for (const sentence of moving) console.error(`lock: ${sentence}`)
  console.error(
    'lock: give each a version under "overrides" in package.json, run `npm install`, and try again.',
  )
  process.exit(1)
}

const systems = ['android', 'darwin', 'freebsd', 'linux', 'openharmony', 'win32']
const processors = ['arm64', 'x64', 'arm', 'ia32', 'ppc64', 'riscv64', 's390x']

/** Platform of a native package, from the words of its name. */
function platformOf(name) {
  const words = name.split('/').at(-1).split('-')
  const os = systems.find((system) => words.includes(system))
  const cpu = processors.find((processor) => words.includes(processor))
  if (os === undefined || cpu === undefined) throw new Error(`the name of ${name} does not tell its platform`)
  const musl = words.some((word) => word.startsWith('musl'))
  const glibc = words.some((word) => word.startsWith('gnu'))
  return {
    os: [os],
    cpu: [cpu],
    ...(os === 'linux' && (musl || glibc) ? { libc: [musl ? 'musl' : 'glibc'] } : {}),
  }
}

/** The entry that a package's `require` of a name would find, nearest folder first. */
function found(owner, name) {
  for (let folder = owner; ; folder = folder.slice(0, folder.lastIndexOf('/node_modules/'))) {
    const entry = packages[`${folder}/node_modules/${name}`]
    if (entry !== undefined) return entry
    if (!folder.includes('/node_modules/')) return packages[`node_modules/${name}`]
  }
}

let added = 0
for (const [owner, { optionalDependencies = {}, dev }] of Object.entries({ ...packages })) {
  for (const [name, version] of Object.entries(optionalDependencies)) {
    const entry = found(owner, name)
    if (entry !== undefined && (entry.version === version || !/^\d/.test(version))) continue
    const place = entry === undefined ? `node_modules/${name}` : `${owner}/node_modules/${name}`
    const nodeMajor = /^@uwsjs\/.*-(\d+)$/.exec(name)?.[1]
    packages[place] = {
      version,
      ...platformOf(name),
      ...(dev === true ? { dev } : {}),
      optional: true,
      ...(nodeMajor === undefined
        ? {}
        : { engines: { node: `>=${nodeMajor}.0.0 <${Number(nodeMajor) + 1}.0.0` } }),
    }
    added++
  }
}
/** The registry's checksum of a version, or `undefined` where it has no such package. */
function checksumOf(name, version) {
  const asked = ['view', `${name}@${version}`, 'dist.integrity', '--json']
  const { status, stdout } = spawnSync('npm', asked, { encoding: 'utf8' })
  const integrity = status === 0 && stdout.trim() !== '' ? JSON.parse(stdout) : undefined
  return typeof integrity === 'string' && integrity.startsWith('sha512-') ? integrity : undefined
}

let recorded = 0
const unknown = []
for (const [place, entry] of Object.entries(packages)) {
  if (place === '' || entry.link === true || entry.integrity !== undefined) continue
  const name = entry.name ?? place.slice(place.lastIndexOf('node_modules/') + 'node_modules/'.length)
  const integrity = checksumOf(name, entry.version)
  if (integrity === undefined) {
    unknown.push(`${name}@${entry.version}`)
    continue
  }
  const { version, ...rest } = entry
  packages[place] = { version, integrity, ...rest }
  recorded++
}
lock.packages = Object.fromEntries(Object.entries(packages).sort(([a], [b]) => (a < b ? -1 : 1)))
writeFileSync(path, `${JSON.stringify(lock, null, 2)}\n`)
console.log(`lock: ${added} entries of other platforms added, ${recorded} checksums recorded`)
if (unknown.length > 0) console.log(`lock: the registry has no ${unknown.sort().join(', ')}`)
