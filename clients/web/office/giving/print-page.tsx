/** The papers to print before a sale: those that lead guests to it, and those that keep it going without a network. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { PaperKind } from '../../../../protocol/office/billing/giving-terms.ts'
import { paperPath } from '../../../core/billing/giving.ts'
import { t } from '../../base/text.ts'
import { TextField } from '../../base/ui/form.tsx'
import { DownloadButton } from '../../documents/download-button.tsx'
import { LocalLinkWarning, Panel } from '../../staff/parts.tsx'
import { SaleFrame } from '../frame/sale-frame.tsx'
import { DonorCredit } from '../letters/donor-credit.tsx'
import '../../giving/office.css'
import { apiOf } from '../../../core/api/index.ts'
import { isCharity } from '../../base/organisation.ts'
import { useLive } from '../../base/ui/use-live.ts'
import { tGuests } from '../../staff/house-words.ts'

export function PrintPage({ saleId }: { readonly saleId: string }): JSX.Element {
  const url = useLive((http) => apiOf(http).showPapers({ id: saleId }), [saleId]).data?.url
  const from = useSignal('')
  const to = useSignal('')
  const offer = (kind: PaperKind, label: string, text: string): JSX.Element => (
    <li>
      <DownloadButton
        label={label}
        path={paperPath(saleId, kind)}
        query={{ from: from.value.trim(), to: to.value.trim() }}
      />
      <p class="hint">{text}</p>
    </li>
  )
  return (
    <SaleFrame saleId={saleId} current="print">
      <Panel title={t`For the room`}>
        <ul class="papers">
          {offer('poster', t`Poster`, t`One page with a large QR code that opens the sale.`)}
          {offer('table-cards', t`Table cards`, t`A card for each lot with its own QR code, two to a page.`)}
        </ul>
        {url && <LocalLinkWarning url={url} />}
        {url && (
          <p class="hint papers-address">{t`The codes lead to ${new URL(url).origin}. Scan one with a phone before you print them all.`}</p>
        )}
      </Panel>
      <Panel title={t`For the storeroom`}>
        <ul class="papers">
          {offer('lot-labels', t`Lot labels`, t`Each lot’s number, title and QR code, 14 to a page.`)}
          {!isCharity() &&
            offer(
              'consignment-receipts',
              t`Consignment receipts`,
              t`For each consignor to sign: their lots, reserves and commission.`,
            )}
        </ul>
      </Panel>
      <DonorCredit saleId={saleId} />
      <Panel title={t`In case the network fails`}>
        <ul class="papers">
          {offer(
            'bid-sheets',
            t`Bid sheets`,
            tGuests`A page for each lot, on which guests write their bids.`,
          )}
          {offer(
            'auctioneers-book',
            t`Auctioneer’s book`,
            t`All lots with their estimates and reserves, and boxes for the results.`,
          )}
          {offer(
            'paddle-list',
            t`Paddle list`,
            tGuests`Who has which paddle, and spare lines for late guests.`,
          )}
        </ul>
      </Panel>
      <Panel title={t`Print only some lots`}>
        <div class="field-pair">
          <TextField label={t`From lot`} name="from" value={from} optional />
          <TextField label={t`To lot`} name="to" value={to} optional />
        </div>
      </Panel>
    </SaleFrame>
  )
}
