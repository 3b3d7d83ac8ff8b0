/**
 * `martillo doctor`: finds what stands in the way of a house.
 *
 * It looks at this machine: settings, data folder, disk, file limit, clock, and at the house itself where one answers.
 * Invariant: it changes nothing but a file of its own, which it removes; each finding is one line, and says what to do.
 * Source: docs/reference/spec.md CLI51.
 */

import {
  closeSync,
  existsSync,
  fsyncSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  statfsSync,
  writeSync,
} from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { CliFailure, exitCodes } from '../../clients/cli/index.ts'
import { ConfigError, loadConfig } from '../../lib/runtime/config.ts'
import { connectionSeen } from '../../protocol/page-answers.ts'
import { serverSection } from '../../server/index.ts'
import { knownVariables, roles } from '../wiring/table.ts'
import { print, type Shell } from './shell.ts'

export interface DoctorOptions {
  readonly data?: string
  readonly url?: string
  readonly json?: true
}

interface Finding {
  /** What was looked at. */
  readonly name: string
  readonly state: 'well' | 'warning' | 'fault'
  /** What was found, and what to do. */
  readonly text: string
}

const urlDefault = 'http://127.0.0.1:8080'
const syncs = 20
/** A bid waits for one on the way to its answer. */
const slowSyncMs = 20
const freeBytesMin = 1_073_741_824
/** Each socket is a file. */
const filesMin = 4_096
const answerMsMax = 5_000
/** The header `Date` has whole seconds. */
const clockOffMsMax = 2_000
const gibibyte = 1_073_741_824

const nodeVersionMin = [20, 19] as const

function nodeFinding(version: string): Finding {
  const [major = 0, minor = 0] = version.split('.').map(Number)
  const isOld = major < nodeVersionMin[0] || (major === nodeVersionMin[0] && minor < nodeVersionMin[1])
  const text = isOld ? `${version} is too old: install 20.19 or later` : version
  return { name: 'Node.js', state: isOld ? 'fault' : 'well', text }
}

async function settingsFinding({ io, origins }: Shell): Promise<Finding> {
  const { sections } = await roles.start.load()
  try {
    loadConfig(sections, { env: io.env, origins, withoutOptions: true, known: await knownVariables() })
    const count = Object.keys(io.env).filter((name) => name.startsWith('MARTILLO_')).length
    return { name: 'settings', state: 'well', text: `${count} variables MARTILLO_… are set, all valid` }
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error
    return { name: 'settings', state: 'fault', text: error.faults.join('; ') }
  }
}

/** The folder, or what is there of its path. */
function existing(folder: string): string {
  let path = resolve(folder)
  while (!existsSync(path)) path = dirname(path)
  return path
}

function diskFindings(folder: string): readonly Finding[] {
  const path = existing(folder)
  const { bavail, bsize } = statfsSync(path)
  const freeBytes = bavail * bsize
  const free = `${(freeBytes / gibibyte).toFixed(1)} GiB free`
  const space: Finding = {
    name: 'disk space',
    state: freeBytes < freeBytesMin ? 'warning' : 'well',
    text:
      freeBytes < freeBytesMin ? `${free} for ${folder}: a house stops taking bids before it is full` : free,
  }
  try {
    const ms = medianSyncMs(path)
    const isSlow = ms > slowSyncMs
    const text = `a write is safe after ${ms.toFixed(1)} ms${isSlow ? ': each bid waits for that; use a faster disk' : ''}`
    return [space, { name: 'disk speed', state: isSlow ? 'warning' : 'well', text }]
  } catch (error) {
    const { message } = error as Error
    return [space, { name: 'data folder', state: 'fault', text: `${folder} cannot be written: ${message}` }]
  }
}

/** Throws where the folder cannot be written, or is full. */
function medianSyncMs(folder: string): number {
  const scratch = mkdtempSync(join(folder, '.martillo-doctor-'))
  const file = openSync(join(scratch, 'file'), 'w')
  try {
    const times = Array.from({ length: syncs }, () => {
      const beganMs = performance.now()
      writeSync(file, Buffer.alloc(4_096))
      fsyncSync(file)
      return performance.now() - beganMs
    })
    return times.sort((x, y) => x - y)[syncs / 2] as number
  } finally {
    closeSync(file)
    rmSync(scratch, { recursive: true })
  }
}

