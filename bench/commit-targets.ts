/**
 * The targets of the `commit` benchmark, as ratios to the systems measured in the same run. A target is
 * checked only if both of its figures were measured.
 */
import type { Figure } from './rounds.ts'

const hot = 'one auction'
const many = '1000 auctions'

interface Target {
  readonly inFlight: number
  /** The workloads that the target applies to. Default: both. */
  readonly names?: readonly string[]
  readonly figure: 'perSecond' | 'p50Ms' | 'p99Ms'
  /** The minimum ratio to the rate of `peer`, or the maximum ratio to its latency. */
  readonly times: number
  readonly peer: string
}

const targets: readonly Target[] = [
  { inFlight: 1, figure: 'p50Ms', times: 1.25, peer: 'etcd' },
  { inFlight: 64, figure: 'perSecond', times: 1.3, peer: 'etcd' },
  { inFlight: 64, figure: 'p99Ms', times: 1, peer: 'etcd' },
  { inFlight: 256, figure: 'perSecond', times: 1.3, peer: 'etcd' },
  { inFlight: 256, figure: 'p99Ms', times: 1, peer: 'etcd' },
  { inFlight: 256, names: [many], figure: 'perSecond', times: 0.85, peer: hot },
]

const words = { perSecond: 'the rate', p50Ms: 'the p50', p99Ms: 'the p99' } as const

/** A line for each target that is missed. */
export function missedTargets(samples: readonly Figure[]): readonly string[] {
  const find = (name: string, inFlight: number): Figure | undefined =>
    samples.find((one) => one.name === name && one.inFlight === inFlight)
  const missed: string[] = []
  for (const { figure, inFlight, names = [hot, many], peer, times } of targets)
    for (const name of names) {
      const own = find(name, inFlight)
      const other = find(peer, inFlight)
      if (own === undefined || other === undefined) continue
      const ratio = own[figure] / other[figure]
      const isRate = figure === 'perSecond'
      if (isRate ? ratio >= times : ratio <= times) continue
      const asked = `${isRate ? 'at least' : 'at most'} ${times}`
      missed.push(
        `${name}, ${inFlight} in flight: ${ratio.toFixed(2)} times ${words[figure]} of ${peer}, ${asked}`,
      )
    }
  return missed
}
