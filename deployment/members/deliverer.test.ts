/** The choice of the member that delivers, and the mail that it sends about the others. */

import { expect, it } from 'vitest'
import { MailError } from '../../lib/mail/mail-error.ts'
import type { Mail } from '../../lib/mail/mailer.ts'
import { ManualClock } from '../../lib/runtime/clock.ts'
import { silentLogger } from '../../lib/runtime/logger.ts'
import { type Cluster, reads } from '../../state-cluster/index.ts'
import { Deliverer } from './deliverer.ts'
import { judgeMembers } from './health.ts'
import { HealthMail } from './health-mail.ts'
import type { Member, SharedPart } from './member.ts'

const names = ['member-1', 'member-2', 'member-3']

/** Members with one shared record, of which the test decides which are live. */
function createMembers(staff: readonly object[] = []) {
  const live = new Set(names)
  const problems = new Map<string, string[]>()
  const record = new Map<string, unknown>()
  const share = (name: string): SharedPart<unknown> => ({
    get value() {
      return record.get(name)
    },
    read: async () => record.get(name),
    change: async (edit) => record.set(name, edit(record.get(name))).get(name),
    follow: () => () => undefined,
  })

  const results = new Map<unknown, (args: { buyerId?: string }) => unknown>([
    [reads.owners, () => ({ servers: [...live].map((serverId) => ({ serverId, standing: 'live' })) })],
    [reads.invitedStaff, () => staff],
    [reads.house, () => ({ settings: { contactEmail: 'desk@example.org' } })],
    [reads.person, ({ buyerId }) => (buyerId === 'olga' ? { language: 'es' } : undefined)],
  ])
  const cluster = { read: async (read: unknown, args: object) => results.get(read)?.(args) } as Cluster
  const list = () =>
    names.map((name, at) => ({
      name,
      nodeId: at + 1,
      address: `10.0.0.${at + 1}:7400`,
      isUp: live.has(name),
      isServing: live.has(name),
      condition: { problems: problems.get(name) ?? [], votes: true },
    }))
  return {
    live,
    problems,
    connect: (name: string) => ({ name, cluster, list, share: share as Member['share'] }),
  }
}

it('MEMBERS10 a member delivers until its server is no longer live, and one that returns does not take the job back', async () => {
  const clock = new ManualClock()
  const { connect, live } = createMembers()
  const all = names.map((name) => new Deliverer(connect(name), clock, silentLogger))
  async function listDelivering(afterMs: number, electing = all): Promise<boolean[]> {
    for (let ms = 0; ms < afterMs; ms += 500) {
      clock.advance(500)
      for (const deliverer of electing) await deliverer.elect()
    }
    return all.map((deliverer) => deliverer.isSelf())
  }
  expect(await listDelivering(1_000)).toEqual([true, false, false])

  // Its successor waits until the first has had time to notice.
  live.delete('member-1')
  expect(await listDelivering(1_000)).toEqual([false, false, false])
  live.add('member-1')
  expect(await listDelivering(5_000)).toEqual([false, true, false])

  // A member that cannot read through the leader may have been replaced.
  expect(await listDelivering(3_000, [])).toEqual([false, false, false])
})

function watch({ connect }: ReturnType<typeof createMembers>) {
  const clock = new ManualClock()
  const state = { sender: 'member-1', isMailDown: false, sent: [] as string[] }
  async function send({ subject, to }: Mail): Promise<void> {
    if (state.isMailDown) throw new MailError('The mail server did not respond.', true)
    state.sent.push(`${to}: ${subject}`)
  }
  const watchers = ['member-1', 'member-2'].flatMap((name) =>
    (['fault', 'warning'] as const).map(
      (severity) =>
        new HealthMail(severity, {
          judge: () => judgeMembers(connect(name).list()),
          member: connect(name),
          afterMs: 300_000,
          findMailer: () => (state.sender === name ? { send } : undefined),
          readUrl: () => 'https://gala.example',
          clock,
          logger: silentLogger,
        }),
    ),
  )

  /** Returns what was sent in these minutes. */
  async function pass(minutes: number): Promise<string[]> {
    for (let minute = 0; minute < minutes; minute++) {
      for (const watcher of watchers) await watcher.check(new AbortController().signal)
      clock.advance(60_000)
    }
    return state.sent.splice(0)
  }
  return { pass, state }
}

it('MEMBERS14 operators hear once of a member that stays down and of its return, but not of a restart', async () => {
  const members = createMembers([
    { id: 'olga', role: 'operator', email: 'olga@example.org' },
    { id: 'otto', role: 'operator', email: 'otto@example.org' },
    { id: 'vera', role: 'volunteer', email: 'vera@example.org' },
  ])
  const { pass, state } = watch(members)
  members.live.delete('member-3')
  expect(await pass(4)).toEqual([])
  members.live.add('member-3')
  expect(await pass(10)).toEqual([])

  members.live.delete('member-3')
  expect(await pass(10)).toEqual([
    'olga@example.org: La máquina member-3 está caída',
    'otto@example.org: The machine member-3 is down',
  ])
  state.sender = 'member-2'
  expect(await pass(10)).toEqual([])

  members.live.add('member-3')
  expect(await pass(10)).toEqual([
    'olga@example.org: La máquina member-3 vuelve a funcionar',
    'otto@example.org: The machine member-3 is back',
  ])
})

it('MEMBERS14 without an operator who has an address, the contact address is told, once the mail server works', async () => {
  const members = createMembers([{ id: 'otto', role: 'operator' }])
  const { pass, state } = watch(members)
  members.live.delete('member-3')
  state.isMailDown = true
  expect(await pass(10)).toEqual([])
  state.isMailDown = false
  expect(await pass(10)).toEqual(['desk@example.org: The machine member-3 is down'])
})

it('MEMBERS14 operators hear of a disk that fills up, first as a warning and then as a fault', async () => {
  const members = createMembers([{ id: 'olga', role: 'operator', email: 'olga@example.org' }])
  const { pass } = watch(members)
  for (const [problems, subject] of [
    [['disk_low'], 'tiene un problema: poco espacio en disco'],
    [['disk_full'], 'tiene un problema: disco lleno'],
    [['disk_low'], 'vuelve a funcionar'],
    [[], 'ya no tiene problemas'],
  ] as const) {
    members.problems.set('member-3', [...problems])
    expect(await pass(10)).toEqual([`olga@example.org: La máquina member-3 ${subject}`])
  }
})
