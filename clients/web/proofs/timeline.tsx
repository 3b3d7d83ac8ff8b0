/**
 * Shows ledger entries on the proof pages.
 *
 * A proof mark always reflects this browser's own check, and gives the result in words as well as colour.
 * Source: docs/internals/spec.md AUDIT3.
 */
import type { ComponentChildren, JSX } from 'preact'
import type { PricedLot } from '../../../protocol/auctions/lot-prices.ts'
import { detailsOf, type OpenedEntry } from '../../../protocol/ledger/entry.ts'
import { listDescriptions, type Promised, readItem, versionOf } from '../../../protocol/ledger/promised.ts'
import { bidMoney } from '../base/bid-money.ts'
import { money } from '../base/money-text.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { Icon } from '../base/ui/icon.tsx'
import { useTitle } from '../base/ui/use-title.ts'
import { utc } from './parts.ts'
import './proofs.css'

const amounts = ['amount', 'price', 'askingBid', 'hammerPrice', 'openingBid', 'buyNow', 'reserve', 'total']
/** The other events are those of the books, which hold totals. */
const biddingEvents =
  /^(auction_|bid_|asking_|maximum_|terms_recorded|lot_(reopened|changed)|(outbid|leading|won|lost)$)/
const ids = ['actor', 'object', 'auctionId', 'bidderId', 'sellerId', 'saleId', 'bookId']
/** Longer timelines need `martillo audit`. */
export const linesMax = 2_000

type Line = OpenedEntry & { readonly fault?: string }

export function ProofPage({
  title,
  children,
}: {
  readonly title: string
  readonly children: ComponentChildren
}): JSX.Element {
  useTitle(title)
  return (
    <section class="page proofs">
      <div class="page-head">
        <h1>{title}</h1>
      </div>
      {children}
    </section>
  )
}

interface TimelineProps {
  readonly lines: readonly Line[]
  /** The id being audited. It is left out of the lines, and other ids become links. */
  readonly id?: string | undefined
  /** For lines that do not include the lot's terms. */
  readonly lot?: PricedLot | undefined
}

export function Timeline({ lines, id, lot }: TimelineProps): JSX.Element {
  const lots = new Map<unknown, PricedLot>()
  for (const { event } of lines) {
    const multiplier = Number(event['multiplier'] ?? lots.get(event['auctionId'])?.multiplier ?? 1)
    if ('currency' in event) lots.set(event['auctionId'], { currency: String(event['currency']), multiplier })
  }
  return (
    <ol class="panel proof-lines">
      {lines.slice(0, linesMax).map((line, at) => (
        <Entry key={at} line={line} id={id} lot={lot ?? lots.get(line.event['auctionId'])} />
      ))}
    </ol>
  )
}

const formatValue = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value))

function Entry({ line, id, lot }: Omit<TimelineProps, 'lines'> & { readonly line: Line }): JSX.Element {
  const { event, fault, position } = line
  function showValue(name: string, value: unknown): ComponentChildren {
    if (id !== undefined && ids.includes(name))
      return <a href={hashOf({ page: 'audit', id: String(value).split('/')[0] ?? '' })}>{String(value)}</a>
    if (typeof value !== 'number') return formatValue(value)
    if (name === 'closesAt') return utc(value)
    if (lot === undefined || !amounts.includes(name)) return String(value)
    return name !== 'total' && biddingEvents.test(event.type)
      ? bidMoney(value, lot)
      : money(value, lot.currency)
  }
  const isVerified = fault === undefined
  return (
    <li>
      <div class="proof-head">
        <strong>{String(event['act'] ?? event.type)}</strong>
        <span class="hint">{`${utc(event.atMs)} · #${position}`}</span>
        <span class={isVerified ? 'proof-mark' : 'proof-mark proof-failed'}>
          <Icon name={isVerified ? 'check' : 'alert'} />
          {isVerified ? t`Verified` : t`Not verified`}
        </span>
      </div>
      {!isVerified && <p class="fault">{fault}</p>}
      <dl>
        {detailsOf(event)
          .filter(([name, value]) => value !== id || name === 'actor')
          .map(([name, value]) => (
            <div key={name}>
              <dt>{name}</dt>
              <dd>{showValue(name, value)}</dd>
            </div>
          ))}
      </dl>
    </li>
  )
}

function listLotTexts({ event }: OpenedEntry): readonly string[] {
  const item = readItem(event)
  const { description: _, ...details } = typeof item === 'string' ? {} : Object(item)
  const facts = Object.entries(details).map(([name, value]) => `${name}: ${formatValue(value)}`)
  return [...listDescriptions(item), ...(facts.length === 0 ? [] : [facts.join('\n')])]
}

/** What a receipt proves about the lot and the conditions of sale. Texts are shown exactly as the ledger has them. */
export function PromisedTexts({ conditions, lot }: Promised): JSX.Element {
  const quote = (text: string): JSX.Element => (
    <blockquote class="panel proof-text" dir="auto">
      {text}
    </blockquote>
  )
  const conditionsText = conditions?.event['conditions']
  return (
    <>
      {lot && (
        <>
          <h2>{t`The lot when the bid was placed (version ${versionOf(lot.event)})`}</h2>
          {listLotTexts(lot).map(quote)}
          <Timeline lines={[lot]} />
        </>
      )}
      {conditions && (
        <>
          <h2>{t`The conditions of sale when the bid was placed (version ${versionOf(conditions.event)})`}</h2>
          {typeof conditionsText === 'string' && quote(conditionsText)}
          <Timeline lines={[conditions]} />
        </>
      )}
    </>
  )
}
