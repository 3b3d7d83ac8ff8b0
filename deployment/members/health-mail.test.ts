import { expect, it } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import { reads } from '../../state-cluster/index.ts'
import { HealthMail, type HealthMailParts } from './health-mail.ts'

/** Returns the mail of one check, during whose wait for a majority the members that are down change. */
async function check(downBefore: string[], downAfter: string[]) {
  const sent: { subject: string; text: string }[] = []
  let down = downBefore
  const told = {
    async read() {
      down = downAfter
    },
    change: async () => undefined,
  }
  const read = async (wanted: unknown) =>
    wanted === reads.invitedStaff ? [] : { settings: { contactEmail: 'olga@example.test' } }
  const parts = {
    afterMs: 0,
    clock: new ManualClock(),
    findMailer: () => ({ send: async (mail: (typeof sent)[number]) => sent.push(mail) }),
    member: { cluster: { read }, share: () => told },
    judge: () => ['a', 'b', 'c'].map((name) => ({ name, health: down.includes(name) ? 'fault' : 'well' })),
    readUrl: () => 'https://sales.example.test',
  }

  await new HealthMail('fault', parts as unknown as HealthMailParts).check(new AbortController().signal)
  return sent
}

it('MEMBERS14 a member that came back while the mail waited is not reported as down', async () => {
  expect(await check(['a', 'b'], ['a'])).toMatchObject([
    { subject: 'The machine a is down', text: expect.stringContaining('Bidding continues') },
  ])
})

it('MEMBERS14 no mail says that bidding continues while most members are down', async () => {
  const stopped = { text: expect.stringContaining('bidding may have stopped') }
  expect(await check(['a', 'b'], ['a', 'b'])).toMatchObject([stopped, stopped])
})
