/**
 * Formats the time left, with more precision near the end. It rounds down, so it never shows more time than
 * is left.
 */
import { plural, t } from './text.ts'

export type Urgency = 'calm' | 'soon' | 'now' | 'over'

export interface Countdown {
  /** As `2 d 4 h`, `3 h 7 min`, `42 min`, `4 min 31 s` or `9.4 s`, which nobody takes for a time of day. Empty once over. */
  readonly text: string
  /** The same in words, for screen readers: `2 days 4 hours`. */
  readonly words: string
  readonly urgency: Urgency
  /** Milliseconds until the text changes. */
  readonly nextChangeMs: number
}

const secondMs = 1_000
const minuteMs = 60 * secondMs
const hourMs = 60 * minuteMs
const dayMs = 24 * hourMs

/** Below this the tenths of a second are shown. */
const tenthsBelowMs = 10 * secondMs
const secondsBelowMs = 10 * minuteMs
export const soonBelowMs = 5 * minuteMs
export const nowBelowMs = 30 * secondMs

export function countdown(leftMs: number): Countdown {
  if (leftMs <= 0) return { text: '', words: t`closing`, urgency: 'over', nextChangeMs: hourMs }
  const urgency = leftMs <= nowBelowMs ? 'now' : leftMs <= soonBelowMs ? 'soon' : 'calm'
  if (leftMs < tenthsBelowMs) {
    const tenths = Math.floor(leftMs / 100)
    return {
      text: `${Math.floor(tenths / 10)}.${tenths % 10} s`,
      words: count(Math.ceil(leftMs / secondMs), 'second'),
      urgency,
      nextChangeMs: Math.min(leftMs, (leftMs % 100) + 1),
    }
  }
  const days = Math.floor(leftMs / dayMs)
  const hours = Math.floor(leftMs / hourMs) % 24
  const minutes = Math.floor(leftMs / minuteMs) % 60
  const seconds = Math.floor(leftMs / secondMs) % 60
  if (days > 0)
    return {
      text: hours === 0 ? `${days} d` : `${days} d ${hours} h`,
      words: hours === 0 ? count(days, 'day') : `${count(days, 'day')} ${count(hours, 'hour')}`,
      urgency,
      nextChangeMs: (leftMs % hourMs) + 1,
    }
  const showsSeconds = leftMs < secondsBelowMs
  const nextChangeMs = (leftMs % (showsSeconds ? secondMs : minuteMs)) + 1
  if (hours > 0)
    return {
      text: `${hours} h ${minutes} min`,
      words: `${count(hours, 'hour')} ${count(minutes, 'minute')}`,
      urgency,
      nextChangeMs,
    }
  return {
    text: [minutes > 0 && `${minutes} min`, showsSeconds && `${seconds} s`].filter(Boolean).join(' '),
    words: minutes > 0 ? count(minutes, 'minute') : count(seconds, 'second'),
    urgency,
    nextChangeMs,
  }
}

/** How long ago something was, in a word or two: `now`, `12 s`, `5 min`, `3 h`, `2 d`. */
export function ago(passedMs: number): string {
  if (passedMs < 2 * secondMs) return t`now`
  if (passedMs < minuteMs) return `${Math.floor(passedMs / secondMs)} s`
  if (passedMs < hourMs) return `${Math.floor(passedMs / minuteMs)} min`
  if (passedMs < dayMs) return `${Math.floor(passedMs / hourMs)} h`
  return `${Math.floor(passedMs / dayMs)} d`
}

const units = {
  day: { one: t`day`, other: t`days` },
  hour: { one: t`hour`, other: t`hours` },
  minute: { one: t`minute`, other: t`minutes` },
  second: { one: t`second`, other: t`seconds` },
} as const

function count(value: number, unit: keyof typeof units): string {
  return `${value} ${plural(value, units[unit])}`
}
