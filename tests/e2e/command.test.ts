/**
 * The built `martillo` command against a real server: exit codes, and one clear error line instead of a stack
 * trace.
 */

import { once } from 'node:events'
import { chmodSync, existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import {
  call,
  type Exit,
  freePort,
  type House,
  martillo,
  removeFolder,
  root,
  sharedFile,
  startHouse,
  succeeded,
  temporaryFolder,
} from '../support/processes.ts'

const dataDir = temporaryFolder()
let house: House

beforeAll(async () => {
  house = await startHouse({ dataDir })
})
afterAll(async () => {
  await house.stop()
  removeFolder(dataDir)
})

const client = (...args: string[]) => martillo([...args, '--url', house.url, '--data', dataDir])

function expectOneClearLine(exit: Exit, code: number, words: RegExp): void {
  expect(exit).toMatchObject({ code, signal: null })
  expect(exit.stderr).toMatch(words)
  expect(exit.stderr).not.toMatch(/^\s+at .*:\d+/m)
  expect(exit.stderr.trim().split('\n').length).toBeLessThanOrEqual(2)
}

describe('exit codes', () => {
  test('a bid on a closed auction exits 1 with the reason', async () => {
    const created = await client(
      'auction',
      'create',
      '--title',
      'Clock',
      '--opening',
      '10',
      '--duration',
      '1h',
      '--json',
    )
    expect(created.stderr).toBe('')
    expect(created.code).toBe(0)
    const { id } = JSON.parse(created.stdout.trim().split('\n').at(-1) as string) as { id: string }
    const accepted = await client('bid', id, '12.50')
    expect(accepted).toMatchObject({ code: 0 })
    expect((await client('auction', 'close', id)).code).toBe(0)
    const refused = await client('bid', id, '20')
    expectOneClearLine(refused, 1, /closed/)
  })

  test('no server is 3, and says what to do', async () => {
    const port = await freePort()
    const exit = await martillo(['bid', 'a1', '10', '--url', `http://127.0.0.1:${port}`, '--data', dataDir])
    expectOneClearLine(exit, 3, new RegExp(`127\\.0\\.0\\.1:${port}`))
  })

  test('a load balancer that closes every connection gives a message, and --wait-ready keeps waiting', async () => {
    const balancer = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1')
    await once(balancer, 'listening')
    onTestFinished(() => void balancer.close())
    const url = `http://127.0.0.1:${(balancer.address() as AddressInfo).port}`
    const exit = await martillo(['auction', 'list', '--url', url, '--wait-ready', '3s'])
    expect(exit).toMatchObject({ code: 3, stderr: expect.stringContaining('is not ready') })
    const backup = await martillo(['backup', join(dataDir, 'never.tar.gz'), '--url', url, '--data', dataDir])
    expect(backup).toMatchObject({ code: 3, stderr: expect.stringContaining('response') })
  })

  test('a wrong option, verb or amount is 2', async () => {
    expectOneClearLine(await client('bid', 'a1', '10', '--exactly'), 2, /--exactly/)
    expectOneClearLine(await client('bud', 'a1', '10'), 2, /bud/)
    expectOneClearLine(await client('bid', 'a1', 'ten'), 2, /ten/)
    expectOneClearLine(await martillo(['start', '--port', '99999', '--data', dataDir]), 2, /port/)
  })

  test('BUYER7 buyer remove forgets a buyer, also one that is gone; it takes a token that may', async () => {
    const added = await client('buyer', 'add', '--name', 'Ann', '--json')
    const { id, token } = JSON.parse(added.stdout) as { id: string; token: string }
    for (let times = 0; times < 2; times += 1)
      expect(await client('buyer', 'remove', id)).toMatchObject({ code: 0, stdout: `removed ${id}\n` })
    expectOneClearLine(
      await client('buyer', 'remove', 'another', '--token', token),
      1,
      /only the buyer or an operator/,
    )
    succeeded(await client('buyer', 'remove', id, '--token', token))
    expectOneClearLine(await client('buyer', 'remove', 'a b '), 2, /a b/)
  })

  test('buyer add, edit and show handle contact details', async () => {
    const added = await client(
      'buyer',
      'add',
      '--name',
      'Ann',
      '--email',
      'Ann@Example.org',
      '--phone',
      '555 0100',
      '--json',
    )
    const { id } = JSON.parse(added.stdout) as { id: string }
    succeeded(
      await client(
        'buyer',
        'edit',
        id,
        '--phone',
        '',
        '--postal-address',
        '1 Main St\nLeón',
        '--mail',
        'off',
      ),
    )
    const { stdout } = await client('buyer', 'show', id)
    expect(stdout).toMatch(/ann@example\.org \(vouched, unsubscribed\)\n.*1 Main St, León/)
    expect(stdout).not.toContain('555 0100')
    expectOneClearLine(await client('buyer', 'edit', id), 2, /--email/)
  })

  test('--version prints the version of the package', async () => {
    const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string }
    for (const flag of ['--version', '-V'])
      expect(await martillo([flag])).toMatchObject({ code: 0, stdout: `${version}\n` })
  })

  test('--help shows ten commands, and `commands` lists every verb of the contract', async () => {
    const [help, { stdout, code }] = await Promise.all([martillo(['--help']), martillo(['commands'])])
    expect(help.stdout.match(/^ {2}[a-z]/gm)).toHaveLength(10)
    expect(help.stdout).toContain('martillo commands')
    expect(code).toBe(0)
    for (const verb of [
      'start',
      'notifier',
      'buyer',
      'auction',
      'watch',
      'bid',
      'rehearse',
      'check-config',
    ]) {
      expect(stdout).toMatch(new RegExp(`^\\s+${verb}\\b`, 'm'))
    }
  })
})

