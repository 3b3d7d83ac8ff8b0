/**
 * A follower that has a log needs no snapshot, and a new one needs one.
 *
 * It holds where nodes may keep as much log as they like for as long as they like: then everything that a member lacks is
 * there until it has it, however slow that is, however many bids come meanwhile, and after any change of the leader.
 * Invariant: a leader whose own log began with a snapshot may have less than others need. Even that one sends no second
 * snapshot in one term to the same process.
 * Source: docs/reference/spec.md SNAP5.
 */
import { TransportError } from '../../lib/wire/errors.ts'
import type { Checks } from './checks.ts'
import type { Counts } from './counts.ts'
import { boundlessLog, type SimOptions } from './options.ts'
import type { Process } from './process.ts'

interface Sending {
  readonly from: Process
  /** The follower's host. */
  readonly host: string
  readonly term: number
  readonly hasLog: boolean
  readonly sent: Promise<void>
}

interface Transfer {
  /** The processes of the leader and of the follower, by name. */
  readonly from: string
  readonly to: string
  readonly term: number
  /** Of the follower. */
  readonly hasLog: boolean
}

export class SnapshotRule {
  readonly #checks: Checks
  readonly #isBoundless: boolean
  readonly #stored = new Set<string>()
  /** Hosts whose log may have begun with a snapshot. */
  readonly #shortened = new Set<string>()

  constructor(checks: Checks, { replica }: SimOptions) {
    this.#checks = checks
    this.#isBoundless =
      replica.logKeptBytesMax >= boundlessLog.logKeptBytesMax &&
      replica.memberSilenceMs >= boundlessLog.memberSilenceMs
  }

  /** A leader sends a snapshot. */
  watch(
    { processes, counts }: { readonly processes: ReadonlyMap<string, Process>; readonly counts: Counts },
    { from, host, term, hasLog, sent }: Sending,
  ): void {
    const transfer = { from: from.name, to: processes.get(host)?.name ?? '', term, hasLog }
    counts.add('snapshots.begun')
    const isNeeded = !hasLog || this.#shortened.has(hostOf(from.name))
    const isWanted = !this.#isBoundless || (isNeeded && !this.#stored.has(nameOf(transfer)))
    // Also where the end of the transfer is lost on its way back.
    this.#shortened.add(host)
    sent.then(
      () => {
        counts.add('snapshots.installed')
        this.#stored.add(nameOf(transfer))
        this.#taken(transfer, isWanted)
      },
      (error: unknown) => {
        counts.add('snapshots.aborted')
        // One that is of no use is refused before anything of it travels.
        const isRefused = error instanceof TransportError && error.code === 'snapshot_refused'
        if (!isRefused) this.#taken(transfer, isWanted)
      },
    )
  }

  #taken({ from, to, term, hasLog }: Transfer, isWanted: boolean): void {
    this.#checks.hold(
      isWanted,
      'one snapshot is enough',
      () => `${from} sent one to ${to} in term ${term}, which ${hasLog ? 'had a log' : 'had stored one'}`,
    )
  }
}

/** A process is named after its host and the number of its start. */
const hostOf = (process: string): string => process.slice(0, process.lastIndexOf('.'))

function nameOf({ from, to, term }: Transfer): string {
  return `${from} ${to} ${term}`
}
