import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import type { GroupId, SubjectId } from '../../../protocol/ids.ts'
import { defaultIncrements } from '../../../protocol/money.ts'
import {
  type Cluster,
  ClusterError,
  featureNameOf,
  knownFeatures,
  reads,
} from '../../../state-cluster/index.ts'
import { MemoryCluster } from '../../testing/memory-cluster.ts'
import { TestHouse } from '../../testing/test-server.ts'
import type { HttpAnswer } from '../transport/socket.ts'
import { configureHouse, shiftClock, showHouse } from './house-settings.ts'

// The test brings a feature of its own.
vi.mock('../../../state-cluster/machine/core/feature-numbers.ts', () => ({
  featureNumbers: { test_feature: 4 },
}))

const names = knownFeatures.map(featureNameOf)
const usual = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }
/** The settings in a response when the operator has never changed them. */
const unset = { archiveAfterMs: 30 * 86_400_000, historyForMs: 'forever' }

describe('POST /house', () => {
  let house: TestHouse
  beforeEach(async () => {
    house = await TestHouse.open()
    house.cluster.state.group.features = []
  })
  afterEach(() => house.close())

  const ask = (body?: unknown, token: string = house.operatorToken) =>
    house.ask('/house', { token, ...(body === undefined ? {} : { body: body as object }) })

  test('HOUSE4 shows settings and features, changes the named ones and keeps the rest', async () => {
    const off = { settings: { ...usual, ...unset }, features: [], featuresOff: names }
    expect(await ask()).toMatchObject({ status: 200, body: off })
    const changed = await ask({ outageExtensionMinMs: 8_000 })
    expect(changed.status).toBe(200)
    expect(changed.body).toEqual({
      ...off,
      settings: { ...usual, ...unset, outageExtensionMinMs: 8_000 },
    })
    for (const features of [true, 'all']) {
      const upgraded = await ask({ features, outageThresholdMs: 900 })
      expect(upgraded.body).toEqual({
        settings: { outageExtensionMinMs: 8_000, outageThresholdMs: 900, ...unset },
        features: names,
        featuresOff: [],
      })
    }
    expect((await ask()).body).toMatchObject({ features: names, featuresOff: [] })
    expect(house.cluster.state.group).toMatchObject({ features: knownFeatures })
  })

  test('HOUSE4, ARCHIVE1 the time after which auctions are archived is shown and set', async () => {
    const changed = await ask({ archiveAfterMs: 86_400_000 })
    expect(changed.body['settings']).toEqual({ ...usual, ...unset, archiveAfterMs: 86_400_000 })
    expect(house.cluster.state.house.archiveAfterMs).toBe(86_400_000)
    const refused = await ask({ archiveAfterMs: 0 })
    expect(refused).toMatchObject({ status: 422, body: { code: 'terms_invalid' } })
    expect(refused.body['detail']).toMatch(/^archiveAfterMs must be whole milliseconds from 1 to/)
  })

  test('HOUSE4, ARCHIVE5 so is the time for which the history is kept, and "forever" takes it away', async () => {
    const historyForMs = 400 * 86_400_000
    expect((await ask({ historyForMs })).body['settings']).toEqual({ ...usual, ...unset, historyForMs })
    expect((await ask({ outageThresholdMs: 2_000 })).body['settings']).toMatchObject({ historyForMs })
    expect(house.cluster.state.house.settings.historyForMs).toBe(historyForMs)
    expect((await ask({ archiveAfterMs: 2 * historyForMs })).body['detail']).toMatch(
      /^historyForMs must be at least archiveAfterMs, which is/,
    )
    expect((await ask({ historyForMs: 'forever' })).body['settings']).toEqual({ ...usual, ...unset })
    expect(house.cluster.state.house.settings).not.toHaveProperty('historyForMs')
    for (const wrong of ['never', 5])
      expect((await ask({ historyForMs: wrong })).body['detail']).toMatch(/^historyForMs must be /)
  })

  test('HOUSE8 increments by currency are set and taken away one by one, and new auctions without a table have them', async () => {
    const yen = [
      { from: 0, step: 100 },
      { from: 100_000, step: 5_000 },
    ]
    const euro = [{ from: 0, step: 300 }]
    const changed = await ask({ increments: { JPY: yen } })
    expect(changed.body).toMatchObject({ settings: { ...usual, increments: { JPY: yen } } })
    await ask({ increments: { EUR: euro }, outageThresholdMs: 900 })
    const both = { ...usual, outageThresholdMs: 900, increments: { EUR: euro, JPY: yen } }
    expect((await ask()).body).toMatchObject({ settings: both })

    const seller = await house.tokenFor('sam', 'seller')
    const auction = async (terms: object) => {
      const body = { title: 'x', openingBid: 1_000_000, durationMs: 60_000, ...terms }
      const { status, body: view } = await house.ask('/auctions', { token: seller, body })
      expect(status).toBe(201)
      return view['increments']
    }
    expect(await auction({ currency: 'JPY' })).toEqual(yen)
    expect(await auction({ currency: 'JPY', increments: euro })).toEqual(euro)
    expect(await auction({ currency: 'KRW' })).toEqual(defaultIncrements('KRW'))

    const away = await ask({ increments: { EUR: null, JPY: null } })
    expect(away.body['settings']).toEqual({ ...usual, ...unset, outageThresholdMs: 900 })
    expect(await auction({ currency: 'JPY' })).toEqual(defaultIncrements('JPY'))
  })

  test('HOUSE8 faulty tables are refused with the currency and what is wrong', async () => {
    for (const [increments, words] of [
      [
        { JPY: [{ from: 5, step: 1 }] },
        /^increments\.JPY must be an increment table: the first band starts at 0/,
      ],
      [{ yen: [{ from: 0, step: 1 }] }, /^increments\.yen must be .*three capital letters/],
      [[], /^increments must be \{currency: table or null\}/],
    ] as const) {
      const refused = await ask({ increments })
      expect(refused).toMatchObject({ status: 400, body: { code: 'field_invalid' } })
      expect(refused.body['detail']).toMatch(words)
    }
    const letters = [...'ABCDEFGHIJKLMNOPQRSTUVWXYZ']
    const many = Object.fromEntries(
      letters.slice(0, 3).flatMap((one) => letters.map((two) => [`X${one}${two}`, [{ from: 0, step: 1 }]])),
    )
    const refused = await ask({ increments: many })
    expect(refused).toMatchObject({ status: 422, body: { code: 'terms_invalid' } })
    expect(refused.body['detail']).toBe(
      'increments must be tables by currency: at most 64 currencies have tables',
    )
    expect(house.cluster.state.house.settings).toEqual(usual)
  })

  test('HOUSE4 is for operators only', async () => {
    for (const role of ['seller', 'bidder']) {
      const token = await house.tokenFor('sam', role)
      expect(await ask(undefined, token)).toMatchObject({ status: 403, body: { code: 'role_missing' } })
      expect(await ask({ outageThresholdMs: 9 }, token)).toMatchObject({ status: 403 })
    }
    expect((await house.ask('/house')).status).toBe(401)
    expect(house.cluster.state.house.settings).toEqual(usual)
  })

  test('HOUSE1, HOUSE4, WIRE22 a value out of range is 422 and named; no number, or no setting at all, is 400', async () => {
    for (const ms of [0, -1, 1.5, 86_400_001])
      for (const key of ['outageExtensionMinMs', 'outageThresholdMs'])
        expect(await ask({ [key]: ms, features: true })).toMatchObject({
          status: 422,
          body: {
            code: 'terms_invalid',
            detail: `${key} must be whole milliseconds from 1 to 86400000`,
          },
        })
    for (const body of [{}, { outageThresholdMs: '5s' }, { features: false }, { features: ['x'] }])
      expect(await ask(body)).toMatchObject({ status: 400, body: { code: 'field_invalid' } })
    expect(house.cluster.state).toMatchObject({ house: { settings: usual }, group: { features: [] } })
  })

  test('TIME8 POST /house/clock shifts the time of the house, by an operator', async () => {
    const shift = (to: unknown, token = house.operatorToken) =>
      house.ask('/house/clock', { token, body: { to } })
    expect(await shift(1_600_000_000_000)).toMatchObject({ status: 200, body: { settings: usual } })
    expect(house.cluster.state.group).toMatchObject({ lastAtMs: 1_600_000_000_000, shifts: 1 })
    for (const to of [0, -1, 1.5, 4_000_000_000_000_001, '2026-12-01', null])
      expect(await shift(to)).toMatchObject({ status: 400, body: { code: 'field_invalid' } })
    const seller = await house.tokenFor('sam', 'seller')
    expect(await shift(1_600_000_000_000, seller)).toMatchObject({ status: 403 })
    expect(house.cluster.state.group.shifts).toBe(1)
  })

  test('HOUSE6 features are not switched on while a process does not know them, and it is named', async () => {
    const server = { name: 'server:server-1', features: knownFeatures }
    house.cluster.processesNow = [
      { name: 'state:1', features: knownFeatures },
      { name: 'state:2' },
      server,
      { name: 'monitor:old', features: [] },
    ]
    const refused = await ask({ features: 'all', outageThresholdMs: 900 })
    expect(refused).toMatchObject({ status: 422, body: { code: 'terms_invalid' } })
    expect(refused.body['detail']).toBe(
      'all processes must run this version first, and these do not: state:2 (not reached), monitor:old',
    )
    expect(house.cluster.state).toMatchObject({ house: { settings: usual }, group: { features: [] } })
    expect((await ask({ outageThresholdMs: 900 })).status).toBe(200)
    house.cluster.processesNow = [{ name: 'state:1', features: [...knownFeatures, 65_000] }, server]
    expect((await ask({ features: 'all' })).status).toBe(200)
  })

  test('HOUSE4 while no leader is reachable it is 503', async () => {
    house.cluster.failure = 'unavailable'
    expect(await ask({ outageThresholdMs: 900 })).toMatchObject({
      status: 503,
      body: { code: 'unavailable' },
    })
    house.cluster.failure = undefined
    house.cluster.readFailure = new ClusterError('unavailable', 'made on purpose')
    expect(await ask()).toMatchObject({ status: 503, body: { code: 'unavailable' } })
  })
})

