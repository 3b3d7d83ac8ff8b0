/**
 * Mutants that are allowed to survive, because they behave the same or differ only in speed. Each has its
 * reason.
 *
 * mutate.test.ts and `npm run mutants` fail if an entry names a mutant that no longer exists.
 */
import type { Mutant } from './mutate.ts'

export interface Accepted {
  readonly file: string
  /** The line of the source, without the spaces around it. */
  readonly line: string
  readonly before: string
  readonly after: string
  readonly reason: string
}

/** The line that a mutant changes, without the spaces around it. */
export function lineOf(source: string, mutant: Mutant): string {
  return (source.split('\n')[mutant.line - 1] ?? '').trim()
}

/** Whether an entry is about this mutant of its file. */
export function isAbout(one: Accepted, source: string, mutant: Mutant): boolean {
  return one.line === lineOf(source, mutant) && one.before === mutant.before && one.after === mutant.after
}

const pending = 'state-cluster/replica/pending-commands.ts'

const diskLog = 'state-cluster/storage/disk-log.ts'

/** The writes of one commit have distinct keys, so their order cannot be observed. */
const anyOrder = (line: string): Accepted => ({
  file: diskLog,
  line,
  before: 'writes.push',
  after: 'writes.unshift',
  reason: 'each write of a commit has a key of its own, so their order makes no difference',
})

/**
 * The compaction point depends on the bytes after a mark, so marks before the log's start never affect it.
 */
const marksAlone = (line: string): Accepted => ({
  file: diskLog,
  line,
  before: line,
  after: ';',
  reason: 'marks of entries that are gone take memory, and never decide where the log is cut',
})

const fastPath = (condition: string): Accepted => ({
  file: pending,
  line: `if (${condition}) return`,
  before: condition,
  after: 'false',
  reason: 'speed alone: the rest of the function would change nothing',
})

export const accepted: readonly Accepted[] = [
  anyOrder('writes.push({ key, value: encodeEntry(key, entry, commit) })'),
  anyOrder('writes.push({ key, value: encodeHardState(key, hardState) })'),
  anyOrder('writes.push({ key: entryKey(groupId, index), value: undefined })'),
  anyOrder('writes.push({ key: entryKey(this.#groupId, index), value: undefined })'),
  {
    file: diskLog,
    line: 'if (first.index < tail.first) {',
    before: 'first.index < tail.first',
    after: 'first.index <= tail.first',
    reason: 'a tail that goes whole is empty afterwards either way',
  },
  ...[
    { before: '1', after: '0' },
    { before: 'position.index + 1', after: 'position.index - 1' },
  ].map((change) => ({
    file: diskLog,
    line: 'for (let index = position.index + 1; index <= this.#writtenLast; index++) {',
    ...change,
    reason: 'entries up to the position of a snapshot are removed by finishInstall anyway',
  })),
  marksAlone('this.#kept.removedUpTo(to)'),
  marksAlone('this.#kept.clear()'),
  {
    file: diskLog,
    line: 'const range = entryRange(groupId, startIndex + 1, indexEnd)',
    before: '1',
    after: '0',
    reason: 'a compaction removes the entry at the start in the commit that moves the start',
  },
  {
    file: pending,
    line: 'const untilTick = batches.reduce((latest, one) => Math.max(latest, one.untilTick), 0)',
    before: '0',
    after: '1',
    reason: 'a command waits until a tick after the one at which it came, which is at least 1',
  },
  {
    file: pending,
    line: 'if (first === undefined || first.term >= term) return',
    before: 'first.term >= term',
    after: 'first.term > term',
    reason: 'speed alone: none of the batches is of an earlier term, so none is rejected',
  },
  fastPath('!this.#queued.some(isOfLane)'),
  fastPath('first === undefined || first.term >= term'),
  fastPath('meant.length === 0'),
]
