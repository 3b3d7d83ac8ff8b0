import { describe, expect, test } from 'vitest'
import { type ConfigError, loadConfig } from '../../../lib/runtime/config.ts'
import { serverSection } from '../config.ts'
import type { HttpRequest, KeptHeader } from '../transport/socket.ts'
import type { Identity } from './auth.ts'
import { toTokenSubject } from './caller.ts'
import { ClientLimits } from './client-limits.ts'

function configWith(overrides: Record<string, unknown> = {}) {
  return loadConfig({ server: serverSection }, { env: {}, overrides }).server
}

function requestFrom(
  peerAddress: string,
  forwarded = '',
  carriedIn: KeptHeader = 'x-forwarded-for',
): HttpRequest {
  return {
    method: 'GET',
    path: '/',
    query: '',
    peerAddress,
    header: (name) => (name === carriedIn ? forwarded : ''),
    has: (name) => name === carriedIn && forwarded !== '',
  }
}

const ann: Identity = {
  subject: toTokenSubject('ann'),
  roles: ['bidder'],
  issuedAtMs: 0,
  isOwn: true,
  expiresAtMs: 9e15,
}
const operator: Identity = {
  subject: toTokenSubject('operator'),
  roles: ['operator'],
  issuedAtMs: 0,
  isOwn: true,
  expiresAtMs: 9e15,
}

