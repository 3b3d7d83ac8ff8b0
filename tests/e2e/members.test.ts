/**
 * Membership changes from the command line during bidding: a fourth node joins, one is replaced, and one
 * leaves. No acknowledged bid is lost, and a change that would lose the majority is refused.
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, expect, test } from 'vitest'
import type { BidEntry } from '../../protocol/http/http-answers.ts'
import type { RequestId } from '../../protocol/ids.ts'
import { houseHttp, openSession } from '../support/bidder.ts'
import { TestCluster } from '../support/cluster.ts'
import { beside, type Exit, martillo, succeeded, until } from '../support/processes.ts'
import type { Station } from '../support/station.ts'

const cleanUps: (() => unknown)[] = []
afterAll(async () => {
  for (const cleanUp of cleanUps.reverse()) await cleanUp()
})

test('MEMBER4, MEMBER7: join, replace and leave from the command line, under bids', async () => {
  const cluster = await TestCluster.open({
    nodes: 3,
    servers: 1,
    env: { MARTILLO_BIDS_PER_SECOND: '100000', MARTILLO_BIDS_BURST: '100000', MARTILLO_LOG_LEVEL: 'warn' },
  })
  cleanUps.push(() => cluster.close())
  const url = (cluster.servers[0] as Station).url
  const operator = houseHttp(url, cluster.operatorToken())
  const { id: auctionId } = await operator.createAuction({
    title: 'A bridge',
    tags: [],
    openingBid: 100,
    durationMs: 3_600_000,
  })
  const { token } = await operator.registerBuyer({ name: 'Anna', interests: [] })
  const session = openSession(url, token, 'json')
  cleanUps.push(() => session.close())
  const acknowledged: number[] = []
  let isBidding = true
  const bid = async (): Promise<void> => {
    for (let count = 0; isBidding; count++) {
      const requestId = `bid-${count}` as RequestId
      const outcome = await session.placeBid({ auctionId, amount: 1_000 + count * 100, requestId })
      expect(outcome).toMatchObject({ type: 'bid_accepted' })
      acknowledged.push(count)
      await sleep(20)
    }
  }
  const bidding = beside(bid())

  const verb = (...args: string[]): Promise<Exit> =>
    martillo(['state', ...args, '--state', cluster.stateNodes, '--json'])
  /** Runs a subcommand, and returns the member list that it prints last. */
  const membersAfter = async (...args: string[]): Promise<string> => {
    const { stdout } = succeeded(await verb(...args))
    const rows = stdout
      .split('\n')
      .filter((line) => line.includes('"member"'))
      .map((line) => JSON.parse(line) as { nodeId: number; role: string })
    return rows.map(({ nodeId, role }) => `${nodeId} ${role}`).join(', ')
  }
  const moving = async (): Promise<void> => {
    const { length } = acknowledged
    await until('bids go on', () => {
      bidding.check()
      return acknowledged.length > length + 5
    })
  }

  await moving()
  expect(await membersAfter('members')).toBe('1 voter, 2 voter, 3 voter')
  const fourth = await cluster.newNode(4)
  await fourth.start()
  const joined = await membersAfter('join', `4=127.0.0.1:${fourth.port}`)
  expect(joined).toBe('1 voter, 2 voter, 3 voter, 4 voter')
  await moving()

  const fifth = await cluster.newNode(5)
  await fifth.start()
  const replaced = await membersAfter('replace', '1', `5=127.0.0.1:${fifth.port}`)
  expect(replaced).toBe('2 voter, 3 voter, 4 voter, 5 voter')
  await (cluster.nodes[0] as Station).stop()
  await moving()

  expect(await membersAfter('leave', '4', '--reason', 'sold the machine')).toBe('2 voter, 3 voter, 5 voter')
  await fourth.kill()
  await (cluster.nodes[1] as Station).kill()
  await until('the rest of the majority continues', async () => (await cluster.leader()) !== undefined)
  await moving()
  await until('the leader knows that node 2 is gone', async () => {
    const refused = await verb('leave', '3')
    return refused.code === 1 && refused.stderr.includes('bring back node 2')
  })
  await moving()

  isBidding = false
  await bidding.done
  const http = houseHttp(url, token)
  const ids: (RequestId | undefined)[] = []
  for (let after: number | undefined = 0; after !== undefined;) {
    const page: { bids: readonly BidEntry[]; next?: number } = await http.bids(auctionId, {
      after,
      limit: 500,
    })
    ids.push(...page.bids.map(({ you }) => you?.requestId))
    after = page.next
  }
  const { events } = await operator.stream('house')
  const acts = events.flatMap(({ event }) =>
    event.type === 'act_done' && event.act.endsWith('_member')
      ? `${event.act} ${event.object} ${event.role} ${event.actor?.includes('@')} ${event.reason}`
      : [],
  )
  expect(acts).toEqual([
    'add_member node:4 operator true undefined',
    'promote_member node:4 house undefined undefined',
    'add_member node:5 operator true undefined',
    'promote_member node:5 house undefined undefined',
    'remove_member node:1 house undefined node:5 votes in its place',
    'remove_member node:4 operator true sold the machine',
  ])
  expect(ids).toEqual(acknowledged.map((count) => `bid-${count}`))
  await cluster.untilEqual(cluster.nodes.filter(({ isRunning }) => isRunning))
})
