import { range } from 'es-toolkit'
import { expect, test } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import { Scheduler } from '../../../lib/runtime/scheduler.ts'
import { Rush, rushPeople } from '../limits/rush.ts'
import type { SocketSession } from '../ws/socket-session.ts'
import { AccountTurns } from './account-turns.ts'

const openSession = (at: number) => ({ holder: { key: `guest-${at}` } }) as SocketSession

test('LOAD7 in a rush, accounts follow most lots, and the office follows the accounts', async () => {
  const clock = new ManualClock()
  const scheduler = new Scheduler({ clock })
  const rush = new Rush(clock)
  const turns = new AccountTurns(scheduler, rush)
  const firstTurns = scheduler.openQueue()
  const sessions = range(rushPeople + 1).map(openSession)
  const served: string[] = []
  const serve = (what: string) => {
    served.push(what)
    clock.advance(1)
  }
  expect(turns.find(openSession(0))).toBeUndefined()

  const guests = sessions.map(async (session) => {
    const { key } = session.holder
    rush.enter(key)
    await firstTurns.waitForTurn(key)
    rush.leave(key)
    serve('lots')

    const turn = turns.find(session)
    expect(turns.find(session), "a socket's reads share their turn").toBe(turn)
    await turn
    serve('account')
  })
  await Promise.all([...guests, rush.giveWay('office').then(() => serve('office'))])

  expect(served.lastIndexOf('lots')).toBeLessThan(sessions.length + 5)
  expect(served.slice(-2)).toContain('office')
  expect(turns.find(openSession(0))).toBeUndefined()
})
