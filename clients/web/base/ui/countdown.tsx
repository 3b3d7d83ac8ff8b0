/** Things that change with the server's clock. They share the app's one timer. */
import type { JSX } from 'preact'
import { useLayoutEffect, useState } from 'preact/hooks'
import { countdown } from '../countdown.ts'
import { t } from '../text.ts'
import { useLotApp } from './app-context.ts'

/**
 * Returns what `read` computes from the server's time, and renders again when `key` changes. `nextChangeMs` says
 * when to look again. `inputs` are the values that `read` depends on.
 */
export function useTick<Reading extends { readonly nextChangeMs: number }>(
  read: (serverNowMs: number) => Reading,
  key: (reading: Reading) => unknown,
  inputs: readonly unknown[],
): Reading {
  const { session, ticker } = useLotApp()
  const reading = read(session.serverNowMs())
  const [, setKey] = useState(key(reading))
  useLayoutEffect(
    () =>
      ticker.add((nowMs) => {
        const next = read(nowMs)
        setKey(key(next))
        return next.nextChangeMs
      }),
    [ticker, ...inputs],
  )
  return reading
}

interface CountdownProps {
  /** Epoch ms on the server's clock. */
  readonly to: number
  /** Puts the time left into a sentence, such as "Opens in 42 min". */
  readonly words?: (left: string) => string
  /** Shown when the time is up. Default: "Closing". */
  readonly over?: string
  /** Keeps the ordinary colour near the end. */
  readonly calm?: boolean
  readonly class?: string
}

export function Countdown({ to, words, over, calm, class: more = '' }: CountdownProps): JSX.Element {
  const { text, urgency } = useTick(
    (nowMs) => countdown(to - nowMs),
    (left) => left.text,
    [to],
  )
  return (
    <span
      class={`countdown ${more}`}
      translate={urgency === 'over' || words !== undefined}
      data-urgency={calm ? 'calm' : urgency}
    >
      {urgency === 'over' ? (over ?? t`Closing`) : (words?.(text) ?? text)}
    </span>
  )
}
