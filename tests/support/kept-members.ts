/**
 * Release fixtures for a cluster of three members, from 0.7.0 on.
 *
 *   members-killed    their data folders after SIGKILL. The third member died first, and lacks the last bids
 *   members-answers   `KeptMembers` as JSON
 *
 * scripts/release/keep-members.ts writes these parts beside the other parts of a release (tests/support/releases.ts).
 */
import type { KeptAnswers } from './kept-start.ts'
import type { Machine, Members } from './members.ts'
import { holdPort } from './ports.ts'
import { until } from './until.ts'

export interface KeptMembers extends Pick<KeptAnswers, 'killedAtMs' | 'exchanges'> {
  /** An open lot with bids, and the tokens of its bidders. */
  readonly auctionId: string
  readonly bidders: readonly string[]
  readonly picture: { readonly path: string; readonly base64: string }
}

// The folders store these ports, so they are fixed, and below those that `freePort` hands out.
const lockPort = 9_740
export const keptMailPort = 9_744

/** Waits until no other process uses the fixtures' ports, and reserves them until this process exits. */
export function reserveKeptPorts(): Promise<void> {
  return until("the ports of the members' fixtures are free", () => holdPort(lockPort))
}

/** Creates the three machines of a fixture, without starting them. */
export async function createKeptMachines(members: Members): Promise<readonly [Machine, Machine, Machine]> {
  const machines = [await members.create(), await members.create(), await members.create()] as const
  for (const [at, machine] of machines.entries()) machine.address = `127.0.0.1:${lockPort + 1 + at}`
  return machines
}
