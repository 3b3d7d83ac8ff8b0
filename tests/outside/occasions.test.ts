/** Real servers sell lots while a service fails that they call only on an occasion: a renewal, a sign-in or a download. */
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { dirname } from 'node:path'
import { connect as connectTls } from 'node:tls'
import { expect, onTestFinished, test, vi } from 'vitest'
import { planDomain } from '../../deployment/certificates/settings.ts'
import { TestAuthority } from '../../lib/wire/testing/tls.ts'
import { Authority } from '../support/authority.ts'
import { folderForTest } from '../support/backups.ts'
import { TestCluster } from '../support/cluster.ts'
import { isLongRun } from '../support/long-run.ts'
import { call, freePort, startHouse } from '../support/processes.ts'
import { readCheck, readLog, sellUnderEachFault, startStandIn } from './outages.ts'
import { createRelay, http, relayTo } from './protocols.ts'

/** Writes a certificate with 4 of its 25 hours left, and its key. Returns the certificate of its signer. */
function writeAgingCertificate(file: string, domain: string): string {
  vi.setSystemTime(Date.now() - 20 * 3_600_000)
  const signer = new TestAuthority('earlier')
  const { cert, key } = signer.issue({ hosts: [domain] })
  vi.useRealTimers()

  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, `${cert}\n${key}`)
  return signer.cert
}

// The operator's journey shows a renewal that succeeds, which needs a real authority.
test.runIf(isLongRun)(
  'SERVICE6 a server keeps its certificate and sells while the certificate authority fails',
  async () => {
    const authority = await startStandIn(http(), 'refuses')
    const domain = 'gala.localhost'
    const dataDir = folderForTest()
    const port = await freePort()
    const env = {
      MARTILLO_DOMAIN: domain,
      MARTILLO_HOST: '127.0.0.1',
      MARTILLO_HTTP_PORT: String(await freePort()),
      MARTILLO_ACME_DIRECTORY: authority.url,
      MARTILLO_ACME_RETRY_MS: '100',
    }
    const ca = writeAgingCertificate(planDomain({ dataDir }, env)?.['serverTlsCert'] as string, domain)
    const house = await startHouse({ dataDir, port, env })
    onTestFinished(async () => void (await house.stop('SIGKILL')))

    // The test's clients would not trust that certificate.
    const plain = createRelay(() => connectTls({ host: '127.0.0.1', port, servername: domain, ca }))
    await once(plain.listen(0, '127.0.0.1'), 'listening')
    onTestFinished(() => void plain.close())
    const server = {
      url: `http://127.0.0.1:${(plain.address() as AddressInfo).port}`,
      token: house.operatorToken(),
    }

    const trouble = `authority at ${new URL(authority.url).host} cannot be reached`
    await expect.poll(() => readCheck(server, 'certificate')).toContain(trouble)
    await sellUnderEachFault(authority, server)
    await expect.poll(() => readCheck(server, 'certificate')).not.toContain(trouble)
  },
)

test("SERVICE6 a server sells while the keys of access tokens fail, and reads the tokens' roles afterwards", async () => {
  const signer = await Authority.open()
  onTestFinished(() => signer.close())
  const keys = await startStandIn(relayTo(http(), new URL(signer.url)))

  let tokens = {}
  // One body serves as the discovery document and as the response of the token endpoint.
  const provider = await startStandIn(
    http((issuer) => ({
      issuer,
      authorization_endpoint: issuer,
      token_endpoint: issuer,
      jwks_uri: keys.url,
      id_token_signing_alg_values_supported: ['ES256'],
      token_type: 'Bearer',
      ...tokens,
    })),
  )
  const env = {
    MARTILLO_TOKEN_ISSUER: provider.url,
    MARTILLO_OIDC_CLIENT_ID: 'martillo',
    MARTILLO_PUBLIC_URL: 'http://127.0.0.1:8080',
  }
  const house = await startHouse({ dataDir: folderForTest(), env })
  onTestFinished(async () => void (await house.stop('SIGKILL')))
  const server = { url: house.url, token: house.operatorToken() }

  /** Resolves with whether the person may then sell, which their access token allows. */
  async function signIn(idTokenRoles?: readonly string[]): Promise<boolean> {
    const started = await call(house.url, 'POST', '/sign-in/oidc/start', { body: {} })
    const { nonce, state, verifier } = started.body as Record<string, string>
    const claims = { iss: provider.url, sub: 'ann', iat: Math.floor(Date.now() / 1_000), nonce }
    tokens = {
      id_token: signer.token({ ...claims, roles: idTokenRoles }),
      access_token: signer.token({ ...claims, roles: ['seller'] }),
    }

    const body = { nonce, state, verifier, query: `code=1&state=${state}` }
    const { token = '' } = (await call(house.url, 'POST', '/sign-in/oidc/finish', { body })).body as {
      token?: string
    }
    return (await call(house.url, 'POST', '/sales', { token, body: { title: 'A sale' } })).status === 201
  }

  // This caches the keys for ID tokens, and does not read the access token.
  expect(await signIn(['seller'])).toBe(true)
  expect(await sellUnderEachFault(keys, server, signIn)).toEqual([false, false, false, false])
  await expect.poll(() => readLog(server)).toContain('oidc_access_token_ignored')
  expect(await readCheck(server, 'identity provider')).toContain('unable to sign in')
  expect(await signIn()).toBe(true)
  expect(await readCheck(server, 'identity provider')).toBe('no call is failing')
})

test("SERVICE6 a server sells while a state node's backup fails, and downloads it afterwards", async () => {
  const healthPort = String(await freePort())
  const node = await startStandIn(relayTo(http(), new URL(`http://127.0.0.1:${healthPort}`)))
  const cluster = await TestCluster.open({
    nodes: 1,
    servers: 1,
    envOf: (name) =>
      name === 'node-1' ? { MARTILLO_HEALTH_PORT: healthPort } : { MARTILLO_BACKUP_NODES: node.url },
  })
  onTestFinished(() => cluster.close())
  const server = { url: cluster.serverUrls[0] as string, token: cluster.operatorToken() }

  /** Resolves with whether a whole backup arrived. */
  async function download(): Promise<boolean> {
    const headers = { authorization: `Bearer ${server.token}` }
    const response = await fetch(`${server.url}/backups`, { method: 'POST', headers })
    await response.arrayBuffer()
    return response.ok
  }

  const results = await sellUnderEachFault(node, server, () => download().catch(() => false))
  expect(results).toEqual([false, false, false, false])
  expect(await readCheck(server, 'backup download')).toContain('the last download failed')
  expect(await download()).toBe(true)
  expect(await readCheck(server, 'backup download')).toBe('no call is failing')
})
