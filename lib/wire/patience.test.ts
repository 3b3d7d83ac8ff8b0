/** An acceptor and a dialer in virtual time. One side is patient, and the other stalls. */
import { describe, expect, it } from 'vitest'
import { ManualClock } from '../runtime/clock.ts'
import { Acceptor } from './acceptor.ts'
import { type ConnectionHandlers, connectionLimits } from './connection.ts'
import { Dialer } from './dialer.ts'
import { MemoryWires } from './memory-stream.ts'
import { helloOf } from './testing/fixtures.ts'
import { systemTiming, type Timing } from './timing.ts'

const sides = ['acceptor', 'dialer'] as const
type Side = (typeof sides)[number]

async function connect(patientSide: Side) {
  const clocks = { acceptor: new ManualClock(), dialer: new ManualClock() }
  const steps: (() => void)[] = []
  const events = { acceptor: [] as string[], dialer: [] as string[] }
  const network = { losesFrom: undefined as Side | undefined }
  const wires = new MemoryWires({
    carry: ({ from }, arrive) => {
      if ((from === 'dialer' ? 'dialer' : 'acceptor') !== network.losesFrom) steps.push(arrive)
    },
  })
  const createTiming = (side: Side): Timing => ({
    ...systemTiming,
    clock: clocks[side],
    afterTurn: (run) => void steps.push(run),
  })
  // `Required` makes a new handler part of this test.
  const createHandlers = (side: Side): Required<ConnectionHandlers> => ({
    frame: () => undefined,
    writable: () => undefined,
    closed: ({ code }) => events[side].push(`closed: ${code}`),
    isPatient: () => side === patientSide,
    silenceChanged: (isSilent) => events[side].push(isSilent ? 'silent' : 'heard'),
  })

  const address = { host: 'acceptor', port: 1 }
  const acceptor = await Acceptor.open({
    listen: wires.listen,
    address,
    timing: createTiming('acceptor'),
    hello: helloOf('node', 1),
    owners: { peer: { admit: () => undefined, opened: () => createHandlers('acceptor') } },
    connectionsMax: 3,
    failed: () => undefined,
  })
  const dialer = new Dialer({
    address,
    dial: wires.dial('dialer'),
    timing: createTiming('dialer'),
    limits: connectionLimits,
    backoff: { baseMs: 60_000, maxMs: 60_000 },
    connectTimeoutMs: 1_000,
    hello: () => helloOf('peer', 2),
    judge: () => undefined,
    opened: () => createHandlers('dialer'),
    failed: () => undefined,
  })

  /** The timers of the other sides stand still. */
  function run(ms: number, running: readonly Side[] = sides): void {
    for (let passedMs = 0; passedMs < ms; passedMs += 10) {
      for (const side of running) clocks[side].advance(10)
      while (steps.length > 0) steps.shift()?.()
    }
  }
  run(1_000)
  return { acceptor, dialer, events, network, run }
}

describe.each(sides)('PEER9: a patient %s', (side) => {
  const other = side === 'acceptor' ? 'dialer' : 'acceptor'

  it('reports a stall after the usual timeout, and keeps the connection', async () => {
    const { dialer, events, run } = await connect(side)

    run(700, [side])
    expect(events[side]).toEqual(['silent'])
    run(1_000, [side])
    run(3_000)

    expect(events).toEqual({ [side]: ['silent', 'heard'], [other]: [] })
    expect(dialer.connection).toBeDefined()
  })

  it('closes the connection after four times that timeout', async () => {
    const { acceptor, dialer, events, run } = await connect(side)

    run(2_200, [side])

    expect(events[side]).toEqual(['silent', 'closed: silent'])
    expect([acceptor.connectionCount, dialer.connection]).toEqual([0, undefined])
  })

  it('stops its pings, so that a side that it cannot hear gives up sooner', async () => {
    const { events, network, run } = await connect(side)

    network.losesFrom = other
    run(1_200)

    expect(events[other]).toEqual(['closed: silent'])
  })
})