describe('a house of several groups', () => {
  const parts = [0, 1, 2].map(() => new MemoryCluster(new ManualClock()))
  for (const { state } of parts) state.group.features = []
  const part = (groupId: number): MemoryCluster => parts[groupId] as MemoryCluster
  const cluster: Pick<Cluster, 'groups' | 'read' | 'processes' | 'propose'> = {
    groups: [0, 1, 2] as never,
    read: (read, args) => part((args as { readonly groupId: number }).groupId).read(read, args),
    processes: () => part(0).processes(),
    propose: (groupId, command) => part(groupId).propose(groupId, command),
  }
  const by = { subject: 'olga' as SubjectId }
  const read = ({ status, body }: HttpAnswer) => ({ status, body: JSON.parse(String(body)) })

  /** Reads the audit events of all groups, one group after another. */
  const acts = async () => {
    const query = { groupId: 0 as GroupId, kind: 'house', key: '', after: 0, limit: 1_000 } as const
    const pages = await Promise.all(parts.map((one) => one.read(reads.stream, query)))
    return pages.flatMap((page) => (page?.events ?? []).map(({ event }) => event))
  }

  test('STREAM3 a change of settings or time is one act in the whole house, with its actor', async () => {
    const before = (await acts()).length
    const sender = { ...by, reason: 'calm' }
    expect((await configureHouse(cluster, { outageThresholdMs: 1_900 }, { by: sender })).status).toBe(200)
    expect((await configureHouse(cluster, usual, { by })).status).toBe(200)
    part(0).failure = 'unavailable'
    expect((await shiftClock(cluster, 1_600_000_000_000, by)).status).toBe(503)
    expect(
      parts.map(({ state }) => state.group.shifts),
      'nobody shifts without an act',
    ).toEqual([0, 0, 0])
    part(0).failure = undefined
    expect((await shiftClock(cluster, 1_600_000_000_000, by)).status).toBe(200)
    expect(parts.map(({ state }) => state.group.shifts)).toEqual([1, 1, 1])
    const made = await acts()
    const operator = { type: 'act_done', actor: 'olga', role: 'operator' }
    expect(made.slice(before)).toMatchObject([
      { act: 'configure_house', reason: 'calm', ...operator },
      { act: 'configure_house', ...operator },
      { act: 'shift_clock', ...operator },
    ])
  })

  test('HOUSE5 a change that some groups missed is reported, shown, and completed by the same request', async () => {
    const wanted = { outageExtensionMinMs: 9_000, features: 'all' } as const
    part(1).failure = 'unknown'
    const torn = read(await configureHouse(cluster, wanted, { by }))
    expect(torn).toMatchObject({ status: 503, body: { code: 'outcome_unknown' } })
    expect(torn.body.detail).toBe(
      'changed in 2 of 3 groups, not known to be changed: 1; send the request again',
    )
    const shown = read(await showHouse(cluster)).body
    expect(shown).toMatchObject({ features: [], featuresOff: names })
    expect(shown.groups).toEqual([
      { group: 0, settings: { ...usual, ...unset, outageExtensionMinMs: 9_000 }, features: names },
      { group: 1, settings: { ...usual, ...unset }, features: [] },
      { group: 2, settings: { ...usual, ...unset, outageExtensionMinMs: 9_000 }, features: names },
    ])
    // Once other groups have changed, even `unavailable` leaves the whole undecided.
    part(1).failure = 'unavailable'
    expect(read(await configureHouse(cluster, wanted, { by })).body.code).toBe('outcome_unknown')
    part(1).failure = undefined
    expect(read(await configureHouse(cluster, wanted, { by }))).toEqual({
      status: 200,
      body: {
        settings: { ...usual, ...unset, outageExtensionMinMs: 9_000 },
        features: names,
        featuresOff: [],
      },
    })
  })

  test('HOUSE5 where no group made the change, nothing was decided', async () => {
    for (const one of parts) one.failure = 'overloaded'
    expect(read(await configureHouse(cluster, { outageThresholdMs: 700 }, { by })).body.code).toBe(
      'overloaded',
    )
    part(2).failure = 'unknown'
    // The others are not asked where the first one refuses.
    expect(read(await configureHouse(cluster, { outageThresholdMs: 700 }, { by })).body.code).toBe(
      'overloaded',
    )
    part(0).failure = 'unknown'
    expect(read(await configureHouse(cluster, { outageThresholdMs: 700 }, { by })).body.code).toBe(
      'outcome_unknown',
    )
    for (const one of parts) one.failure = undefined
  })

  test('HOUSE9 changes at the same time are all made, in one order for all groups; of two from one version one is', async () => {
    const changes = await Promise.all([
      configureHouse(cluster, { outageThresholdMs: 701 }, { by }),
      configureHouse(cluster, { outageExtensionMinMs: 7_001 }, { by }),
      configureHouse(cluster, { increments: { JPY: [{ from: 0, step: 100 }] } }, { by }),
      configureHouse(cluster, { increments: { HUF: [{ from: 0, step: 500 }] } }, { by }),
    ])
    expect(changes.map(({ status }) => status)).toEqual([200, 200, 200, 200])
    const shown = await showHouse(cluster)
    expect(read(shown).body).not.toHaveProperty('groups')
    expect(read(shown).body.settings).toEqual({
      outageThresholdMs: 701,
      outageExtensionMinMs: 7_001,
      ...unset,
      increments: { JPY: [{ from: 0, step: 100 }], HUF: [{ from: 0, step: 500 }] },
    })
    const version = String(shown.headers['ETag'])
    const two = await Promise.all(
      [801, 802].map((outageThresholdMs) =>
        configureHouse(cluster, { outageThresholdMs }, { by, ifMatch: version }),
      ),
    )
    expect(two.map(({ status }) => status).sort()).toEqual([200, 412])
    const refused = two.find(({ status }) => status === 412) as HttpAnswer
    expect(read(refused).body).toMatchObject({
      code: 'state_changed',
      detail: expect.stringContaining('version'),
    })
    const now = await showHouse(cluster)
    expect(refused.headers['ETag']).toBe(now.headers['ETag'])
    expect(read(now).body).not.toHaveProperty('groups')
    expect((await configureHouse(cluster, { outageThresholdMs: 900 }, { by, ifMatch: version })).status).toBe(
      412,
    )
    for (const current of [String(now.headers['ETag']), '*'])
      expect(
        (await configureHouse(cluster, { outageThresholdMs: 803 }, { by, ifMatch: current })).status,
      ).toBe(200)
  })
})