/** None where the system does not say. */
function filesFinding(): readonly Finding[] {
  const path = '/proc/self/limits'
  if (!existsSync(path)) return []
  const [, limit = ''] = /Max open files\s+(\d+|unlimited)/.exec(readFileSync(path, 'utf8')) ?? []
  const isLow = Number(limit) < filesMin
  const text = isLow ? `${limit}: raise it before many clients come (ulimit -n 65536)` : limit
  return [{ name: 'open files', state: isLow ? 'warning' : 'well', text }]
}

/** Whether a house answers, and how its clock differs. */
async function houseFindings(url: string, isNamed: boolean): Promise<readonly Finding[]> {
  const beganMs = Date.now()
  let response: Response
  try {
    response = await fetch(`${url}/readyz`, { signal: AbortSignal.timeout(answerMsMax) })
  } catch (error) {
    const { cause, message } = error as Error
    const why = cause instanceof Error ? cause.message : message
    const text = `none answers at ${url} (${why})${isNamed ? '' : ': npx martillo start starts one'}`
    return [{ name: 'house', state: isNamed ? 'fault' : 'well', text }]
  }
  const endedMs = Date.now()
  const house: Finding = response.ok
    ? { name: 'house', state: 'well', text: `${url} is ready, and answered within ${endedMs - beganMs} ms` }
    : {
        name: 'house',
        state: 'fault',
        text: `${url} answers ${response.status}: it has no leader, or is stopping`,
      }
  const date = Date.parse(response.headers.get('date') ?? '')
  if (Number.isNaN(date)) return [house]
  const offMs = Math.abs(date + 500 - (beganMs + endedMs) / 2)
  const isOff = offMs > clockOffMsMax
  const text = isOff
    ? `${Math.round(offMs / 1_000)} s apart from that of the house: set one of them (NTP)`
    : 'as that of the house, to the second'
  return [house, { name: 'clock', state: isOff ? 'warning' : 'well', text }]
}

/** None where no house answers, or an older one. */
async function proxyFindings(url: string): Promise<readonly Finding[]> {
  const answer = await fetch(`${url}/connection`, { signal: AbortSignal.timeout(answerMsMax) })
    .then((response) => response.json())
    .catch(() => undefined)
  const { data } = connectionSeen.loose().safeParse(answer)
  if (data === undefined) return []
  const { address, proxyHeaders, proxyTrusted } = data
  const seen = `you are ${address} to the house; proxy headers: ${proxyHeaders.join(', ') || 'none'}`.replace(
    /\p{C}/gu,
    '',
  )
  if (proxyHeaders.length === 0 || proxyTrusted) return [{ name: 'proxy', state: 'well', text: seen }]
  const text = `${seen}, ignored: check MARTILLO_TRUSTED_PROXIES and MARTILLO_FORWARDED_HEADER`
  return [{ name: 'proxy', state: 'warning', text }]
}

const marks = { well: 'ok  ', warning: 'warn', fault: 'FAIL' } as const

/** Rejects with `CliFailure` where something is at fault. */
export async function examine(options: DoctorOptions, shell: Shell): Promise<void> {
  const { env } = shell.io
  const { url = env['MARTILLO_URL'] } = options
  const folder =
    options.data ?? (env['MARTILLO_DATA_DIR'] || String(serverSection.settings.dataDir.is.parse(undefined)))
  const house = (url ?? urlDefault).replace(/\/+$/, '')
  const findings: readonly Finding[] = [
    nodeFinding(process.versions.node),
    await settingsFinding(shell),
    ...diskFindings(folder),
    ...filesFinding(),
    ...(await houseFindings(house, url !== undefined)),
    ...(await proxyFindings(house)),
  ]
  for (const finding of findings) {
    const { name, state, text } = finding
    print(shell, options, { text: `${marks[state]}  ${name.padEnd(12)}${text}`, facts: finding })
  }
  const faults = findings.filter(({ state }) => state === 'fault').length
  if (faults > 0) throw new CliFailure(exitCodes.refused, `${faults} of ${findings.length} at fault`)
}
