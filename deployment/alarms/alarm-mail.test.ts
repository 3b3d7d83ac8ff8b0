import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import { reads } from '../../state-cluster/index.ts'
import { AlarmMail, type Told } from './alarm-mail.ts'

test('HEALTH7: a slow message holds up no other alarm, and is sent once', async () => {
  const clock = new ManualClock()
  const staff = ['ana', 'ben'].map((id) => ({ id, email: `${id}@example.org`, role: 'operator' }))
  const sent: string[] = []
  let told: Told | undefined
  let confirmFirst = (): void => undefined

  const alarms = new AlarmMail({
    cluster: {
      read: async (read: unknown) => (read === reads.invitedStaff ? staff : { settings: {} }) as never,
    },
    told: {
      get value() {
        return told
      },
      read: async () => told,
      async change(edit) {
        told = edit(told)
      },
    },
    afterMs: 0,
    findMailer: () => ({
      send: ({ subject, to }) =>
        new Promise((resolve) => {
          if (sent.push(`${subject} to ${to}`) === 1) confirmFirst = resolve
          else resolve()
        }),
    }),
    onFailure: () => undefined,
    clock,
  })

  async function report(...present: string[]): Promise<string[]> {
    const writeAlarm = (subject: string) => ({ subject, blocks: [subject] })
    const reported = alarms.report({ present, writeAlarm }, new AbortController().signal)
    await setImmediate()
    clock.advance(5_000)
    await reported
    return sent
  }

  expect(await report('held')).toEqual(['held to ana@example.org', 'held to ben@example.org'])
  expect(await report('held', 'closed')).toHaveLength(4)
  expect(told?.['held']).toEqual(['ben@example.org'])

  confirmFirst()
  expect(await report('held', 'closed')).toHaveLength(4)
  expect(told?.['held']).toEqual(['ben@example.org', 'ana@example.org'])
})
