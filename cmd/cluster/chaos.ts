/**
 * The faults of `martillo cluster --chaos`: kills, freezes and cut links, one at a time.
 *
 * Each strikes in the last seconds of a lot on which every bidder is about to bid, and only after the cluster has recovered
 * from the previous one.
 */
import { sleep, systemClock } from '../../lib/runtime/clock.ts'
import type { Failover } from '../../protocol/operating/cluster-view.ts'
import type { Cut, Links } from './links.ts'
import type { ManagedProcess } from './managed-process.ts'
import type { Supervisor } from './supervisor.ts'
import type { Trial } from './trial.ts'

/** How long a freeze or a cut lasts. It is longer than any timeout that would let the cluster simply wait. */
const disturbanceMs = 6_000

type Fault = { readonly victim: Failover['kind'] } & (
  | { readonly kind: 'kill' | 'freeze' }
  | { readonly kind: 'cut'; readonly text: string; readonly cut: (victim: string) => Cut }
)

const isNode = (name: string): boolean => name.startsWith('node-')
const isServer = (name: string): boolean => name.startsWith('server-')

export const roleFaults: readonly Fault[] = [
  { victim: 'leader', kind: 'kill' },
  { victim: 'server', kind: 'freeze' },
  {
    victim: 'server',
    kind: 'cut',
    text: 'was cut off from the state nodes',
    cut: (victim) => (from, to) => from === victim || to === victim,
  },
  { victim: 'server', kind: 'kill' },
  {
    victim: 'leader',
    kind: 'cut',
    text: 'could not send to the other nodes',
    cut: (victim) => (from, to) => from === victim && isNode(to),
  },
  { victim: 'monitor', kind: 'kill' },
  { victim: 'leader', kind: 'freeze' },
  {
    victim: 'leader',
    kind: 'cut',
    text: 'received nothing from the servers',
    cut: (victim) => (from, to) => isServer(from) && to === victim,
  },
  {
    victim: 'leader',
    kind: 'cut',
    text: 'lost its link to server-1',
    cut: (victim) => (from, to) => [from, to].includes(victim) && [from, to].includes('server-1'),
  },
  { victim: 'monitor', kind: 'freeze' },
]

/** Each strikes a whole member. The relays cannot tell who is calling, because the members' traffic is encrypted. */
export const memberFaults: readonly Fault[] = [
  { victim: 'leader', kind: 'kill' },
  { victim: 'server', kind: 'freeze' },
  { victim: 'monitor', kind: 'kill' },
  { victim: 'leader', kind: 'freeze' },
  { victim: 'server', kind: 'kill' },
  { victim: 'monitor', kind: 'freeze' },
]

interface ChaosParts {
  readonly faults: readonly Fault[]
  readonly supervisor: Supervisor
  readonly trial: Trial
  readonly links: Links
  /** Finds the server with the most bidders, so that its failure affects some. */
  readonly findBusiestServer: () => ManagedProcess | undefined
}

export async function runChaos(parts: ChaosParts, running: AbortSignal): Promise<void> {
  const { faults, supervisor, trial } = parts
  for (let round = 0; !running.aborted; round++) {
    await trial.untilBidsFlow(running)
    await supervisor.untilWhole(running)
    await trial.untilLastSeconds(running)
    if (running.aborted) return

    await inject(faults[round % faults.length] as Fault, parts, running)
    await supervisor.untilWhole(running)
  }
}

async function inject(
  fault: Fault,
  { findBusiestServer, links, supervisor, trial }: ChaosParts,
  running: AbortSignal,
): Promise<void> {
  const victim = fault.victim === 'server' ? findBusiestServer() : supervisor.find(fault.victim)
  if (victim === undefined) return
  // The supervisor reports a death, whatever has caused it.
  if (fault.kind === 'kill') return await victim.kill()

  const role = fault.victim === 'server' ? undefined : fault.victim === 'leader' ? 'leader' : 'active'
  const text = fault.kind === 'cut' ? fault.text : 'was frozen'
  await trial.disturb({ name: victim.name, role, kind: fault.kind, text }, async () => {
    if (fault.kind === 'cut') links.cut(fault.cut(victim.name))
    else victim.pause()
    await sleep(systemClock, disturbanceMs, running)
    if (fault.kind === 'cut') links.heal()
    else victim.resume()
  })
}