describe('addresses', () => {
  test('RATE5 the address is that of the connection, in its plain form', () => {
    const clientLimits = new ClientLimits(configWith())
    expect(clientLimits.addressOf(requestFrom('192.0.2.7'))).toBe('192.0.2.7')
    expect(clientLimits.addressOf(requestFrom('0000:0000:0000:0000:0000:ffff:c000:0207'))).toBe('192.0.2.7')
    expect(clientLimits.addressOf(requestFrom('::ffff:192.0.2.7'))).toBe('192.0.2.7')
    expect(clientLimits.addressOf(requestFrom('2001:db8::1'))).toBe('2001:db8::1')
    expect(clientLimits.addressOf(requestFrom('192.0.2.7', '10.0.0.1'))).toBe('192.0.2.7')
  })

  test('RATE5 behind trusted proxies the address is the last in the chain that is not one; nonsense ends the chain', () => {
    const clientLimits = new ClientLimits(configWith({ trustedProxies: ['10.0.0.0/8', 'fd00::/8'] }))
    expect(clientLimits.addressOf(requestFrom('10.0.0.1', '192.0.2.7'))).toBe('192.0.2.7')
    expect(clientLimits.addressOf(requestFrom('10.0.0.1', '6.6.6.6, 192.0.2.7, 10.9.9.9'))).toBe('192.0.2.7')
    expect(clientLimits.addressOf(requestFrom('fd00::1', '2001:db8::5'))).toBe('2001:db8::5')
    expect(clientLimits.addressOf(requestFrom('10.0.0.1', 'unknown'))).toBe('10.0.0.1')
    expect(clientLimits.addressOf(requestFrom('10.0.0.1', '192.0.2.7, ,'))).toBe('10.0.0.1')
    expect(clientLimits.addressOf(requestFrom('192.0.2.9', '10.0.0.1'))).toBe('192.0.2.9')
  })

  test('RATE16 the port that a proxy reports makes nobody another client, and no garbage a trusted one', () => {
    const clientLimits = new ClientLimits(configWith({ trustedProxies: ['10.0.0.0/8'] }))
    const address = (chain: string) => clientLimits.addressOf(requestFrom('10.0.0.1', chain))
    expect(address('203.0.113.10:47110')).toBe('203.0.113.10')
    expect(address('203.0.113.10:47111, 10.0.0.7:1')).toBe('203.0.113.10')
    expect(address('[2001:db8::1]:443')).toBe('2001:db8::1')
    expect(address('[::ffff:203.0.113.10]:443')).toBe('203.0.113.10')
    expect(address('203.0.113.10, unknown')).toBe('10.0.0.1')
    expect(address('203.0.113.10, unknown, [::ffff:10.0.0.7]:1')).toBe('10.0.0.7')
    expect(address(`6.6.6.6, ${'10.0.0.7, '.repeat(3000)}10.0.0.8`)).toBe('10.0.0.7')
    const origin = (chain: string) => clientLimits.originOf(requestFrom('192.0.2.1', chain))
    expect(origin('203.0.113.10:47110')).toBe(origin('203.0.113.10:47111'))
    expect(origin('203.0.113.10:47110')).not.toBe(origin('203.0.113.11:47110'))
  })

  test('RATE16 of X-Forwarded-For and Forwarded the one that is set counts, and either says that a proxy speaks', () => {
    const trustedProxies = ['10.0.0.0/8']
    const header = 'for="[2001:db8::5]:1", for=192.0.2.7:2;proto=https, for=10.0.0.9'
    const forwarded = requestFrom('10.0.0.1', header, 'forwarded')
    const list = requestFrom('10.0.0.1', '192.0.2.7')
    const byList = new ClientLimits(configWith({ trustedProxies }))
    expect([byList.addressOf(list), byList.addressOf(forwarded)]).toEqual(['192.0.2.7', '10.0.0.1'])
    const byForwarded = new ClientLimits(configWith({ trustedProxies, forwardedHeader: 'forwarded' }))
    expect([byForwarded.addressOf(list), byForwarded.addressOf(forwarded)]).toEqual(['10.0.0.1', '192.0.2.7'])
    const open = new ClientLimits(configWith())
    expect(open.isFromOperator(requestFrom('127.0.0.1'), undefined)).toBe(true)
    for (const name of ['x-forwarded-for', 'forwarded'] as const)
      expect(open.isFromOperator(requestFrom('127.0.0.1', 'for=1', name), undefined)).toBe(false)
  })

  test('RATE17 who has a whole network cannot take what is for all: a /48, a /24', () => {
    const settings = {
      registrationsPerSecond: 1,
      registrationsBurst: 1,
      registrationsOfAllPerSecond: 1,
      registrationsOfAllBurst: 10,
      requestsPerAddressMax: 1,
      requestsMax: 10,
    }
    for (const [many, other] of [
      [(at: number) => `2001:db8:0:${at}::1`, '2001:db8:1::1'],
      [(at: number) => `192.0.2.${at}`, '198.51.100.1'],
    ] as const) {
      const clientLimits = new ClientLimits(configWith(settings))
      const addresses = Array.from({ length: 20 }, (_, at) => many(at))
      const registered = addresses.filter((address) => clientLimits.registration(undefined, address, 0) === 0)
      const held = addresses.filter((address) =>
        clientLimits.slots.hold(clientLimits.holder(undefined, address)),
      )
      expect([registered.length, held.length]).toEqual([5, 5])
      expect(clientLimits.registration(undefined, other, 0)).toBe(0)
      expect(clientLimits.slots.hold(clientLimits.holder(undefined, other))).toBe(true)
      for (const address of held) clientLimits.slots.release(clientLimits.holder(undefined, address))
      expect(clientLimits.slots.total).toBe(1)
    }
  })

  test('RATE18 while most files are taken, connections end with their answer; those of trusted proxies go on', () => {
    // 1,000 files.
    const clientLimits = new ClientLimits(configWith({ trustedProxies: ['10.0.0.1'] }), 1_256)
    const stays = () => [
      clientLimits.connectionMayStay('192.0.2.1'),
      clientLimits.connectionMayStay('10.0.0.1'),
    ]
    for (let at = 0; at < 750; at += 1) clientLimits.connectionOpened(`2001:db8:0:${at % 8}::1`, 0)
    expect(stays()).toEqual([true, true])
    expect(clientLimits.connectionOpened('2001:db8:0:9::1', 0), 'of a network that has its share').toBe(false)
    expect(clientLimits.connectionOpened('192.0.2.1', 0)).toBe(true)
    expect(stays()).toEqual([false, true])
  })

  test('RATE5 IPv6 clients count by their /64, IPv4 clients one by one', () => {
    const clientLimits = new ClientLimits(configWith({ requestsPerSecond: 1, requestsBurst: 1 }))
    const take = (address: string) => clientLimits.request(undefined, address, 0)
    expect(take('2001:db8:0:1::1')).toBe(0)
    expect(take('2001:0db8:0000:0001:ffff::2')).toBeGreaterThan(0)
    expect(take('2001:db8:0:2::1')).toBe(0)
    expect(take('192.0.2.1')).toBe(0)
    expect(take('192.0.2.2')).toBe(0)
    expect(take('192.0.2.1')).toBeGreaterThan(0)
  })

  test('RATE5 a subject has a rate of its own, from any address; an operator has none', () => {
    const clientLimits = new ClientLimits(configWith({ requestsPerSecond: 1, requestsBurst: 1 }))
    expect(clientLimits.request(undefined, '192.0.2.1', 0)).toBe(0)
    expect(clientLimits.request(ann, '192.0.2.1', 0)).toBe(0)
    expect(clientLimits.request(ann, '198.51.100.1', 0)).toBeGreaterThan(0)
    for (let at = 0; at < 100; at += 1) expect(clientLimits.request(operator, '192.0.2.1', 0)).toBe(0)
  })

  test('HTTP11 the operator network is where it was configured, and never behind an unknown proxy', () => {
    const clientLimits = new ClientLimits(
      configWith({ operatorNetworks: ['10.1.0.0/16'], trustedProxies: ['10.2.0.1'] }),
    )
    expect(clientLimits.isFromOperator(requestFrom('10.1.2.3'), undefined)).toBe(true)
    expect(clientLimits.isFromOperator(requestFrom('127.0.0.1'), undefined)).toBe(false)
    expect(clientLimits.isFromOperator(requestFrom('127.0.0.1'), operator)).toBe(true)
    expect(clientLimits.isFromOperator(requestFrom('127.0.0.1'), ann)).toBe(false)
    expect(clientLimits.isFromOperator(requestFrom('10.1.2.3', '192.0.2.7'), undefined)).toBe(false)
    expect(clientLimits.isFromOperator(requestFrom('10.2.0.1', '10.1.2.3'), undefined)).toBe(true)
    expect(clientLimits.isFromOperator(requestFrom('10.2.0.1', '192.0.2.7'), undefined)).toBe(false)
  })

  test('HTTP11 a proxy that does not say for whom it speaks is no operator, and neither is a page of another site', () => {
    const isOperator = (
      headers: Partial<Record<KeptHeader, string>>,
      trustedProxies: string[] = [],
    ): boolean =>
      new ClientLimits(configWith({ trustedProxies })).isFromOperator(
        {
          ...requestFrom('127.0.0.1'),
          header: (name) => headers[name] ?? '',
          has: (name) => headers[name] !== undefined,
        },
        undefined,
      )
    expect(isOperator({})).toBe(true)
    expect(isOperator({}, ['127.0.0.1']), 'a bare proxy').toBe(false)
    for (const chain of ['unknown', '', '_hidden', '127.0.0.1'])
      expect(isOperator({ 'x-forwarded-for': chain }, ['127.0.0.1']), chain).toBe(false)
    for (const name of ['forwarded', 'x-real-ip', 'via', 'x-forwarded-proto', 'x-forwarded-host'] as const)
      expect(isOperator({ [name]: '192.0.2.7' }), name).toBe(false)
    expect(isOperator({ origin: 'https://evil.example', host: '127.0.0.1:8080' })).toBe(false)
    const browser = (host: string) => isOperator({ host, 'accept-language': '' })
    expect(['127.0.0.1:8080', '[::1]:80', 'LOCALHOST'].map(browser)).toEqual([true, true, true])
    expect(['evil.example:8080', '127.0.0.1.evil.example', ''].map(browser)).toEqual([false, false, false])
    expect(isOperator({ host: 'house.internal:8080' }), 'a scrape by name').toBe(true)
  })

  test('RATE7 sockets are counted by subject, or by address without one, until they close', () => {
    const clientLimits = new ClientLimits(configWith({ socketsMax: 4, socketsPerAddressMax: 2 }))
    expect(clientLimits.socketOpened(undefined, '192.0.2.1')).toBe('admitted')
    expect(clientLimits.socketOpened(undefined, '192.0.2.1')).toBe('admitted')
    expect(clientLimits.socketOpened(undefined, '192.0.2.1')).toBe('address_full')
    expect(clientLimits.socketOpened(ann, '192.0.2.1')).toBe('admitted')
    expect(clientLimits.socketOpened(undefined, '192.0.2.2'), 'of the same network').toBe('address_full')
    expect(clientLimits.socketOpened(undefined, '198.51.100.2')).toBe('admitted')
    expect(clientLimits.socketOpened(undefined, '192.0.2.3')).toBe('server_full')
    expect(clientLimits.socketOpened(operator, '192.0.2.3')).toBe('admitted')
    clientLimits.socketClosed(undefined, '192.0.2.1')
    clientLimits.socketClosed(operator, '192.0.2.3')
    expect(clientLimits.socketCount).toBe(3)
    expect(clientLimits.socketOpened(undefined, '192.0.2.1')).toBe('admitted')
  })
})

