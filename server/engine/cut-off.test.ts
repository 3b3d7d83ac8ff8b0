import { expect, onTestFinished, test } from 'vitest'
import { ManualClock, systemClock } from '../../lib/runtime/clock.ts'
import { MemoryCluster } from '../testing/memory-cluster.ts'
import { TestHouse } from '../testing/test-server.ts'
import { CutOffWatch } from './cut-off.ts'

test('READ5 one failed barrier, as in a slow election or after a stall, cuts no server off', async () => {
  const clock = new ManualClock()
  const passes = [true, false, true, false, false, false, true]
  const changes: [isCutOff: boolean, passesLeft: number][] = []
  const watch = new CutOffWatch({
    cluster: { confirmReads: async () => passes.shift() === true },
    clock,
    changed: (isCutOff) => changes.push([isCutOff, passes.length]),
  })
  watch.start()
  while (passes.length > 0) {
    clock.advance(100)
    await new Promise(setImmediate)
  }
  watch.stop()
  expect(changes).toEqual([
    [true, 2],
    [false, 0],
  ])
  expect(clock.timerCount).toBe(0)
})

test('READ5 a server that is cut off tells its clients, new ones and the monitor, and tells them when it is back', async () => {
  let isConfirmed = true
  const cluster = Object.assign(new MemoryCluster(systemClock), { confirmReads: async () => isConfirmed })
  const serverUrls = ['server-1=https://a.example', 'server-2=https://b.example']
  const house = await TestHouse.openOn(cluster, { settings: { serverUrls } })
  onTestFinished(() => house.close())
  const client = await house.client()
  const otherUrls = ['https://b.example']

  isConfirmed = false
  expect(await client.next('server_status')).toEqual({ type: 'server_status', cutOff: true, otherUrls })
  expect(await client.next('drain')).toMatchObject({ graceMs: 1_000 })
  expect(await house.socket().next('hello')).toMatchObject({ cutOff: true, otherUrls })
  expect([house.server.load().isCutOff, house.server.isReady()]).toEqual([true, false])

  isConfirmed = true
  expect(await client.next('server_status')).toEqual({ type: 'server_status', otherUrls })
  expect([house.server.load().isCutOff, house.server.isReady()]).toEqual([undefined, true])
})
