/**
 * `martillo service install` sets Martillo up under systemd. Run from a newer download, it upgrades, and keeps the data and the
 * settings. With `--root` it only writes files, and runs no program.
 */
import { spawnSync } from 'node:child_process'
import {
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { CliFailure, exitCodes, run } from '../../clients/cli/index.ts'
import { domainSection, planDomain } from '../../deployment/certificates/settings.ts'
import { formatInvitation, parseInvitation } from '../../deployment/members/invitation.ts'
import { joinNeedsAddress, memberSection } from '../../deployment/members/settings.ts'
import { downloadDir, packageDir, readVersion } from '../../deployment/process/installation.ts'
import { ConfigError, loadConfig } from '../../lib/runtime/config.ts'
import { print, type Shell } from './shell.ts'

export interface ServiceOptions {
  readonly domain?: string
  readonly memberAddress?: string
  readonly memberDomain?: string
  readonly join?: string
  readonly findMembers?: string
  readonly root?: string
  readonly json?: true
}

const home = '/var/lib/martillo'
const paths = {
  unit: '/etc/systemd/system/martillo.service',
  user: '/etc/sysusers.d/martillo.conf',
  settings: '/etc/martillo.env',
  program: '/opt/martillo',
  command: '/usr/local/bin/martillo',
}
const mark = '# Written by `martillo service install`. Make changes with `systemctl edit martillo`.'

const formatUnit = (command: readonly string[]): string => `${mark}
[Unit]
Description=Martillo auction server
Wants=network-online.target time-sync.target
After=network-online.target time-sync.target

[Service]
User=martillo
StateDirectory=martillo
WorkingDirectory=${home}
ExecStart=${command.map((word) => JSON.stringify(word).replace(/[%$]/g, '$&$&')).join(' ')} start --config ${paths.settings}
Restart=on-failure
RestartSec=2
# Martillo stops its own PostgreSQL and ships its last bids before it exits.
KillMode=mixed
TimeoutStopSec=120
LimitNOFILE=131072
AmbientCapabilities=CAP_NET_BIND_SERVICE
NoNewPrivileges=true
ProtectSystem=full

[Install]
WantedBy=multi-user.target
`

const refuse = (text: string): CliFailure => new CliFailure(exitCodes.refused, text)
const readIfThere = (path: string): string | undefined =>
  existsSync(path) ? readFileSync(path, 'utf8') : undefined

export async function installService(options: ServiceOptions, shell: Shell): Promise<void> {
  const { domain, findMembers, join: invitation, memberAddress, memberDomain, root } = options
  const place = (path: string): string => join(resolve(root ?? '/'), path)
  loadConfig(
    { domainSection, memberSection },
    { env: {}, overrides: { domain, findMembers, memberAddress, memberDomain } },
  )
  if (root === undefined) checkMachine()
  if (readIfThere(place(paths.unit))?.startsWith(mark) === false)
    throw refuse(`${place(paths.unit)} was written by hand: keep using it, or move it away first`)
  let settings = readIfThere(place(paths.settings)) ?? '# `martillo check-config` lists all settings.\n'
  settings = setVariables(settings, {
    MARTILLO_DOMAIN: domain,
    MARTILLO_MEMBER_ADDRESS: memberAddress,
    MARTILLO_MEMBER_DOMAIN: memberDomain,
    MARTILLO_INVITATION: invitation && formatInvitation(parseInvitation(invitation)),
    MARTILLO_FIND_MEMBERS: findMembers?.replace(/\s/g, ''),
  })
  const env = Object.fromEntries(
    [...settings.matchAll(/^(\w+)=["']?([^"'\r\n]*)/gm)].map((found) => found.slice(1)),
  )
  if (invitation !== undefined && !env['MARTILLO_MEMBER_ADDRESS']) throw new ConfigError([joinNeedsAddress])
  const url = planDomain({}, env)?.['publicUrl'] ?? `http://127.0.0.1:${env['MARTILLO_PORT'] || 8080}`

  // The service's user must be able to read the program, whatever root's own mask is.
  process.umask(0o022)
  for (const path of Object.values(paths)) mkdirSync(dirname(place(path)), { recursive: true })
  const command =
    downloadDir === undefined
      ? [process.execPath, join(packageDir, 'dist/main.js')]
      : [`${paths.program}/martillo`]
  // A running server loads parts of its program late, so it stops before they are replaced.
  const stop = (): unknown =>
    root === undefined && existsSync(paths.unit) && runProgram('systemctl', 'stop', 'martillo')
  if (downloadDir !== undefined) copyDownload(downloadDir, place, stop)
  writeFileSync(place(paths.settings), settings, { mode: 0o600 })
  writeFileSync(place(paths.user), `u martillo - "Martillo auction server" ${home}\n`)
  writeFileSync(place(paths.unit), formatUnit(command))
  print(shell, options, {
    text: `Wrote ${place(paths.unit)}`,
    facts: { event: 'service_installed', unit: place(paths.unit), url },
  })
  if (root === undefined)
    await startService(url, resolve(home, env['MARTILLO_DATA_DIR'] || 'data'), options, shell)
}

/** Replaces the lines of those variables that have a value. */
function setVariables(settings: string, values: Readonly<Record<string, string | undefined>>): string {
  let text = settings
  for (const [name, value] of Object.entries(values))
    if (value !== undefined)
      text = `${text.replace(new RegExp(`^${name}=.*\\n?`, 'gm'), '').trimEnd()}\n${name}=${value}\n`
  return text
}

function checkMachine(): void {
  if (!existsSync('/run/systemd/system'))
    throw refuse('this machine does not run systemd: use martillo start')
  if (process.getuid?.() !== 0) throw refuse('installing a service needs root: run this command with sudo')
  if (
    downloadDir === undefined &&
    [process.execPath, packageDir].some((path) => /^\/(root|home)\//.test(path))
  )
    throw refuse(
      'a service cannot run from a home folder: use the download, or install Node and Martillo for all users',
    )
}

function copyDownload(from: string, place: (path: string) => string, stopService: () => unknown): void {
  const target = place(paths.program)
  if (from !== target) {
    if (
      existsSync(target) &&
      (!existsSync(join(target, 'app/dist/main.js')) || existsSync(join(target, 'data')))
    )
      throw refuse(`${target} holds other files than Martillo's program: move it away first`)
    const staging = `${target}.new`
    rmSync(staging, { recursive: true, force: true })
    for (const name of ['app', 'martillo'])
      cpSync(join(from, name), join(staging, name), { recursive: true, verbatimSymlinks: true })
    stopService()
    rmSync(target, { recursive: true, force: true })
    renameSync(staging, target)
  }
  rmSync(place(paths.command), { force: true })
  symlinkSync('../../../opt/martillo/martillo', place(paths.command))
}

async function startService(
  url: string,
  data: string,
  { json }: ServiceOptions,
  { io }: Shell,
): Promise<void> {
  runProgram('systemd-sysusers', paths.user)
  runProgram('chown', 'martillo', paths.settings)
  runProgram('systemctl', 'daemon-reload')
  runProgram('systemctl', 'enable', 'martillo')
  runProgram('systemctl', 'restart', 'martillo')
  const signIn = ['sign-in', '--url', url, '--data', data]
  if (
    (await run([...signIn, '--wait-ready', '60s', ...(json ? ['--json'] : [])], io, readVersion())) ===
    exitCodes.done
  )
    return
  io.stderr.write(runProgram('journalctl', '--unit=martillo', '--lines=15', '--output=cat', '--no-pager'))
  throw refuse(
    `the service keeps trying to start, and its log is above. Once it runs: sudo martillo ${signIn.join(' ')}`,
  )
}

function runProgram(program: string, ...args: string[]): string {
  const { error, status, stderr, stdout } = spawnSync(program, args, { encoding: 'utf8' })
  if (status !== 0) throw refuse(`${program} ${args.join(' ')} failed: ${error?.message ?? stderr.trim()}`)
  return stdout
}
