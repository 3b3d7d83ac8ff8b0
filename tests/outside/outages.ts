/** Gives the stand-ins of a real server their faults, in real time. */
import { expect, onTestFinished } from 'vitest'
import type { Readiness, ReadinessCheck } from '../../protocol/operating/readiness.ts'
import { sellToHighestBidder } from '../support/competing-bids.ts'
import { call } from '../support/processes.ts'
import { type Fault, faults, type Protocol, StandIn } from './stand-in.ts'

export interface RunningServer {
  readonly url: string
  /** An operator's. */
  readonly token: string
}

/** The stand-in closes when the test ends. */
export async function startStandIn(protocol: Protocol, fault?: Fault): Promise<StandIn> {
  const standIn = await StandIn.start(protocol)
  standIn.fault = fault
  const drips = setInterval(() => standIn.drip(), 200)
  onTestFinished(() => {
    clearInterval(drips)
    standIn.close()
  })
  return standIn
}

/**
 * Sells a lot under each fault in turn, and leaves the service working. Returns the results of `provoke`, which a server that
 * calls by itself does not need. A stalled call is cut, because `deadlines.test.ts` shows that it would end.
 */
export async function sellUnderEachFault<Result>(
  standIn: StandIn,
  { token, url }: RunningServer,
  provoke?: () => Promise<Result>,
): Promise<(Result | undefined)[]> {
  const results: (Result | undefined)[] = []
  for (const fault of faults) {
    const before = standIn.faultCount
    standIn.fault = fault
    const work = provoke?.()
    await expect.poll(() => standIn.faultCount, { message: fault }).toBeGreaterThan(before)
    await sellToHighestBidder(token, url)

    standIn.restart('refuses')
    results.push(await work)
  }
  standIn.restart()
  return results
}

/** What `martillo doctor` and the alarms say under this name. */
export async function readCheck(
  { token, url }: RunningServer,
  name: ReadinessCheck['name'],
): Promise<string | undefined> {
  const { body } = await call(url, 'GET', '/house/readiness', { token })
  return (body as Readiness).checks.find((check) => check.name === name)?.text
}

export async function readLog({ token, url }: RunningServer): Promise<string> {
  return JSON.stringify((await call(url, 'GET', '/log-lines', { token })).body)
}
