/**
 * Shows ledger entries on the proof pages.
 *
 * A proof mark always reflects this browser's own check, and gives the result in words as well as colour.
 * Source: docs/internals/spec.md AUDIT3.
 */
import type { ComponentChildren, JSX } from 'preact'
import type { PricedLot } from '../../../protocol/auctions/lot-prices.ts'
import { isId } from '../../../protocol/ids.ts'
import { detailsOf, type OpenedEntry } from '../../../protocol/ledger/entry.ts'
import { maskEvent } from '../../../protocol/ledger/masked-subjects.ts'
import { listDescriptions, type Promised, readItem, versionOf } from '../../../protocol/ledger/promised.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { Icon } from '../base/ui/icon.tsx'
import { useTitle } from '../base/ui/use-title.ts'
import { describeFact, describeValue, nameEvent, nameField, readPricing, utc } from './entry-words.ts'
import { trustedKeys } from './parts.ts'
import './proofs.css'

const ids = ['actor', 'object', 'auctionId', 'bidderId', 'sellerId', 'saleId', 'bookId']

/** Longer timelines need `martillo audit`. */
const linesMax = 2_000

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

/** Goes with a failure, which the reader's own keys may have caused. */
export function SavedKeysHint(): JSX.Element | null {
  if (trustedKeys.read() === undefined) return null
  return (
    <p class="hint">
      {t`This browser checks proofs with the keys that you saved. They may be out of date.`}{' '}
      <a href={hashOf({ page: 'verify' })}>{t`Set trusted keys`}</a>
    </p>
  )
}

/** The currency and units of each lot whose terms are among the lines, which are oldest first. */
export function findPricing(lines: readonly Line[]): ReadonlyMap<unknown, PricedLot> {
  const lots = new Map<unknown, PricedLot>()
  for (const { event } of lines) {
    const multiplier = Number(event['multiplier'] ?? lots.get(event['auctionId'])?.multiplier ?? 1)
    if ('currency' in event) lots.set(event['auctionId'], { currency: String(event['currency']), multiplier })
  }
  return lots
}

interface TimelineProps {
  readonly lines: readonly Line[]
  /** For lines that do not include the lot's terms. */
  readonly lot?: PricedLot | undefined
}

export function Timeline({ lines, lot }: TimelineProps): JSX.Element {
  const lots = findPricing(lines)
  return (
    <ol class="panel proof-lines">
      {lines.slice(0, linesMax).map((line, at) => (
        <li key={at}>
          <Entry
            line={{ ...line, event: maskEvent(line.event) }}
            lot={lot ?? lots.get(line.event['auctionId'])}
          />
        </li>
      ))}
      {lines.length > linesMax && (
        <li class="hint">{t`Only some entries are shown. Use “martillo audit” to list or export them all.`}</li>
      )}
    </ol>
  )
}

export function ProofMark({ isVerified }: { readonly isVerified: boolean }): JSX.Element {
  return (
    <span class={isVerified ? 'proof-mark' : 'proof-mark proof-failed'}>
      <Icon name={isVerified ? 'check' : 'alert'} />
      {isVerified ? t`Verified` : t`Not verified`}
    </span>
  )
}

interface EntryProps extends Pick<TimelineProps, 'lot'> {
  readonly line: Line
  /** The id being audited. It is left out of the line, and other ids become links. */
  readonly id?: string
}

export function Entry({ line, id, lot }: EntryProps): JSX.Element {
  const { event, fault, position } = line
  // An auditor compares the page with an export, so an audit keeps the ledger's own names.
  const isAudit = id !== undefined
  function showValue(name: string, value: unknown): ComponentChildren {
    const [linked] = String(value).split('/')
    if (isAudit && ids.includes(name) && isId(linked))
      return <a href={hashOf({ page: 'audit', id: linked })}>{String(value)}</a>
    if (!isAudit || typeof value === 'number')
      return describeValue(name, value, { event, lot: lot ?? readPricing(event) })
    return typeof value === 'string' ? value : JSON.stringify(value)
  }
  const title = String(event['act'] ?? event.type)
  const isVerified = fault === undefined
  return (
    <>
      <div class="proof-head">
        <strong>{isAudit ? title : nameEvent(title)}</strong>
        <span class="hint">{`${utc(event.atMs)} · #${position}`}</span>
        <ProofMark isVerified={isVerified} />
      </div>
      {!isVerified && <p class="fault">{fault}</p>}
      <dl>
        {detailsOf(event)
          .filter(([name, value]) => value !== id || name === 'actor')
          // A lot that closes with its sale has no duration of its own.
          .filter(([name, value]) => isAudit || name !== 'durationMs' || value !== 0)
          .map(([name, value]) => (
            <div key={name}>
              <dt>{isAudit ? name : nameField(name)}</dt>
              <dd>{showValue(name, value)}</dd>
            </div>
          ))}
      </dl>
    </>
  )
}

function listLotTexts({ event }: OpenedEntry): readonly string[] {
  const item = readItem(event)
  const { description: _, ...details } = typeof item === 'string' ? {} : Object(item)
  const source = { event, lot: readPricing(event) }
  const facts = Object.entries(details).map(([name, value]) => describeFact(name, value, source))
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
