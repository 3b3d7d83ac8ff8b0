/**
 * A bidder's receipt, and why its bid lost.
 *
 * Invariant: a receipt is shown and offered for download only after it was verified here. Source: docs/reference/spec.md LEDGER8.
 */
import type { AuctionId } from '../../../protocol/ids.ts'
import type { LedgerBody, OutcomeBody } from '../../../protocol/ledger/answers.ts'
import { readPolicy } from '../../../protocol/ledger/checkpoint.ts'
import { verifyText } from '../../../protocol/ledger/verify.ts'
import { ProblemError } from '../../core/index.ts'
import type { App, View } from '../base/app.ts'
import { button, h, setText } from '../base/dom.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import {
  browserCrypto,
  download,
  faultSentence,
  promisedParts,
  proofPage,
  timeline,
  trustedKeys,
} from './parts.ts'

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

export function receiptPage({ http }: App, id: string): View {
  const status = h('p', { role: 'status' }, t`Checking…`)
  const result = h('div', { class: 'proof-result' })
  async function load(): Promise<void> {
    const { currency, title } = await http.auction(id as AuctionId)
    const { lost, receipt } = await http.get<OutcomeBody>(`/auctions/${encodeURIComponent(id)}/outcome`)
    const keys = trustedKeys.read() ?? (await http.get<LedgerBody>('/ledger')).policy
    const shown = async (text: string, name: string): Promise<readonly Node[]> => {
      const { entries, promised } = await verifyText(
        browserCrypto,
        readPolicy(browserCrypto.sha256, keys),
        text,
      )
      return [
        timeline(entries, { currency }),
        h(
          'div',
          {},
          button(t`Save this receipt`, () => download(`${id}-${name}.tlog-proof`, [text])),
        ),
        ...(name === 'bid' ? promisedParts(promised) : []),
      ]
    }
    result.append(h('h2', {}, t`Your last bid`), ...(await shown(receipt, 'bid')))
    if (lost !== undefined)
      result.append(
        h('h2', {}, t`Why your bid did not win`),
        h('p', {}, reasons[lost.rule], ' ', t`(Rule ${lost.rule})`),
        ...(await shown(lost.receipt, 'rival')),
      )
    const check = h('a', { class: 'button', href: hashOf({ page: 'verify' }) }, t`Check a proof`)
    result.append(
      h(
        'p',
        { class: 'hint' },
        t`With your receipt and the auction house’s public keys, anyone can verify your bid independently. The receipt shows your maximum bid.`,
      ),
      h(
        'div',
        { class: 'form-end' },
        button(t`Save the keys`, () => download('house.keys', [keys])),
        check,
      ),
    )
    status.replaceChildren(h('a', { href: hashOf({ page: 'auction', id }) }, title))
  }
  load().catch((error: unknown) => {
    const isMissing = error instanceof ProblemError && error.problem.code === 'not_found'
    setText(
      status,
      isMissing
        ? t`There is no receipt yet. An absentee bid gets one when the lot opens, and a sealed bid when the auction closes.`
        : faultSentence(error),
    )
  })
  return proofPage(t`Your receipt`, status, result)
}
