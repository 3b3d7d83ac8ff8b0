/**
 * The auctioneer's desk: the console for running a sale, the written bids and the paper results.
 *
 * The page shows the server's state and never acts on its own.
 * Source: docs/internals/spec.md CLERK1 to CLERK11.
 */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useMemo } from 'preact/hooks'
import type { SaleId } from '../../../protocol/ids.ts'
import { countWithdrawn, isCalledOff } from '../../../protocol/sales/called-off.ts'
import { sumLots } from '../auction/sale-lots.ts'
import { shortMoney } from '../base/money-text.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { useTitle } from '../base/ui/use-title.ts'
import { sentenceOf } from '../base/words.ts'
import { useMay } from '../staff/permissions.tsx'
import { type DeskProps, useRostrum } from '../staff/rostrum.ts'
import { Clerk } from './clerk.ts'
import { Console } from './console.tsx'
import { PaperResults } from './paper-results.tsx'
import { type ResultsProps, useResults } from './use-results.ts'
import { WrittenBids } from './written-bids.tsx'
import './desk.css'
import { callRoute } from '../../core/api/call.ts'
import { useLive } from '../base/ui/use-live.ts'
import { SaleScope } from '../staff/sale-scope.tsx'

const hourMs = 3_600_000

export function DeskPage({ saleId }: { readonly saleId: SaleId }): JSX.Element {
  const rostrum = useRostrum(saleId)
  const sale = rostrum.sale
  // Only the sale's staff may read its paddles, so this request checks access.
  const access = useLive(
    (http) => callRoute(http, 'GET /sales/:id/paddles', { id: saleId, query: { limit: 1 } }),
    [saleId],
  )
  const isOtherJob = sale?.permissions?.includes('desk.read') === false
  const jobRefusal = isOtherJob && t`That page is not part of your job in this sale. Ask its manager.`
  const refusal =
    sale === null ? sentenceOf('sale_not_found') : jobRefusal || (access.data === undefined && access.error)
  useTitle(sale == null ? t`Desk` : `${t`Desk`}: ${sale.title}`)
  return (
    <section class="page desk-page">
      {refusal ? (
        <div class="empty" role="alert">
          <h1 class="empty-title">{refusal}</h1>
          <a class="button" href={hashOf({ page: 'sales' })}>{t`Browse sales`}</a>
        </div>
      ) : sale == null || access.data === undefined ? (
        <p class="hint" aria-busy="true">{t`Loading…`}</p>
      ) : (
        <SaleScope permissions={sale.permissions}>
          <Desk sale={sale} rostrum={rostrum} />
        </SaleScope>
      )}
    </section>
  )
}

function Desk({ sale, rostrum }: DeskProps): JSX.Element {
  const { ask, live, session } = useApp()
  const clerk = useMemo(() => new Clerk(live.quickHttp, rostrum, ask), [rostrum])
  const tabs = [
    ['console', t`Rostrum`],
    ['written', t`Written bids`],
    ...((sale.mode ?? sale.sections ?? sale.missingBids) === undefined
      ? []
      : [['paper', t`Paper results`] as const]),
  ] as const
  const entersBids = useMay()('bids.enter')
  const wasJustRestored =
    entersBids &&
    sale.missingBids &&
    session.serverNowMs() < (sale.postponed?.closesAt ?? sale.missingBids.until + hourMs)
  const tab = useSignal<(typeof tabs)[number][0]>(wasJustRestored ? 'paper' : 'console')
  const results = useResults(sale, rostrum)
  return (
    <>
      <header class="desk-head">
        <div>
          <h1>{sale.title}</h1>
          <Progress sale={sale} rostrum={rostrum} results={results} />
        </div>
        <nav class="desk-tabs" aria-label={t`Desk`}>
          {(entersBids ? tabs : []).map(([name, label]) => (
            <button
              key={name}
              type="button"
              class="button"
              aria-pressed={tab.value === name}
              onClick={() => (tab.value = name)}
            >
              {label}
            </button>
          ))}
          <a
            class="button button-quiet"
            href={hashOf({ page: 'room', id: sale.id })}
            target="_blank"
            rel="noopener"
          >
            {t`Saleroom display`}
          </a>
          <a
            class="button button-quiet"
            href={hashOf({ page: 'manage', id: sale.id })}
          >{t`Manage this sale`}</a>
        </nav>
      </header>
      {tab.value === 'console' && <Console sale={sale} rostrum={rostrum} results={results} clerk={clerk} />}
      {tab.value === 'written' && <WrittenBids sale={sale} rostrum={rostrum} />}
      {tab.value === 'paper' && <PaperResults sale={sale} rostrum={rostrum} results={results} />}
    </>
  )
}

function Progress({ sale, rostrum, results }: ResultsProps): JSX.Element {
  const count = rostrum.all.value.length
  const { hammer, over, sold } = sumLots(rostrum.all.value.map(results.amend))
  const { seconds } = results
  const total = seconds.reduce((sum, { hammerPrice }) => sum + hammerPrice, hammer)
  const sum = shortMoney(total, sale.currency)
  if (rostrum.lots.isComplete && isCalledOff(sale, countWithdrawn(rostrum.all.value)))
    return <p class="hint">{t`The sale is called off.`}</p>
  return (
    <p class="hint">{t`${over} of ${count} lots closed, ${sold + seconds.length} sold for a total of ${sum}`}</p>
  )
}
