/**
 * A live sale's page in the weeks before its first call: the date, and how to take part. Source: docs/internals/spec.md LIVE17.
 */
import type { JSX, RefObject } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { DateTile, describeStart } from '../auction/sale-date.tsx'
import { findRostrumTime } from '../auction/sale-progress.ts'
import { countdown } from '../base/countdown.ts'
import { t } from '../base/text.ts'
import { useTick } from '../base/ui/countdown.tsx'
import type { ShownLots } from './shown-lots.ts'
import './ahead.css'

const dayMs = 86_400_000
const checkEveryMs = 10_000

/** Whether it is too early to feature a live lot that waits for its call. */
export function useIsBeforeRostrum(sale: SaleBody, lots: ShownLots): boolean {
  const atMs = findRostrumTime(sale, lots.summary?.live, lots.front()?.section)
  return useTick(
    (nowMs) => ({
      isBefore: nowMs < atMs,
      nextChangeMs: nowMs < atMs ? Math.min(atMs - nowMs, dayMs) : dayMs,
    }),
    (reading) => reading.isBefore,
    [atMs],
  ).isBefore
}

/** Keeps the catalogue where a reader who has scrolled down to it sees it, when the rostrum appears above it. */
export function useSteadyCatalogue(isAhead: boolean): RefObject<HTMLElement | null> {
  const page = useRef<HTMLElement>(null)
  const measure = (): number | undefined =>
    page.current?.querySelector('.lot-cards')?.getBoundingClientRect().top
  const wasAhead = useRef(isAhead)
  // A render comes before its changes to the document.
  const before = wasAhead.current !== isAhead && window.scrollY > 0 ? measure() : undefined
  useLayoutEffect(() => {
    wasAhead.current = isAhead
    if (before !== undefined && before < window.innerHeight / 2)
      window.scrollBy(0, (measure() ?? before) - before)
  }, [isAhead])
  return page
}

function describeWait({ opensAt, pausedAt }: SaleBody, nowMs: number): string | undefined {
  if (pausedAt !== undefined) return t`Paused`
  if (opensAt === undefined || opensAt <= nowMs) return undefined
  // The hours are noise while whole days remain.
  const leftMs = opensAt - nowMs
  return t`Starts in ${countdown(leftMs > 2 * dayMs ? leftMs - (leftMs % dayMs) : leftMs).words}`
}

export function SaleDate({ sale }: { readonly sale: SaleBody }): JSX.Element {
  const { wait } = useTick(
    (nowMs) => ({ wait: describeWait(sale, nowMs), nextChangeMs: checkEveryMs }),
    (reading) => reading.wait,
    [sale],
  )
  return (
    <div class="ahead-date">
      <DateTile sale={sale} />
      <p>
        <strong>{describeStart(sale)}</strong> <span>{[wait, sale.place].filter(Boolean).join(' · ')}</span>
      </p>
    </div>
  )
}

/** Stands for the steps on a phone. */
export const StepsInBrief = (): JSX.Element => (
  <p class="ahead-brief">{t`Bid in advance now, or live on the day.`}</p>
)

export function Steps(): JSX.Element {
  const steps = [
    [t`Register`, t`You get a paddle for this sale.`],
    [t`Bid in advance`, t`We bid for you, up to your maximum.`],
    [t`Or bid live`, t`Come back to this page on the day.`],
  ]
  return (
    <ol class="ahead-steps" aria-label={t`How bidding works`}>
      {steps.map(([title, text]) => (
        <li key={title}>
          <strong>{title}</strong> <span>{text}</span>
        </li>
      ))}
    </ol>
  )
}
