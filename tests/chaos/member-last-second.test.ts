/** The last-second check (last-second.ts) on three members. */
import { expect, onTestFinished, test } from 'vitest'
import { isLongRun } from '../support/long-run.ts'
import { type Machine, Members } from '../support/members.ts'
import { openLimits } from './drill.ts'
import { LastSecondBidders } from './last-second.ts'
import { healMembers, type MemberFault, prepareFault, sortByRole } from './member-faults.ts'

const faults: readonly MemberFault[] = isLongRun
  ? ['kill', 'freeze', 'freeze its server', 'freeze its replica']
  : ['kill']
/** The leader is at place 0. */
const places = isLongRun ? [0, 1] : [0]

test('FAIR3 no bid that was sent in time is late when a member dies or freezes', {
  timeout: 600_000,
}, async () => {
  const members = new Members(openLimits)
  onTestFinished(() => members.close())
  const all = await members.startThree()
  const urls = all.map(({ url }) => url)
  const bidders = new LastSecondBidders(urls, all[0].house.operatorToken())

  // With no socket anywhere, only polling tells the cluster that the member had clients.
  await bidders.play(prepareFault(all[2], 'freeze'), [1_300], ['polling'])
  await healMembers(all, [])
  expect(bidders.read(), 'only polling').toMatchObject({ refusedAsLate: 0, neverJudged: 0 })

  for (const fault of faults)
    for (const place of places) {
      const victim = (await sortByRole(all))[place] as Machine
      await bidders.play(prepareFault(victim, fault))
      await healMembers(all, fault === 'kill' ? [victim] : [])
      expect(bidders.read(), `${fault}, ${place === 0 ? 'leader' : 'follower'}`).toMatchObject({
        refusedAsLate: 0,
        neverJudged: 0,
      })
    }

  expect(bidders.read().sentInTime).toBeGreaterThan(0)
  expect(await bidders.countLost()).toMatchObject({ lost: 0 })
})
