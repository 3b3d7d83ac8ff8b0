/** How long a changed read waits before it joins the queue. Source: docs/internals/load.md, "Live reads"; docs/internals/spec.md FRESH4, FRESH9. */
import { clamp } from 'es-toolkit'
import { type Key, keys } from '../../../state-cluster/engine.ts'
import type { LiveRead } from './live-read.ts'
import { tickMs } from './timetable.ts'

/** A read that keeps changing waits this many times as long as it takes, within the limits below. */
const beatPerCost = 200
/** Even an unchanged response is compared with what each reader has. */
const compareMsPerReader = 0.000_3
const usualBeatMs = { min: 50, max: 800 }
const listBeatMs = { min: 800, max: 1_600 }

/** A shared read sends about 1,000 frames or 2 MB per second, unless its readers would then wait longer than `longestRestMs`. */
const msPerFrame = 1
const bytesPerMs = 2_000
const longestRestMs = 3_000

/** Every arrival changes the count of paddles, which no guest's page shows. Alone, it waits this long for each reader. */
const countMsPerReader = 30
const longestCountMs = 60_000

export const countTicks = (ms: number): number => Math.max(1, Math.ceil(ms / tickMs))

/**
 * The tick after `tick` at which a read is due, once `key` was touched. Beats are fixed, and do not count from the last
 * run. Otherwise the delay of a push would show that a hidden change had caused a run before it.
 */
export function findDueTick({ costMs, definition, readers }: LiveRead, tick: number, key?: Key): number {
  const { lane } = definition.plan
  const { max, min } = lane === 'lists' || lane === 'staffLists' ? listBeatMs : usualBeatMs
  const wholeMs = costMs + readers.size * compareMsPerReader
  const beat = 2 ** Math.ceil(Math.log2(countTicks(clamp(beatPerCost * wholeMs, min, max))))

  const delayMs = key === keys.paddleCounts ? Math.min(longestCountMs, readers.size * countMsPerReader) : 0
  return Math.ceil((tick + countTicks(delayMs)) / beat) * beat
}

/** How long a read rests after it has sent a body of this length to so many readers. */
export const findRestMs = (readerCount: number, length: number): number =>
  Math.min(longestRestMs, readerCount * Math.max(msPerFrame, length / bytesPerMs))