describe("the server's settings", () => {
  const faultsOf = (
    overrides: Record<string, unknown>,
    env: Record<string, string> = {},
  ): readonly string[] => {
    try {
      loadConfig({ server: serverSection }, { env, overrides })
      return []
    } catch (error) {
      return (error as ConfigError).faults
    }
  }

  test('CONFIG8 the defaults are valid together, and each setting has a line of doc', () => {
    expect(faultsOf({})).toEqual([])
    for (const [key, setting] of Object.entries(serverSection.settings)) expect(setting.doc, key).not.toBe('')
  })

  test('CONFIG8 limits that leave no room for each other are refused with the reason', () => {
    const both = { jwksUrl: 'https://a.example', jwksFile: 'x', tokenIssuer: 'https://a.example' }
    expect(faultsOf(both)[0]).toContain('set one')
    for (const half of [{ serverTlsCert: 'cert.pem' }, { serverTlsKey: 'key.pem' }])
      expect(faultsOf(half)[0]).toContain('set both or none')
    expect(faultsOf({ socketsMax: 10 })[0]).toContain('socketsPerAddressMax')
    expect(faultsOf({ subscriptionsMax: 10 })[0]).toContain('subscriptionsPerSocketMax')
    expect(faultsOf({ bidsPerSecond: 3000 })[0]).toContain('burst')
    expect(faultsOf({ queuedBytesMax: 4096 })[0]).toContain('queuedBytesMax')
  })

  test('AUTH16 another key for tokens comes with its moment, and with the first key', () => {
    const [jwtSecret, jwtSecretOther] = [Buffer.alloc(32, 1), Buffer.alloc(32, 2)].map((key) =>
      key.toString('base64url'),
    )
    const jwtSecretOtherUntil = '2027-03-01T00:00:00+01:00'
    expect(faultsOf({ jwtSecret, jwtSecretOther, jwtSecretOtherUntil })).toEqual([])
    for (const settings of [
      { jwtSecret, jwtSecretOther },
      { jwtSecret, jwtSecretOtherUntil },
      { jwtSecretOther, jwtSecretOtherUntil },
      { jwtSecret, jwtSecretOther: jwtSecret, jwtSecretOtherUntil },
    ])
      expect(faultsOf(settings)[0], JSON.stringify(Object.keys(settings))).toContain('belong together')
    for (const wrong of [
      'tomorrow',
      '2027-03-01',
      '2027-03-01T00:00:00',
      '2027-02-30T00:00:00Z',
      '2027-03-01T24:00:00Z',
      '2027-03-01T00:00:00+15:00',
      '1803859200',
    ])
      expect(faultsOf({ jwtSecret, jwtSecretOther, jwtSecretOtherUntil: wrong })[0], wrong).toContain(
        'timestamp',
      )
  })

  test('AUTH14 an outside authority needs an issuer, and roles that this house has', () => {
    for (const keys of [{ jwksUrl: 'https://a.example' }, { jwksFile: 'x' }]) {
      expect(faultsOf(keys)[0]).toContain('tokenIssuer')
      expect(faultsOf({ ...keys, tokenIssuer: 'https://a.example' })).toEqual([])
    }
    for (const pair of ['buyer', 'buyer=', '=bidder', 'buyer=king'])
      expect(faultsOf({ tokenRoles: [pair] })[0], pair).toContain('pairs')
    expect(faultsOf({}, { MARTILLO_TOKEN_ROLES: 'buyer=bidder,*=bidder,a=b=operator' })).toEqual([])
  })

  test('CONFIG8 a value that is no network, address, secret, id or currency is refused', () => {
    for (const [key, value] of [
      ['trustedProxies', 'example.com'],
      ['trustedProxies', '10.0.0.0/33'],
      ['operatorNetworks', '10.0.0.0/8/8'],
      ['operatorNetworks', '::1/x'],
      ['jwksUrl', 'ftp://x'],
      ['jwksUrl', 'https://'],
      ['jwtSecret', 'short'],
      ['serverId', 'a b'],
      ['defaultCurrency', 'usd'],
      ['corsOrigins', 'https://shop.example/'],
      ['corsOrigins', 'shop.example'],
      ['corsOrigins', 'https://Shop.example:443'],
    ] as const)
      expect(faultsOf({ [key]: value }), `${key}=${value}`).toHaveLength(1)
    expect(faultsOf({}, { MARTILLO_JWT_SECRET: 'short' })[0]).not.toContain('"short"')
  })

  test('ORDER7: each order of a batch counts, also where there are more than may come at once', () => {
    const clientLimits = new ClientLimits(configWith({ bidsPerSecond: 10, bidsBurst: 60 }))
    expect(clientLimits.bid(ann, 0, 40)).toBe(0)
    expect(clientLimits.bid(ann, 0, 40)).toBe(2_000)
    expect(clientLimits.bid(ann, 0, 20)).toBe(0)
    expect(clientLimits.bid(ann, 6_000, 100)).toBe(0)
    expect(clientLimits.bid(ann, 6_000)).toBe(4_100)
  })
})
