/**
 * `martillo doctor` checks the settings, data folder, disk and open file limit of this machine, and the server if one responds.
 * Each finding is one line that says what to do. The only write is a temporary file, which is removed.
 */

import {
  closeSync,
  existsSync,
  fsyncSync,
  mkdtempSync,
  openSync,
  rmSync,
  statfsSync,
  writeSync,
} from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { CliFailure, exitCodes } from '../../clients/cli/index.ts'
import { afterSaleSection } from '../../deployment/process/after-sale-settings.ts'
import { examineProviders } from '../../deployment/process/order-providers.ts'
import { maskLogins } from '../../lib/runtime/address-logins.ts'
import { ConfigError, loadConfig } from '../../lib/runtime/config.ts'
import { connectionSeen } from '../../protocol/http/page-answers.ts'
import {
  checkDiskSpace,
  chooseCarrier,
  EdgeUnavailableError,
  explainNodeCarrier,
  serverSection,
} from '../../server/index.ts'
import { knownVariables, roles } from '../roles.ts'
import { nameCommand } from '../wiring/command-name.ts'
import { checkOpenFiles } from './doctor-files.ts'
import { checkServer } from './doctor-server.ts'
import { checkStripe } from './doctor-stripe.ts'
import { print, type Shell } from './shell.ts'

export interface DoctorOptions {
  readonly data?: string
  readonly url?: string
  readonly json?: true
}

interface Finding {
  /** The subject of the check. Scripts match on it, so it never changes. */
  readonly name: string
  readonly state: 'well' | 'warning' | 'fault'
  /** The result, and what to do about it. */
  readonly text: string
}

const urlDefault = 'http://127.0.0.1:8080'
const syncs = 20
/** Every bid waits for an fsync before it is acknowledged. */
const slowSyncMs = 20
const answerMsMax = 5_000
/** The header `Date` has whole seconds. */
const clockOffMsMax = 2_000

/** Names the transport that a server gets with this Node and these settings. */
function transportFindings({ io }: Shell): readonly Finding[] {
  const name = 'transport'
  const { env, is } = serverSection.settings.carrier
  const carrier = is.safeParse(io.env[env] || undefined).data
  // The check of the settings reports an invalid value.
  if (carrier === undefined) return []
  try {
    const chosen = chooseCarrier({ carrier })
    return [
      { name, state: 'well', text: 'native' in chosen ? 'uWebSockets.js' : explainNodeCarrier(carrier) },
    ]
  } catch (error) {
    if (!(error instanceof EdgeUnavailableError)) throw error
    return [{ name, state: 'fault', text: error.message }]
  }
}

async function settingsFinding({ io, origins }: Shell): Promise<Finding> {
  const role = await roles.start.load()
  try {
    role.loadConfig({ env: io.env, origins, withoutOptions: true, known: await knownVariables() })
    const count = Object.keys(io.env).filter((name) => name.startsWith('MARTILLO_')).length
    return { name: 'settings', state: 'well', text: `valid (MARTILLO_* variables set: ${count})` }
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error
    return { name: 'settings', state: 'fault', text: error.faults.join('; ') }
  }
}

async function orderFindings({ io }: Shell, folder: string): Promise<readonly Finding[]> {
  try {
    const { afterSale } = loadConfig(
      { afterSale: afterSaleSection },
      { env: io.env, withoutOptions: true, known: await knownVariables() },
    )
    const finding = await examineProviders(afterSale, folder)
    return finding === undefined ? [] : [{ name: 'orders', ...finding }]
  } catch (error) {
    // The settings check reports this error.
    if (error instanceof ConfigError) return []
    throw error
  }
}

/** Returns the folder, or its nearest ancestor that exists. */
function existing(folder: string): string {
  let path = resolve(folder)
  while (!existsSync(path)) path = dirname(path)
  return path
}

/** Network file systems, by the type that statfs(2) reports on Linux. */
const networkFileSystems: ReadonlyMap<number, string> = new Map([
  [0x6969, 'NFS'],
  [0x517b, 'SMB'],
  [0xfe534d42, 'SMB'],
  [0xff534d42, 'SMB'],
  [0x00c36400, 'CephFS'],
  [0x01021997, '9P'],
  [0x5346414f, 'AFS'],
  [0x6b414653, 'AFS'],
  [0x0bd00bd0, 'Lustre'],
  [0x47504653, 'GPFS'],
])
/** FUSE hides what is behind it: sshfs, GlusterFS and bucket mounts all report this type. */
const fuseType = 0x65735546

/** LMDB relies on memory mapping and file locks, which network file systems do not implement reliably. */
function fileSystemFindings(folder: string): readonly Finding[] {
  if (process.platform !== 'linux') return []
  const type = statfsSync(existing(folder)).type >>> 0
  const kind = type === fuseType ? 'FUSE, which may be' : networkFileSystems.get(type)?.concat(',')
  if (kind === undefined) return []
  const text = `${folder} is on ${kind} a network file system. That can corrupt the database: use a local disk or a block volume`
  return [{ name: 'file system', state: 'warning', text }]
}

