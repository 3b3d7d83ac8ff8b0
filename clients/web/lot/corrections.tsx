/** The dated corrections of a lot, and the earlier bidder's way out. It is loaded only for a lot or sale that was edited. */

import type { JSX } from 'preact'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { VersionsBody } from '../../../protocol/ledger/answers.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { callRoute } from '../../core/api/call.ts'
import { allPages } from '../base/all-pages.ts'
import { bidMoney } from '../base/bid-money.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { Button } from '../base/ui/button.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { momentInWords } from '../base/words.ts'
import { Description } from './description.tsx'
import type { LotFeed } from './lot-feed.ts'
import './corrections.css'

type Correction = NonNullable<AuctionView['corrections']>[number]
type Version = VersionsBody['versions'][number]

const fieldWords: Readonly<Record<string, string>> = {
  title: t`Title`,
  item: t`Description or pictures`,
  tags: t`Tags`,
  reserve: t`Reserve`,
  openingBid: t`Opening bid`,
  buyNow: t`Buy-now price`,
  multiplier: t`Quantity`,
  opensAt: t`Opening or closing time`,
  durationMs: t`Opening or closing time`,
  closingGroup: t`Opening or closing time`,
}

export function CorrectionList({
  auction,
  timeZone,
}: {
  readonly auction: AuctionView
  readonly timeZone: string | undefined
}): JSX.Element | null {
  const { corrections = [], id } = auction
  const versions = useLive(
    async (http) => {
      const [oldest] = corrections
      if (oldest === undefined) return []
      const pages = await allPages<number, VersionsBody>(({ after }) =>
        callRoute(http, 'GET /auctions/:id/versions', { id, query: { after: after ?? oldest.version - 2 } }),
      )
      return pages.flatMap((page) => page.versions)
    },
    [corrections.at(-1)?.version],
  )
  if (corrections.length === 0) return null
  return (
    <section class="panel corrections" aria-labelledby="corrections-title">
      <h2 id="corrections-title">{t`Corrections`}</h2>
      <ol aria-live="polite">
        {corrections.toReversed().map((one) => (
          <Entry
            key={one.version}
            correction={one}
            timeZone={timeZone}
            before={versions.data?.find(({ version }) => version === one.version - 1)}
          />
        ))}
      </ol>
    </section>
  )
}

function Entry({
  correction,
  before,
  timeZone,
}: {
  readonly correction: Correction
  readonly timeZone: string | undefined
  readonly before: Version | undefined
}): JSX.Element {
  const { at, fields, reason } = correction
  const names = new Set(fields.map((field) => fieldWords[field] ?? t`Bidding terms`))
  return (
    <li>
      <p>
        <strong>
          <time dateTime={new Date(at).toJSON()}>{momentInWords(at, timeZone)}</time>
        </strong>
        {` · ${[...names].join(', ')}`}
      </p>
      {reason !== undefined && <p dir="auto">{reason}</p>}
      {correction.voidsBids && (
        <p>{t`Any sealed or absentee bid placed before this change no longer counts.`}</p>
      )}
      {before && <Before fields={fields} version={before} />}
    </li>
  )
}

function Before({
  fields,
  version,
}: {
  readonly fields: readonly string[]
  readonly version: Version
}): JSX.Element | null {
  const { buyNow, currency, multiplier = 1, openingBid, title } = version
  const rows = Object.entries({
    title,
    multiplier,
    openingBid: bidMoney(openingBid, version),
    buyNow: buyNow === undefined ? '–' : bidMoney(buyNow, version),
  }).filter(([field]) => fields.includes(field))
  if (rows.length === 0 && !fields.includes('item')) return null
  return (
    <details class="details">
      <summary>{t`What it said before`}</summary>
      <blockquote>
        {rows.map(([field, value]) => (
          <p key={field}>
            {`${fieldWords[field]}: `}
            <bdi>{value}</bdi>
          </p>
        ))}
        {fields.includes('item') && (
          <>
            <Description item={version.item} currency={currency} />
            <p class="corrections-none">{t`There was no description.`}</p>
          </>
        )}
      </blockquote>
    </details>
  )
}

/** Tells a bidder that their bid is older than a correction. */
export function EarlierBid({ feed }: { readonly feed: LotFeed }): JSX.Element | null {
  const { auction, pending, you } = feed.state.value
  const { corrected } = you
  if (auction === undefined || corrected === undefined) return null
  const { id, price } = auction
  const saleId = lotOfId(id)?.saleId
  const keepsPrice = you.status === 'winning' && price !== null
  const mayWithdraw = corrected.mayWithdraw === true && !(keepsPrice && you.maxBid === price)
  return (
    <div class="panel earlier-bid" role="status">
      {corrected.version !== undefined && <strong>{t`This lot was corrected after you bid.`}</strong>}
      {corrected.conditionsVersion !== undefined && saleId !== undefined && (
        <p>
          <strong>{t`The conditions of sale changed after you bid.`}</strong>{' '}
          <a href={hashOf({ page: 'sale', id: saleId })}>{t`Read the conditions`}</a>
        </p>
      )}
      {corrected.isVoid && (
        <p>{t`Your bid no longer counts. Please bid again if you are still interested.`}</p>
      )}
      {mayWithdraw && (
        <>
          <p>
            {keepsPrice
              ? t`We keep bidding for you up to your maximum, unless you withdraw the unused part. Your bid of ${bidMoney(price, auction)} stands either way.`
              : t`You may withdraw your bid.`}
          </p>
          {/* The bid box has the button for sealed and absentee bids, except while the lot is paused. */}
          {(keepsPrice || auction.status === 'paused') && (
            <Button
              class="button button-wide"
              isBusy={pending !== undefined}
              onPress={() => void feed.requests.withdraw()}
            >
              {keepsPrice ? t`Withdraw the unused part` : t`Withdraw your bid`}
            </Button>
          )}
        </>
      )}
    </div>
  )
}
