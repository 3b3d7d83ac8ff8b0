/** Shows a consignor's statement after the browser has verified it. */
import type { JSX } from 'preact'
import type { VerifiedStatement } from '../../../protocol/ledger/statement.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { money } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import { utc } from './entry-words.ts'

export function Statement({ statement }: { readonly statement: VerifiedStatement }): JSX.Element {
  const { consignorId, currency, due, expenses, lots, saleId, settledAt, via } = statement
  const showLine = (title: string, ...facts: readonly (readonly [string, number])[]): JSX.Element => (
    <li>
      <strong dir="auto">{title}</strong>
      <dl>
        {facts.map(([name, amount]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{money(amount, currency)}</dd>
          </div>
        ))}
      </dl>
    </li>
  )
  return (
    <>
      <h2>{t`Consignor’s statement`}</h2>
      <p>{t`This statement was recorded at ${utc(settledAt)}. Each price matches the lot’s sale in the ledger.`}</p>
      <p class="hint">{`${saleId} · ${consignorId}`}</p>
      <ol class="panel proof-lines">
        {lots.map(({ auctionId, commission, price }, at) => {
          const lot = t`Lot ${lotOfId(auctionId)?.number ?? auctionId}`
          const title = via[at] === 'correction' ? t`${lot}, corrected by staff after the sale` : lot
          return showLine(title, [t`Price`, price], [t`Commission`, commission])
        })}
        {expenses.map(({ amount, description }) => showLine(description, [t`Expense`, amount]))}
        {showLine(t`Total`, [t`Due to the consignor`, due])}
      </ol>
    </>
  )
}