function diskFindings(folder: string): readonly Finding[] {
  const path = existing(folder)
  const space = checkDiskSpace(path)
  try {
    const ms = medianSyncMs(path)
    const isSlow = ms > slowSyncMs
    const text = `a durable write takes ${ms.toFixed(1)} ms${isSlow ? ': every bid waits that long, so use a faster disk' : ''}`
    return [space, { name: 'disk speed', state: isSlow ? 'warning' : 'well', text }]
  } catch (error) {
    const { message } = error as Error
    return [space, { name: 'data folder', state: 'fault', text: `${folder} cannot be written: ${message}` }]
  }
}

/** Throws if the folder is not writable or the disk is full. */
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

/** Checks that the server is ready, and compares its clock with this machine's. */
async function houseFindings(url: string, isNamed: boolean): Promise<readonly Finding[]> {
  const beganMs = Date.now()
  let response: Response
  try {
    response = await fetch(`${url}/readyz`, { signal: AbortSignal.timeout(answerMsMax) })
  } catch (error) {
    const { cause, message } = error as Error
    const why = cause instanceof Error ? cause.message : message
    const text = `no server responds at ${url} (${why})${isNamed ? '' : `: start one with ${nameCommand()} start`}`
    return [{ name: 'house', state: isNamed ? 'fault' : 'well', text }]
  }
  const endedMs = Date.now()
  const house: Finding = response.ok
    ? { name: 'house', state: 'well', text: `${url} is ready and responded in ${endedMs - beganMs} ms` }
    : {
        name: 'house',
        state: 'fault',
        text: `${url} responded with ${response.status}: the server has no leader that commits, is shutting down, lacks its data disk, or was replaced by a restored copy`,
      }
  const date = Date.parse(response.headers.get('date') ?? '')
  if (Number.isNaN(date)) return [house]
  const offMs = Math.abs(date + 500 - (beganMs + endedMs) / 2)
  const isOff = offMs > clockOffMsMax
  const text = isOff
    ? `differs from the server's clock by ${Math.round(offMs / 1_000)} s: synchronize both with NTP`
    : `within ${clockOffMsMax / 1_000} s of the server's clock`
  return [house, { name: 'clock', state: isOff ? 'warning' : 'well', text }]
}

/** Returns nothing if the server does not respond or is too old to have this route. */
async function proxyFindings(url: string): Promise<readonly Finding[]> {
  const answer = await fetch(`${url}/connection`, { signal: AbortSignal.timeout(answerMsMax) })
    .then((response) => response.json())
    .catch(() => undefined)
  const { data } = connectionSeen.loose().safeParse(answer)
  if (data === undefined) return []
  const { address, proxyHeaders, proxyTrusted } = data
  const seen =
    `the server sees your address as ${address}; proxy headers: ${proxyHeaders.join(', ') || 'none'}`.replace(
      /\p{C}/gu,
      '',
    )
  if (proxyHeaders.length === 0 || proxyTrusted) return [{ name: 'proxy', state: 'well', text: seen }]
  const text = `${seen}. The server ignores these headers: check MARTILLO_TRUSTED_PROXIES and MARTILLO_FORWARDED_HEADER`
  return [{ name: 'proxy', state: 'warning', text }]
}

const severities = { well: 0, warning: 1, fault: 2 } as const

/** A subject that both this machine and the server checked gets one line: the worse result. */
function mergeFindings(local: readonly Finding[], remote: readonly Finding[]): readonly Finding[] {
  const pickWorse = (a: Finding, b: Finding): Finding => (severities[b.state] > severities[a.state] ? b : a)
  return [
    ...local.map((own) => remote.filter(({ name }) => name === own.name).reduce(pickWorse, own)),
    ...remote.filter(({ name }) => !local.some((own) => own.name === name)),
  ]
}

const marks = { well: 'ok  ', warning: 'warn', fault: 'FAIL' } as const

/** Rejects with `CliFailure` if a check fails. Warnings do not count. */
export async function examine(options: DoctorOptions, shell: Shell): Promise<void> {
  const { env } = shell.io
  const { url = env['MARTILLO_URL'] } = options
  const folder =
    options.data ?? (env['MARTILLO_DATA_DIR'] || String(serverSection.settings.dataDir.is.parse(undefined)))
  const house = (url ?? urlDefault).replace(/\/+$/, '')
  const local: readonly Finding[] = [
    { name: 'Node.js', state: 'well', text: process.versions.node },
    ...transportFindings(shell),
    await settingsFinding(shell),
    ...(await orderFindings(shell, folder)),
    ...diskFindings(folder),
    ...fileSystemFindings(folder),
    ...(await checkOpenFiles(house, folder, shell.io)),
    ...(await houseFindings(house, url !== undefined)),
    ...(await proxyFindings(house)),
    ...(await checkStripe(env)),
  ]
  const findings = mergeFindings(local, await checkServer(house, folder, shell.io)).map((finding) => ({
    ...finding,
    text: maskLogins(finding.text),
  }))
  for (const { name, state, text } of findings)
    print(shell, options, {
      text: `${marks[state]}  ${name.padEnd(11)} ${text}`,
      facts: { name, state, text },
    })
  const faults = findings.filter(({ state }) => state === 'fault').length
  if (faults > 0) throw new CliFailure(exitCodes.refused, `${faults} of ${findings.length} checks failed`)
}
