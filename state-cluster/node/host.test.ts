import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import { newConfState } from '../raft/index.ts'
import type { Replica } from '../replica/replica.ts'
import { StoreError } from '../storage/store.ts'
import { type HostKind, type HostTransport, openHost, type ReplicaHost } from './host.ts'

let dataDir: string
let host: ReplicaHost | undefined

beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), 'martillo-host-'))
})

afterEach(async () => {
  await host?.close()
  rmSync(dataDir, { recursive: true })
})

const kind: HostKind = {
  birth: () => ({
    meta: { clusterId: 'c', nodeId: 1, groupCount: 2, incarnation: 'i', isFounding: false },
    position: { index: 1, term: 1, confState: newConfState([1]) },
    members: new Map(),
  }),
  check: () => undefined,
  transport: () => ({}) as HostTransport,
}

it('STORE4: a group that fails while others are still opened is reported once they are', async () => {
  const reported: Error[] = []
  host = await openHost({ dataDir, onFatal: (error) => reported.push(error) }, kind)
  host.start(false)
  const replica = host.replicas[0] as Replica
  await replica.whenReady()
  const damage = new StoreError('corrupt', 'a row differs')
  const read = (): never => {
    throw damage
  }
  expect(() => replica.read(read)).toThrow('a row differs')
  expect(reported).toEqual([])
  host.tellFatal()
  host.tellFatal()
  expect(reported).toEqual([damage])
})

it('RARE1: a host that was closed watches nothing any more: the next one in its process would count stalls twice', async () => {
  const clock = new ManualClock()
  const onFatal = (error: Error): never => {
    throw error
  }
  host = await openHost({ dataDir, clock, onFatal, onRare: () => undefined }, kind)
  host.start(true)
  expect(clock.timerCount).toBeGreaterThan(0)
  await host.close()
  expect(clock.timerCount).toBe(0)
})