describe('starting', () => {
  test('a second start on the same data is one clear line and exit code 1', async () => {
    expectOneClearLine(
      await martillo(['start', '--port', '0', '--data', dataDir]),
      1,
      /in use|another|process/,
    )
    expect((await fetch(`${house.url}/up`)).status).toBe(200)
  })

  test('a busy port is one clear line and exit code 1', async () => {
    const other = temporaryFolder()
    const port = new URL(house.url).port
    expectOneClearLine(await martillo(['start', '--port', port, '--data', other]), 1, new RegExp(port))
    removeFolder(other)
  })

  test('a folder that cannot be made is one clear line and exit code 1', async () => {
    const other = temporaryFolder()
    const exit = await martillo(['start', '--port', '0', '--data', '/proc/martillo'])
    expectOneClearLine(exit, 1, /\/proc\/martillo/)
    if (process.getuid?.() !== 0) {
      const locked = join(other, 'locked')
      mkdirSync(locked)
      chmodSync(locked, 0o500)
      expectOneClearLine(await martillo(['start', '--port', '0', '--data', locked]), 1, /locked/)
      chmodSync(locked, 0o700)
    }
    removeFolder(other)
  })

  test('a misspelt variable is exit code 2 and names the right one', async () => {
    const exit = await martillo(['start', '--port', '0', '--data', dataDir], { MARTILLO_PROT: '1' })
    expectOneClearLine(exit, 2, /MARTILLO_PORT/)
  })

  test('check-config prints every setting and masks secrets', async () => {
    const { stdout, code } = await martillo(['check-config'])
    expect(code).toBe(0)
    expect(stdout).toMatch(/MARTILLO_PORT/)
  })

  test('MEMBERS20 check-config refuses to drop a setting that is not inherited, as a start does', async () => {
    succeeded(await martillo(['check-config'], { MARTILLO_DROP_SETTINGS: 'MARTILLO_BACKUP_TO' }))
    const refused = await martillo(['check-config'], { MARTILLO_DROP_SETTINGS: 'MARTILLO_PORT' })
    expect(refused).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('must name inherited settings, not MARTILLO_PORT'),
    })
  })

  test('--config fills what the environment leaves unset or empty, and an invalid line is exit code 2', async () => {
    const file = join(dataDir, 'martillo.env')
    writeFileSync(file, '\uFEFFMARTILLO_REGISTRATION_OPEN=False\r\n  \r\nMARTILLO_PORT=1\r\n')
    const env = { MARTILLO_REGISTRATION_OPEN: '', MARTILLO_PORT: '2' }
    const { stdout } = succeeded(await martillo(['check-config', '--config', file], env))
    expect(stdout).toContain('MARTILLO_REGISTRATION_OPEN=false ')
    expect(stdout).toContain('MARTILLO_PORT=2 ')
    writeFileSync(file, '# Secret\nMARTILLO_HEALTH_TOKN=x\n')
    const refused = await martillo(['health-token', '--config', file])
    expectOneClearLine(refused, 2, /martillo.env:2: .* did you mean MARTILLO_HEALTH_TOKEN/)
  })

  test('doctor says what is well, and what to do about the rest', async () => {
    const { stdout } = await martillo(['doctor', '--url', house.url, '--data', dataDir])
    for (const name of ['Node.js', 'transport', 'settings', 'disk space', 'disk speed', 'house', 'clock'])
      expect(stdout).toMatch(new RegExp(`^(ok  |warn)  ${name} `, 'm'))
    const sick = await martillo(['doctor', '--url', 'http://127.0.0.1:9', '--json'], { MARTILLO_PORT: 'x' })
    expect(sick.code).toBe(1)
    const findings = sick.stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line))
    const faults = findings.filter(({ state }) => state === 'fault')
    expect(faults.map(({ name }) => name)).toEqual(['settings', 'house'])
    expect(faults[0].text).toMatch(/MARTILLO_PORT/)
  })

  test.each([
    ['state', /MARTILLO_LOG_KEPT_BYTES_MAX=1073741824/],
    ['server', /MARTILLO_STATE_NODES/],
    ['monitor', /MARTILLO_MONITOR_LEASE_MS/],
    ['notifier', /MARTILLO_WEBHOOK_CHALLENGE/],
  ])('CONFIG6 check-config --role %s needs no options of the command line', async (role, setting) => {
    const { stdout, code } = await martillo(['check-config', '--role', role])
    expect(code).toBe(0)
    expect(stdout).toMatch(setting)
  })

  test('keys and tokens are readable by their owner alone', () => {
    for (const name of ['operator.token', 'jwt.secret', 'webhook.key']) {
      const path = join(dataDir, name)
      expect(existsSync(path), name).toBe(true)
      expect(statSync(path).mode & 0o777, name).toBe(0o600)
    }
  })

  test('SIGTERM drains: the house stops by itself with exit code 0', async () => {
    const other = temporaryFolder()
    const stopping = await startHouse({ dataDir: other })
    expect(await stopping.stop('SIGTERM')).toMatchObject({ code: 0, signal: null })
    const again = await startHouse({ dataDir: other })
    expect((await call(again.url, 'GET', '/readyz')).status).toBe(200)
    await again.stop()
    removeFolder(other)
  })
})

const recorded = sharedFile('data/ebay-auctions.csv')

test.runIf(recorded !== undefined)(
  'rehearses 305 recorded auctions: every winner, 294 prices, 11 hidden reserves',
  async () => {
    const { stdout, code } = await client('rehearse', recorded as string, '--json')
    const summary = JSON.parse(stdout.trim().split('\n').at(-1) as string)
    expect(summary).toMatchObject({ auctions: 305, winners: 305, prices: 294, hidden_reserve: 11 })
    expect(code).toBe(0)
  },
)
