/**
 * Checks that leaders send no unnecessary snapshots: only a follower without a log needs one.
 *
 * This applies only to runs with unlimited log retention. There, the entries that a member lacks are kept
 * until it has them, however slow it is, and across leader changes.
 *
 * A leader whose own log starts with a snapshot may lack those entries, so it may send a snapshot. Even then
 * it must not send two to the same process in one term. Source: docs/internals/spec.md SNAP5.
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
  /** Whether the follower has a log. */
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

  /** Called when a leader sends a snapshot. */
  watch(
    { processes, counts }: { readonly processes: ReadonlyMap<string, Process>; readonly counts: Counts },
    { from, host, term, hasLog, sent }: Sending,
  ): void {
    const transfer = { from: from.name, to: processes.get(host)?.name ?? '', term, hasLog }
    counts.add('snapshots.begun')
    const isNeeded = !hasLog || this.#shortened.has(hostOf(from.name))
    const isWanted = !this.#isBoundless || (isNeeded && !this.#stored.has(nameOf(transfer)))
    // Marked now, because the snapshot may be installed even if its confirmation is lost.
    this.#shortened.add(host)
    sent.then(
      () => {
        counts.add('snapshots.installed')
        this.#stored.add(nameOf(transfer))
        this.#taken(transfer, isWanted)
      },
      (error: unknown) => {
        counts.add('snapshots.aborted')
        // A follower refuses an unneeded snapshot before any data is sent, so that does not count.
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
