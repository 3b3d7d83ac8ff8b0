/**
 * A bidder's receipt, and why the bid lost.
 *
 * A receipt is shown and offered for download only after it was verified here. Source: docs/internals/spec.md LEDGER8.
 */

import type { JSX } from 'preact'
import { asBidOn } from '../../../protocol/auctions/lot-prices.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { readPolicy } from '../../../protocol/ledger/checkpoint.ts'
import { verifyText } from '../../../protocol/ledger/verify.ts'
import { callRoute } from '../../core/api/call.ts'
import type { HouseHttp } from '../../core/index.ts'
import { ProblemError } from '../../core/index.ts'
import { bidMoney } from '../base/bid-money.ts'
import { InputError } from '../base/errors.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { Loaded } from '../base/ui/load.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { readPricing } from './entry-words.ts'
import { browserCrypto, download, faultSentence, trustedKeys } from './parts.ts'
import { PromisedTexts, ProofPage, SavedKeysHint, Timeline } from './timeline.tsx'

const reasons: Readonly<Record<string, string>> = {
  BID5: t`A later bid beat your limit.`,
  BID6: t`Another bidder had already set a limit that beat your bid.`,
  BID7: t`Another bidder set the same limit before you, and the earlier bid wins a tie.`,
  BUYNOW1: t`The lot was bought at its buy-now price.`,
  RESERVE2: t`No bid reached the reserve.`,
  CLOSE5: t`The auction was cancelled.`,
  SEALED1: t`Another sealed bid was better, or was equal and placed earlier.`,
  UNITS1: t`All units went to bids ranked above yours.`,
  UNITS3: t`There were not enough bids to cover all units.`,
}

/** Returns null if the bid has no receipt yet. */
async function loadReceipts(http: HouseHttp, id: AuctionId) {
  try {
    const view = await http.auction(id)
    const { lost, receipt } = await callRoute(http, 'GET /auctions/:id/outcome', { id })
    const keys = trustedKeys.read() ?? (await callRoute(http, 'GET /ledger')).policy
    const policy = readPolicy(browserCrypto.sha256, keys)
    const verify = async (text: string) => ({ text, ...(await verifyText(browserCrypto, policy, text)) })
    const own = await verify(receipt)
    return {
      lot: readPricing(own.promised?.lot?.event) ?? asBidOn(view),
      loweredTo: view.you?.hasLowered ? view.you.maxBid : undefined,
      title: view.title,
      keys,
      own,
      rival: lost && { rule: lost.rule, ...(await verify(lost.receipt)) },
    }
  } catch (error) {
    if (error instanceof ProblemError && error.problem.code === 'not_found') return null
    throw new InputError(faultSentence(error))
  }
}

export function ReceiptPage({ id }: { readonly id: AuctionId }): JSX.Element {
  const receipts = useLive((http) => loadReceipts(http, id), [id])
  return (
    <ProofPage title={t`Your receipt`}>
      <Loaded from={receipts}>
        {(found) =>
          found === null ? (
            <p class="panel" role="status">
              {t`There is no receipt yet. An absentee bid gets one when the lot opens, and a sealed bid when the auction closes.`}
            </p>
          ) : (
            <Receipts id={id} {...found} />
          )
        }
      </Loaded>
      {receipts.error !== undefined && <SavedKeysHint />}
    </ProofPage>
  )
}

type ReceiptsProps = NonNullable<Awaited<ReturnType<typeof loadReceipts>>> & { readonly id: AuctionId }

function Receipts({ id, lot, loweredTo, keys, own, rival, title }: ReceiptsProps): JSX.Element {
  const amount = own.entries[0]?.event['amount']
  const showReceipt = ({ entries, text }: typeof own, name: string): JSX.Element => (
    <>
      <Timeline lines={entries} lot={lot} />
      <div>
        <button type="button" class="button" onClick={() => download(`${id}-${name}.tlog-proof`, [text])}>
          {t`Save this receipt`}
        </button>
      </div>
    </>
  )
  return (
    <div class="proof-result">
      <p>
        <a href={hashOf({ page: 'auction', id })}>{title}</a>
      </p>
      <h2>{t`Your last bid`}</h2>
      {typeof amount === 'number' && (
        <p>{t`This receipt proves that your bid of ${bidMoney(amount, lot)} was recorded.`}</p>
      )}
      {typeof amount === 'number' && loweredTo !== undefined && loweredTo < amount && (
        <p>{t`You later lowered your maximum to ${bidMoney(loweredTo, lot)}. This receipt does not show that.`}</p>
      )}
      {showReceipt(own, 'bid')}
      {rival && (
        <>
          <h2>{t`Why your bid did not win`}</h2>
          <p>
            {reasons[rival.rule]} {t`(Rule ${rival.rule})`}
          </p>
          {showReceipt(rival, 'rival')}
        </>
      )}
      <PromisedTexts {...own.promised} />
      <p class="hint">
        {t`With your receipt and the auction house’s public keys, anyone can verify your bid independently. The receipt shows your maximum bid.`}
      </p>
      <div class="form-end">
        <button type="button" class="button" onClick={() => download('house.keys', [keys])}>
          {t`Save the keys`}
        </button>
        <a class="button" href={hashOf({ page: 'verify' })}>{t`Check a proof`}</a>
      </div>
    </div>
  )
}
