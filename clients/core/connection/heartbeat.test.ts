/** How often a server with a crowd is probed, and that its silence is still noticed. */
import { expect, it } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import type { ClientFrame } from '../../../protocol/socket/client-frames.ts'
import { Heartbeat } from './heartbeat.ts'

const stepMs = 100

/** Plays a minute, in which the server answers probes, and perhaps sends events, until it freezes. */
function play({
  forMs = 60_000,
  freezesMs = Number.POSITIVE_INFINITY,
  hasEvents = false,
  isResuming = false,
  isUrgent = false,
  isWaiting = false,
  spreadMs = 0,
  tickMs = 0,
}) {
  const clock = new ManualClock()
  const unanswered: ClientFrame[] = []
  const probedMs: number[] = []
  let nowMs = 0
  let noticedAfterMs: number | undefined

  const heartbeat = new Heartbeat({
    clock,
    later: (ms, fire) => clock.setTimer(ms, fire),
    nextFrameId: () => probedMs.push(nowMs),
    send: (frame) => unanswered.push(frame) > 0,
    isWaiting: () => isWaiting,
    isUrgent: () => isUrgent,
    isResuming: () => isResuming,
    knowsOtherServers: () => false,
    onSilent: () => {
      noticedAfterMs ??= heartbeat.silentMs
    },
    onLost: () => heartbeat.stop(),
    onCheck: () => undefined,
  })
  heartbeat.estimateTime(clock.nowMs())
  heartbeat.start(15_000)

  for (; nowMs < forMs; nowMs += stepMs) {
    clock.advance(stepMs)
    if (nowMs >= freezesMs) continue
    const hasTick = nowMs % tickMs === 0
    if (hasTick) heartbeat.tickMs = tickMs
    if (hasTick || hasEvents || unanswered.length > 0) heartbeat.noteActivity()
    for (const { id } of unanswered.splice(0))
      heartbeat.onTime({ type: 'time', replyTo: id, t0: 0, t1: 0, t2: 0, ...(spreadMs > 0 && { spreadMs }) })
  }
  return { probes: probedMs.filter((ms) => ms > 1_000).length, noticedAfterMs }
}

const crowd = { spreadMs: 1_000 }

it('CLIENT19 while events arrive, a crowd sends half the regular probes', () => {
  expect(play({ hasEvents: true })).toEqual({ probes: 12 })
  expect(play({ hasEvents: true, ...crowd })).toEqual({ probes: 6 })
})

it.each([true, false])(
  'CLIENT19 a crowd notices a frozen server within 7.5 s, with events: %s',
  (hasEvents) => {
    for (let freezesMs = 10_000; freezesMs <= 30_000; freezesMs += stepMs)
      expect(play({ ...crowd, freezesMs, hasEvents }).noticedAfterMs).toBeLessThanOrEqual(7_500)
  },
)

it('CLIENT49 near a close, a session probes less only while it waits in a crowd to resume, without a bid', () => {
  const resuming = { isUrgent: true, isResuming: true }
  expect(play({ ...resuming, ...crowd }).probes).toBeLessThan(play(resuming).probes / 2)

  const freezesMs = 20_000
  expect(play({ ...resuming, ...crowd, freezesMs }).noticedAfterMs).toBeLessThanOrEqual(6_500)
  for (const other of [resuming, { ...crowd, isUrgent: true }, { ...resuming, ...crowd, isWaiting: true }])
    expect(play({ ...other, freezesMs }).noticedAfterMs).toBeLessThanOrEqual(4_000)
})

it('BOARD4 a session that gets ticks probes once a minute, for its clock', () => {
  expect(play({ tickMs: 4_000, forMs: 100_000 })).toEqual({ probes: 1 })
  expect(play({ tickMs: 2_000, isUrgent: true, forMs: 100_000 })).toEqual({ probes: 1 })
})

it('BOARD4 ticks that stop are noticed within 5 s near a close, and a waiting bid does not wait for them', () => {
  for (let freezesMs = 10_000; freezesMs <= 20_000; freezesMs += stepMs) {
    expect(play({ tickMs: 4_000, freezesMs }).noticedAfterMs).toBeLessThanOrEqual(7_500)
    expect(play({ tickMs: 2_000, isUrgent: true, freezesMs }).noticedAfterMs).toBeLessThanOrEqual(4_500)
    expect(play({ tickMs: 2_000, isWaiting: true, freezesMs }).noticedAfterMs).toBeLessThanOrEqual(
      play({ isWaiting: true, freezesMs }).noticedAfterMs ?? 0,
    )
  }
})
