import { describe, expect, test } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { ClusterError } from '../cluster.ts'
import type { MemberRow } from '../link/member-wire.ts'
import type { ChangeOutcome, MemberChange } from '../replica/membership.ts'
import { MembershipClient } from './membership-client.ts'

const zero = 0 as GroupId
const address = { host: '127.0.0.1', port: 7005 }
const unavailable = (): never => {
  throw new ClusterError('unavailable', 'no state node answered in time')
}

/** One group, whose leader answers as a test says. */
class Leader {
  readonly clusterId = 'test'
  readonly groups = [zero]
  readonly clock = new ManualClock()
  readonly said: string[] = []
  readonly asked: MemberChange[] = []
  voters: number[]
  /** Answers to the next changes, in order; afterwards each change is made. */
  readonly outcomes: (() => ChangeOutcome)[] = []
  /** Answers to the next looks, in order; afterwards the voters. */
  readonly looks: (() => readonly number[])[] = []

  constructor(voters: number[]) {
    this.voters = voters
  }

  get client(): MembershipClient {
    const timing = { clock: this.clock, randomBytes: () => new Uint8Array(8) }
    return new MembershipClient({ cluster: this, timing, say: (text) => this.said.push(text) })
  }

  async members(): Promise<readonly MemberRow[]> {
    const voters = (this.looks.shift() ?? (() => this.voters))()
    return voters.map((nodeId) => ({ nodeId, role: 'voter', isActive: true, matchIndex: 1, address }))
  }

  async changeMembers(_: GroupId, change: MemberChange): Promise<ChangeOutcome> {
    this.asked.push(change)
    const outcome = this.outcomes.shift()
    if (outcome !== undefined) return outcome()
    const replaced = change.type === 'add' ? change.replaces : change.nodeId
    const rest = this.voters.filter((nodeId) => nodeId !== replaced)
    this.voters = change.type === 'add' ? [...rest, change.nodeId] : rest
    return { ok: true }
  }

  /** Lets time pass until the work has ended. Gives its result, and how long it took. */
  async run<Result>(
    work: Promise<Result>,
  ): Promise<{ readonly result: Result | Error; readonly ms: number }> {
    let result: Result | Error | undefined
    let isDone = false
    const ended = (how: Result | Error): void => {
      result = how
      isDone = true
    }
    work.then(ended, ended)
    while (!isDone) {
      for (let turn = 0; turn < 20; turn++) await Promise.resolve()
      if (!isDone) this.clock.advance(50)
    }
    return { result: result as Result | Error, ms: this.clock.monotonicMs() }
  }
}

const refusal = (code: string, reason: string) => (): ChangeOutcome =>
  ({ ok: false, code, reason }) as ChangeOutcome

describe('changes of members from the command line', () => {
  test('MEMBER4: a leader that does not answer, and a lost answer, end no change', async () => {
    const leader = new Leader([1, 2, 3])
    leader.looks.push(unavailable, () => [1, 2, 3], unavailable)
    leader.outcomes.push(unavailable)
    const { result } = await leader.run(leader.client.join({ nodeId: 5, address, replaces: 1 }))
    expect(result).toBeUndefined()
    expect(leader.voters).toEqual([2, 3, 5])
    expect(leader.asked).toHaveLength(2)
    leader.looks.push(unavailable, unavailable)
    const { result: groups } = await leader.run(leader.client.members())
    expect(groups).toMatchObject([{ groupId: 0, members: [{ nodeId: 2 }, { nodeId: 3 }, { nodeId: 5 }] }])
  })

  test('MEMBER4: a voter that left between the look and the request has left', async () => {
    const leader = new Leader([2, 3, 5])
    leader.looks.push(() => [1, 2, 3, 5])
    leader.outcomes.push(refusal('not_member', 'node 1 is not a member'))
    expect(await leader.run(leader.client.leave(1))).toMatchObject({ result: undefined })
    expect(leader.said).toEqual(['node 1 has left group 0'])
  })

  test('MEMBER4: voters that are silent for a moment end nothing; those that stay silent are named', async () => {
    const leader = new Leader([1, 2, 3])
    const silent = refusal('unreachable', 'bring back node 2 first')
    leader.outcomes.push(silent, silent, silent)
    expect(await leader.run(leader.client.leave(3))).toMatchObject({ result: undefined })
    expect(leader.voters).toEqual([1, 2])

    const other = new Leader([1, 2, 3])
    other.outcomes.push(...Array.from({ length: 100 }, () => silent))
    const { result, ms } = await other.run(other.client.leave(3))
    expect(result).toMatchObject({ message: 'refused: bring back node 2 first' })
    expect(ms).toBeGreaterThanOrEqual(3_000)
    expect(ms).toBeLessThan(4_000)
  })

  test('MEMBER4: a refusal that cannot pass ends the verb at once, and a cluster that stays away ends it in time', async () => {
    const leader = new Leader([1])
    leader.outcomes.push(refusal('only_voter', 'node 1 is the only voter'))
    const refused = await leader.run(leader.client.leave(1))
    expect(refused).toMatchObject({ result: { message: 'refused: node 1 is the only voter' }, ms: 0 })
    leader.looks.push(...Array.from({ length: 1_000 }, () => unavailable))
    const { result, ms } = await leader.run(leader.client.members())
    expect(String(result)).toMatch(
      /the leader of group 0 reports its members: no state node answered in time/,
    )
    expect(ms).toBeLessThan(21_000)
  })
})
