/**
 * Progress while the load goes on, and not only after all has healed.
 *
 * Whenever nothing has failed, come back or been cut for a while, bids must have been decided meanwhile, and every node
 * that was up must have what was committed before.
 *
 * Invariant: only the state of hosts, disks and network is looked at, and what replicas have applied; any change of the
 * former begins another while. Source: docs/internals/sim.md, "What is checked".
 */
import type { RunParts } from './run-parts.ts'

/** An election, with lost messages and slow disks, and the first request after it. */
const decidesWithinMs = 10_000
/** A snapshot, on the slowest disk … */
const followsWithinMs = 12_000
/**
 * … also where it is written in the smallest pieces, or has the rows of a crowd. The slowest network takes 9 s for those,
 * and where the log is cut meanwhile, a node is behind by two of them.
 */
const followsSlowlyWithinMs = 30_000
const smallestPieceRows = 2

export class ProgressRule {
  readonly #context: RunParts
  /** What is up and whole, as text. */
  #scene = ''
  #sinceMs = 0
  /** By group: the last index, and since when. */
  readonly #last: { index: number; atMs: number }[] = []
  /** By group: the last index at the beginning of this while. */
  #first: readonly number[] = []

  constructor(context: RunParts) {
    this.#context = context
  }

  /** To be called often. */
  look(): void {
    const { world, groups, options } = this.#context
    const nowMs = world.elapsedMs
    const scene = this.#look()
    const indexes = groups.map(({ ledger }) => ledger.lastIndex)
    indexes.forEach((index, groupId) => {
      if (this.#last[groupId]?.index !== index) this.#last[groupId] = { index, atMs: nowMs }
    })
    if (scene !== this.#scene) {
      this.#scene = scene
      this.#sinceMs = nowMs
      this.#first = indexes
    }
    if (scene === '') return
    this.#checkGroups(nowMs)
    const isSlow = options.replica.checkpointPieceRows <= smallestPieceRows || options.buyers > 0
    const withinMs = isSlow ? followsSlowlyWithinMs : followsWithinMs
    if (nowMs - this.#sinceMs > withinMs) this.#checkFollowers(withinMs)
  }

  #checkGroups(nowMs: number): void {
    const { checks, counts, nodes } = this.#context
    const statusOf = (groupId: number): string =>
      nodes
        .filter(({ isUp }) => isUp)
        .map(({ host, replicas }) => `${host} ${JSON.stringify(replicas[groupId]?.status())}`)
        .join('; ')
    if (nowMs - this.#sinceMs > decidesWithinMs) counts.add('progress.looks')
    this.#last.forEach(({ index, atMs }, groupId) => {
      checks.hold(
        nowMs - Math.max(atMs, this.#sinceMs) <= decidesWithinMs,
        'progress under load',
        () =>
          `group ${groupId} has decided nothing after ${index} in ${Math.round(nowMs - atMs)} ms: ${this.#scene}; ${statusOf(groupId)}`,
      )
    })
  }

  #checkFollowers(withinMs: number): void {
    const { nodes, operator, checks, counts } = this.#context
    counts.add('progress.followers')
    for (const { id, host, replicas } of nodes) {
      if (!operator.isMember(id)) continue
      for (const { groupId, applied } of replicas) {
        const first = this.#first[groupId] ?? 0
        checks.hold(
          applied.appliedIndex >= first,
          'progress under load',
          () =>
            `${host} is at ${applied.appliedIndex} of group ${groupId}, ${first} was there ${withinMs} ms ago`,
        )
      }
    }
  }

  /** Who is up; empty where no progress can be asked for. */
  #look(): string {
    const { nodes, servers, network, operator, groups } = this.#context
    const isWell = (process: { readonly isPaused: boolean } | undefined): boolean =>
      process?.isPaused === false
    const members = nodes.filter(({ id }) => operator.isMember(id))
    const up = members.filter(({ process, disk }) => isWell(process) && disk.isWell)
    const serving = servers.filter(({ process }) => isWell(process))
    const hasQuorums = groups.every(({ groupId }) => {
      const voters = operator.votersOf(groupId)
      return up.filter(({ id }) => voters.includes(id)).length > voters.length / 2
    })
    // A node that is half there may still disturb the others.
    const isCalm =
      network.isWhole &&
      members.every(({ process, disk }) => process === undefined || (isWell(process) && disk.isWell))
    if (!isCalm || !hasQuorums || serving.length === 0) return ''
    return [...up, ...serving].map(({ process }) => process?.name).join(' ')
  }
}
