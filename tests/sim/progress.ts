/**
 * Checks liveness during the workload, not only after all faults have healed.
 *
 * In every long enough stable period, without failures, restarts or partitions, new entries must commit, and
 * every running node must catch up with what was committed before. Any change in the state of hosts, disks or
 * network starts a new period.
 *
 * Source: docs/internals/sim.md, "What is checked".
 */
import type { RunParts } from './run-parts.ts'

/** Allows for an election with lost messages and slow disks, and the first request after it. */
const decidesWithinMs = 10_000
/** Allows for installing a snapshot on the slowest disk. */
const followsWithinMs = 12_000
/**
 * Allows for a snapshot in the smallest pieces, or of a `crowd` state. That takes 9 s on the slowest network,
 * and a node needs a second one if the log is compacted meanwhile.
 */
const followsSlowlyWithinMs = 30_000
const smallestPieceRows = 2

export class ProgressRule {
  readonly #context: RunParts
  /** Describes which processes are healthy. A change starts a new stable period. */
  #scene = ''
  #sinceMs = 0
  /** Each group's latest log index, and the time at which it was first seen. */
  readonly #last: { index: number; atMs: number }[] = []
  /** Each group's latest log index at the start of the current stable period. */
  #first: readonly number[] = []

  constructor(context: RunParts) {
    this.#context = context
  }

  /** Runs the check. Call it frequently. */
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
      for (const { groupId, applied } of replicas) {
        if (!operator.isMember(id, groupId)) continue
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

  /** Lists the healthy processes, or returns '' if progress cannot be expected now. */
  #look(): string {
    const { nodes, servers, network, operator, groups, bugs } = this.#context
    const isWell = (process: { readonly isPaused: boolean } | undefined): boolean =>
      process?.isPaused === false
    const members = nodes.filter(({ id }) => operator.isMember(id))
    const up = members.filter(({ process, disk }) => isWell(process) && disk.isWell)
    const serving = servers.filter(({ process }) => isWell(process))
    const hasQuorums = groups.every(({ groupId }) => {
      const voters = operator.votersOf(groupId)
      return up.filter(({ id }) => voters.includes(id)).length > voters.length / 2
    })
    // A paused node, or one with a faulty disk, may still disturb the others.
    const isCalm =
      network.isWhole &&
      !bugs.isActive &&
      members.every(({ process, disk }) => process === undefined || (isWell(process) && disk.isWell))
    if (!isCalm || !hasQuorums || serving.length === 0) return ''
    return [...up, ...serving].map(({ process }) => process?.name).join(' ')
  }
}
