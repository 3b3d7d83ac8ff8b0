/** The arrangement of a lot's page: pictures, heading and bidding first, then the description and the folded terms. */

import type { ComponentChildren, JSX } from 'preact'
import { useMemo, useState } from 'preact/hooks'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { Later } from '../base/ui/later.tsx'
import { Terms } from '../base/ui/terms.tsx'
import { useModule } from '../base/ui/use-module.ts'
import { useTitle } from '../base/ui/use-title.ts'
import { momentInWords } from '../base/words.ts'
import { Description } from './description.tsx'
import { DonatedBy } from './donated-by.tsx'
import { estimateOf } from './lot-description.ts'
import { LotLinks } from './lot-links.tsx'
import { Pictures } from './pictures.tsx'
import './bidding.css'
import './bid-bar.css'
import './lot.css'

interface LotLayoutProps {
  readonly auction: AuctionView
  /** Absent for a standalone auction. */
  readonly sale: SaleBody | undefined
  /** Shown under the heading. */
  readonly side: ComponentChildren
  /** Shown above the description. */
  readonly notes?: ComponentChildren
  /** Shown after the terms. */
  readonly children?: ComponentChildren
}

export function LotLayout({ auction, sale, side, notes, children }: LotLayoutProps): JSX.Element {
  const { closingGroup, currency, item, tags, title } = auction
  useTitle(title)
  const number = lotOfId(auction.id)?.number
  const estimate = estimateOf(auction)
  const group = useModule(closingGroup !== undefined && !auction.live, () => import('./closing-group.tsx'))
  const hasDeadline = !auction.live && (auction.status === 'open' || auction.status === 'scheduled')
  // These do not change with a bid, and bids can come ten times per second.
  const pictures = useMemo(() => <Pictures item={item} />, [item])
  const description = useMemo(
    () => <Description item={item} currency={currency} isTextOnly />,
    [item, currency],
  )
  return (
    <article class="page lot-page pins-bid">
      <LotLinks auction={auction} sale={sale} />
      {pictures}
      <div class="lot-offer">
        <div>
          {number !== undefined && <p class="lot-number">{t`Lot ${number}`}</p>}
          <h1 dir="auto">{title}</h1>
          {estimate !== undefined && <p class="lot-estimate">{t`Estimate ${estimate}`}</p>}
          {hasDeadline && (
            <p class="lot-estimate">{t`Closes ${momentInWords(auction.closesAt, sale?.timeZone)}`}</p>
          )}
        </div>
        <Later>{side}</Later>
      </div>
      <div class="lot-details">
        <Later>
          {group && sale && closingGroup && (
            <group.ClosingGroup saleId={sale.id} number={number} closingGroup={closingGroup} />
          )}
          {notes}
          {sale?.showsDonors && <DonatedBy id={auction.id} />}
          {description}
          {tags.length > 0 && (
            <p class="lot-tags">
              {tags.map((tag) => (
                <a key={tag} class="tag" href={hashOf({ page: 'list', filter: { status: 'open', tag } })}>
                  {tag}
                </a>
              ))}
            </p>
          )}
        </Later>
        <Later>
          <LotTerms auction={auction} sale={sale} />
        </Later>
        <Later>{children}</Later>
      </div>
    </article>
  )
}

function LotTerms({ auction, sale }: Pick<LotLayoutProps, 'auction' | 'sale'>): JSX.Element {
  const [wasOpened, setOpened] = useState(false)
  const code = useModule(wasOpened, () => import('./lot-terms.ts'))
  return (
    <div>
      {sale?.consignorsMayBid && <p>{t`Consignors may bid on their own lots`}</p>}
      {sale?.showsCollection && sale.collection !== undefined && (
        <details class="lot-fold" open>
          <summary>{t`Where to collect`}</summary>
          <p dir="auto">{sale.collection}</p>
        </details>
      )}
      <details class="lot-fold" onToggle={() => setOpened(true)}>
        <summary>{t`How bidding works`}</summary>
        {code && <Terms rows={code.listTerms(auction, sale)} />}
      </details>
      {sale?.conditions !== undefined && (
        <details class="lot-fold">
          <summary>{t`Conditions of sale`}</summary>
          <p dir="auto">{sale.conditions}</p>
        </details>
      )}
    </div>
  )
}
