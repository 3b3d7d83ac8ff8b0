/** A sale's sections with their times: as a filter for guests, and as the next close on the projector. */
import type { JSX } from 'preact'
import type { SectionSummary } from '../../../protocol/sales/browsing.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { findSection } from '../auction/sale-words.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Countdown } from '../base/ui/countdown.tsx'
import { momentInWords } from '../base/words.ts'
import './evening.css'
import { hasAuctioneer } from '../../../protocol/sales/sale-kinds.ts'
import { callRoute } from '../../core/api/call.ts'
import { type Live, useLive } from '../base/ui/use-live.ts'

const soonMs = 12 * 3_600_000

/** Leaves out the date of a time that is near, and then also the zone if the reader's clock agrees with it. */
export function describeTime(atMs: number, nowMs: number, timeZone?: string): string {
  if (Math.abs(atMs - nowMs) > soonMs) return momentInWords(atMs, timeZone)
  const isSameClock = momentInWords(atMs, timeZone, 'minute') === momentInWords(atMs, undefined, 'minute')
  return momentInWords(atMs, timeZone, isSameClock ? 'minute' : 'zonedMinute')
}

export const nameSection = (sale: SaleBody, id: string | undefined): string =>
  findSection(sale, id)?.title ?? t`Other lots`

export function SectionTime({
  sale,
  summary,
}: {
  readonly sale: SaleBody
  readonly summary: SectionSummary
}): JSX.Element {
  const nowMs = useApp().session.serverNowMs()
  const { closesAt, count, id, over, scheduled } = summary
  const at = (atMs: number): string => describeTime(atMs, nowMs, sale.timeZone)
  const inherited = closesAt !== undefined || hasAuctioneer(sale) ? sale.opensAt : undefined
  const { opensAt = inherited } = findSection(sale, id) ?? {}
  const start = scheduled === count && opensAt !== undefined && opensAt > nowMs && at(opensAt)
  if (over === count) return <span>{t`Bidding is over`}</span>
  if (closesAt === undefined) return <span>{[t`Live auction`, start].filter(Boolean).join(' · ')}</span>
  if (sale.pausedAt !== undefined) return <span>{t`Paused`}</span>
  if (start) return <span>{`${t`Opens`}: ${start}`}</span>
  return (
    <span>
      {`${t`Closes`}: ${at(closesAt)}`}{' '}
      {closesAt - nowMs < soonMs && <Countdown to={closesAt} words={(left) => t`${left} left`} />}
    </span>
  )
}

interface SectionFilterProps {
  readonly sale: SaleBody
  readonly summaries: readonly SectionSummary[]
  readonly chosen: string
  readonly choose: (section: string) => void
}

/** Pressing the chosen section again shows all lots. */
export function SectionFilter({ sale, summaries, chosen, choose }: SectionFilterProps): JSX.Element {
  return (
    <fieldset class="section-filter" aria-label={t`Sections`}>
      {summaries.map((summary) => (
        <button
          key={summary.id}
          type="button"
          aria-pressed={summary.id === chosen}
          onClick={() => choose(summary.id === chosen ? '' : summary.id)}
        >
          <strong dir="auto">{nameSection(sale, summary.id)}</strong>{' '}
          <SectionTime sale={sale} summary={summary} />
        </button>
      ))}
      {chosen !== '' && <button type="button" onClick={() => choose('')}>{t`Show all sections`}</button>}
    </fieldset>
  )
}

export function useSectionSummaries(id: string): Live<readonly SectionSummary[]> {
  return useLive(
    async (http) => (await callRoute(http, 'GET /sales/:id/index', { id })).summary.sections ?? [],
    [id],
  )
}

/** The section that closes next. */
export function NextClose({ sale }: { readonly sale: SaleBody }): JSX.Element | null {
  const [summary] = (useSectionSummaries(sale.id).data ?? [])
    .filter(({ closesAt }) => closesAt !== undefined)
    .sort((one, other) => (one.closesAt ?? 0) - (other.closesAt ?? 0))
  if (summary === undefined) return null
  return (
    <p class="section-next">
      <bdi>{nameSection(sale, summary.id)}</bdi> <SectionTime sale={sale} summary={summary} />
    </p>
  )
}
