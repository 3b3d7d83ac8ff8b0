/** Three members with `--domain` against Pebble. Each has a loopback address of its own, and all have the same ports. */
import { X509Certificate } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { fetchFromSelf } from '../../deployment/certificates/own-fetch.ts'
import type { MembersBody } from '../../protocol/operating/members.ts'
import type { Readiness } from '../../protocol/operating/readiness.ts'
import { folderForTest } from '../support/backups.ts'
import { type Machine, Members } from '../support/members.ts'
import { hasPebble, startPebble, testDomain } from '../support/pebble.ts'
import { freePort, martillo } from '../support/processes.ts'

/** A certificate is renewed after two thirds of this. */
const validSeconds = 90
const patiently = { timeout: 2 * validSeconds * 1_000, interval: 250 }

interface Site {
  readonly machine: Machine
  readonly host: string
  readonly name: string
}

async function openSites() {
  const pebble = await startPebble(validSeconds)
  const members = new Members(pebble.env)
  onTestFinished(() => members.close().finally(pebble.close))
  const port = await freePort()

  const sites: Site[] = []
  for (const at of [1, 2, 3])
    sites.push({ machine: await members.create(), host: `127.0.0.${at}`, name: `m${at}.${testDomain}` })

  const start = ({ host, machine }: Site, ...args: string[]) =>
    machine.start({ args: ['--domain', testDomain, '--port', String(port), '--host', host, ...args] })

  async function ask<Body>({ host, machine }: Site, path: string, body?: string): Promise<Body> {
    const headers = {
      authorization: `Bearer ${machine.house.operatorToken()}`,
      'content-type': 'application/json',
    }
    const request = body === undefined ? { method: 'GET', headers } : { method: 'POST', headers, body }
    return (await (await fetchFromSelf(`https://${host}:${port}${path}`, request)).json()) as Body
  }
  return { pebble, port, sites: sites as [Site, Site, Site], start, ask }
}

describe.runIf(hasPebble())('members with a domain', () => {
  test('MEMBERS15, MEMBERS16 a server grows to three members, which renew while it is down', {
    timeout: 600_000,
  }, async () => {
    const { ask, pebble, port, sites, start } = await openSites()
    const [first, second, third] = sites
    const listUrls = async (site: Site) =>
      (await ask<MembersBody>(site, '/members')).members.map(({ url }) => url)
    const readCheck = async (site: Site) =>
      (await ask<Readiness>(site, '/house/readiness')).checks.find(({ name }) => name === 'certificate')?.text

    const { address } = first.machine
    first.machine.address = undefined
    await pebble.addDnsRecord()
    await start(first)
    await first.machine.stop()

    // Its own name is not in the DNS yet, which must not keep the site down.
    first.machine.address = address
    await start(first, '--member-domain', first.name)
    await expect.poll(() => readCheck(first), patiently).toContain(`${first.name} is not in the DNS`)
    expect(await listUrls(first)).toEqual([undefined])
    for (const { host, name } of sites) await pebble.addDnsRecord(name, host)

    // The public name still points to the first member alone, so that one responds for the others.
    for (const site of [second, third]) {
      const { command, invitation } = await ask<Record<string, string>>(first, '/members/invitations', '{}')
      expect(command).toContain(`--domain ${testDomain} --member-domain OWN_NAME`)
      await start(site, '--member-domain', site.name, '--join', invitation as string)
    }
    await expect
      .poll(() => listUrls(second), patiently)
      .toEqual(sites.map(({ name }) => `https://${name}:${port}`))
    await expect.poll(() => ask(second, '/members'), patiently).toMatchObject({ canLose: 1 })
    for (const { host, name } of sites)
      await expect.poll(() => pebble.readSerial(port, name, host), patiently).toBeTruthy()

    const hasOwnAccount = ({ machine }: Site): boolean => {
      const folder = join(machine.dataDir, 'acme')
      return readdirSync(folder).some((authority) => existsSync(join(folder, authority, 'account.json')))
    }
    expect(sites.map(hasOwnAccount)).toEqual([true, false, false])
    const challenge = `http://${second.host}:${pebble.env['MARTILLO_HTTP_PORT']}/.well-known/acme-challenge/made-up`
    expect((await fetch(challenge)).status).toBe(404)

    // While the authority tries the dead address, a renewal fails with advice. It succeeds at any other member.
    await first.machine.lose()
    await expect.poll(() => readCheck(second), patiently).toContain('If a member is down')
    const renewalDueMs = Date.now()
    await pebble.addDnsRecord(testDomain, third.host)
    for (const { host, machine } of [second, third]) {
      const folder = join(machine.dataDir, 'acme')
      const file = join(folder, readdirSync(folder)[0] as string, `${testDomain}.pem`)
      await expect.poll(() => statSync(file).mtimeMs, patiently).toBeGreaterThan(renewalDueMs)
      const readFileSerial = () => new X509Certificate(readFileSync(file)).serialNumber
      const isServed = async () => (await pebble.readSerial(port, testDomain, host)) === readFileSerial()
      await expect.poll(isServed, patiently).toBe(true)
    }
  })
})

test.each([
  [['--member-domain', 'a.gala.test'], 'needs --domain'],
  [['--domain', testDomain, '--member-domain', testDomain], 'must differ from --domain'],
  [['--domain', testDomain, '--member-domain', 'https://a.gala.test'], 'without https://'],
])('start %j is refused', async (args, text) => {
  // The authority is on loopback, in case the start goes ahead.
  const env = { MARTILLO_ACME_DIRECTORY: 'http://127.0.0.1:1/dir', MARTILLO_HOST: '127.0.0.1' }
  const { code, stderr } = await martillo(['start', '--data', folderForTest(), ...args], env)
  expect(stderr).toContain(text)
  expect(code).not.toBe(0)
})
