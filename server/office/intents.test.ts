import { describe, expect, it } from 'vitest'
import { systemClock } from '../../lib/runtime/clock.ts'
import { createMetrics } from '../../lib/runtime/metrics.ts'
import type { SaleId, SubjectId } from '../../protocol/ids.ts'
import { ClusterError } from '../../state-cluster/index.ts'
import { MemoryCluster } from '../testing/memory-cluster.ts'
import { Intents } from './intents.ts'

/** A server whose one kind of intent counts to three. */
function openCounter(cluster: MemoryCluster, failsAt?: number) {
  const steps: number[] = []
  const intents = new Intents({
    cluster,
    clock: systemClock,
    registry: createMetrics({ withProcess: false }),
    readAuctionTime: Date.now,
    fault: (error) => expect.fail(String(error)),
  })
  const job = intents.define<number>('count', {
    abandon: () => ({ state: -1, isDone: true }),
    concerns: () => ({ saleId: 'gala' as SaleId }),
    async step(state) {
      if (state === failsAt) throw new ClusterError('unavailable', 'the group is down')
      steps.push(state)
      return { state: state + 1, isDone: state === 2 }
    },
  })
  return { intents, job, steps }
}

describe('intents', () => {
  it('INTENT1: a retry gets the original outcome, and two servers agree on one', async () => {
    const cluster = new MemoryCluster(systemClock)
    const one = openCounter(cluster)
    const other = openCounter(cluster)
    expect(await Promise.all([one.job.run('a', 0), other.job.run('a', 100)])).toEqual([3, 3])
    expect(await one.job.run('a', 0)).toBe(3)
    expect(one.steps).toEqual([0, 1, 2])
    expect(await one.job.list()).toEqual([])
  })

  it('INTENT2: another server continues after the last recorded step', async () => {
    const cluster = new MemoryCluster(systemClock)
    await expect(openCounter(cluster, 1).job.run('a', 0)).rejects.toThrow('the group is down')
    const { intents, job, steps } = openCounter(cluster)
    expect(await job.list()).toEqual([{ id: 'a', state: 1 }])
    intents.start()
    await expect.poll(() => job.read('a'), { timeout: 20_000 }).toEqual({ state: 3, isDone: true })
    intents.stop()
    expect(steps).toEqual([1, 2])
  })

  it('INTENT3: work that cannot finish is listed once it is old enough, until it is abandoned', async () => {
    const { intents, job } = openCounter(new MemoryCluster(systemClock), 1)
    await expect(job.run('a', 0)).rejects.toThrow('the group is down')
    expect(await intents.listUnfinished(3_600_000)).toEqual([])
    expect(await intents.listUnfinished(-60_000)).toMatchObject([
      { id: 'a', kind: 'count', subject: { saleId: 'gala' } },
    ])
    expect(await intents.abandon('a', 'operator' as SubjectId)).toBe(true)
    expect([await job.read('a'), await intents.listUnfinished(-60_000)]).toEqual([
      { state: -1, isDone: true },
      [],
    ])
  })
})
