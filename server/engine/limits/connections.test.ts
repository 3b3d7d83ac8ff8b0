import { expect, test } from 'vitest'
import { readOpenFilesMax } from '../../../lib/runtime/process-limits.ts'
import { Connections } from './connections.ts'

const keysMax = 100
const from = (key: string, network = key) => ({ key, network })

test('RATE18 who opens more than it should waits only while many are open, and nobody else does', () => {
  // 1,000 files, of which 200 are taken by WebSockets: an address has 125, and 600 may be open.
  const connections = new Connections(1_256, keysMax)
  for (let at = 0; at < 5_000; at += 1) {
    expect(connections.opened(from('busy'), 0, 200), 'comes and goes').toBe(true)
    connections.closed()
  }
  let held = 0
  for (let at = 0; at < 1_000; at += 1)
    if (connections.opened(from('eve'), 0, 200)) held += 1
    else connections.closed()
  expect([held, connections.open]).toEqual([600, 600])
  for (let at = 0; at < 100; at += 1) expect(connections.opened(from('ann'), 0, 200)).toBe(true)
  expect(connections.opened(from('eve'), 1_000, 200), 'slowly').toBe(true)
  for (let at = 0; at < 701; at += 1) connections.closed()
  expect(connections.open).toBe(0)
})

test('RATE18 a network whose every address opens its share waits as one address does, and nobody else', () => {
  const connections = new Connections(1_256, keysMax)
  const opens = (network: string) => (_: unknown, at: number) =>
    connections.opened(from(`${network}:${at % 16}`, network), 0, 0) || connections.closed()
  const held = Array.from({ length: 1_000 }, opens('eve')).filter((mayStay) => mayStay === true)
  expect(held).toHaveLength(750)
  expect(connections.isCrowded(0)).toBe(false)
  expect(Array.from({ length: 200 }, opens('ann')).every((mayStay) => mayStay === true)).toBe(true)
  expect(connections.isCrowded(0)).toBe(true)
})

test('RATE18 where the system does not say how many files there may be, nobody waits', () => {
  const connections = new Connections(Number.POSITIVE_INFINITY, keysMax)
  for (let at = 0; at < 100_000; at += 1) if (!connections.opened(from('eve'), 0, 0)) expect.fail()
  expect(readOpenFilesMax()).toBeGreaterThan(0)
})
