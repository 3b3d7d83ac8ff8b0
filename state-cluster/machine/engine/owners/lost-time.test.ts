import { expect, it } from 'vitest'
import type { ServerId } from '../../../../protocol/ids.ts'
import { lot, Room } from '../../testing/room.ts'
import { startMs } from '../../testing/sale.ts'
import { bySchedule } from '../auctions/commands.ts'

const hourMs = 3_600_000
const listCloses = (room: Room, count: number, unitMs: number): number[] =>
  Array.from({ length: count }, (_, at) => (room.view(lot(String(at + 1))).closesAt - startMs) / unitMs)

function handOver(room: Room): void {
  room.enlist('s2')
  room.ask({ type: 'acquire_monitor_lease', monitorId: 'm1', ttlMs: 1_200 })
  room.ask({
    type: 'reassign',
    monitorId: 'm1',
    serverId: 's1' as ServerId,
    epoch: 1,
    token: room.state.lease.token,
  })
}

const endings = [
  ['a late heartbeat', (room: Room) => room.conduct()],
  ['a restart', (room: Room) => room.restart().enlist()],
  ['a hand-over', handOver],
] as const

it.each(endings)(
  'OUTAGE10: after %s, lots get back what their last five minutes lost',
  (_name, endOutage) => {
    const room = new Room()
    for (const [at, seconds] of [10, 30, 310, 400].entries())
      room.lot(String(at + 1), { durationMs: 1_000 * seconds })
    endOutage(room.pass(20_000))
    expect(listCloses(room, 4, 1_000)).toEqual([30, 50, 320, 400])
    room.check()
  },
)

it('FAIR8: with hard deadlines, a lot still gets back what its last five minutes lost', () => {
  const room = new Room()
  room.ask({
    type: 'configure_house',
    settings: { ...room.state.house.settings, recoveryMs: 0 },
    features: [],
  })
  room.lot('1', { durationMs: 200_000 })
  room.pass(20_000).conduct()

  expect(room.state.house.settings.recoveryMs).toBe(0)
  expect(listCloses(room, 1, 1_000)).toEqual([220])
})

it('TIME8: after a start with a clock that was a day ahead, every lot gets its announced close back', () => {
  const room = new Room({ closesAtMs: startMs + 3 * hourMs, closesEveryMs: hourMs })
  room.lot('1', { durationMs: 100 * hourMs })
  room.lot('2', { durationMs: 2 * hourMs })
  room.lot('3', { durationMs: hourMs })
  room.extend(50 * hourMs, 'sam', lot('3'))
  room.lot('4', { opensAtMs: startMs + 5 * hourMs, durationMs: 2 * hourMs })
  for (const number of ['5', '6']) room.lot(number, { durationMs: bySchedule })
  room.pass(24 * hourMs).conduct()
  room.extend(hourMs, 'sam', lot('1'))
  room.lot('7', { durationMs: 6 * hourMs })
  room.restart().ask({ type: 'shift_clock', toMs: startMs })
  expect(listCloses(room, 7, hourMs)).toEqual([101, 2, 51, 7, 3, 4, 6])
  room.check()
})
