/**
 * Imports a platform's results: each row adds its buyer, and sells the lot as a paper result would.
 *
 * Every step can be repeated without effect, so sending the file again finishes an interrupted import.
 */
import { pick } from 'es-toolkit'
import pLimit from 'p-limit'
import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import { problems } from '../../../protocol/http/problems.ts'
import type { SaleId, SubjectId } from '../../../protocol/ids.ts'
import { pageLimitMax } from '../../../protocol/limits.ts'
import type { GuestResult } from '../../../protocol/office/guests.ts'
import { completeBuyers } from '../../../protocol/office/platform-buyers.ts'
import type {
  PlatformResult,
  ResultOutcome,
  ResultsImportedBody,
} from '../../../protocol/office/platform-results.ts'
import { lotIdOf } from '../../../protocol/sales/lots.ts'
import { type AuctionView, type Command, type Rejected, reads } from '../../../state-cluster/index.ts'
import { isFeatureOn } from '../../engine/access/features.ts'
import { guardEnding } from '../../engine/auctions/ending-guard.ts'
import { subjectOf } from '../../engine/auth/caller.ts'
import { type Explained, jsonAnswer } from '../../engine/http/answers.ts'
import { actorOf, identityOf, propose } from '../../engine/http/call-parts.ts'
import { newRequestId } from '../../engine/http/derived-ids.ts'
import type { Call, Handlers } from '../../engine/http/route.ts'
import { causeOf } from '../../engine/rejections/rejection-causes.ts'
import { type InvoiceSender, issueReplacements } from '../billing/mail-invoices.ts'
import { Directory } from '../directory/directory.ts'
import { Enrolment } from '../directory/enrolment.ts'
import type { RefuseEdit } from '../directory/guest-updates.ts'
import { importConcurrency } from '../directory/import-plan.ts'
import { limitRegistration, type PeopleContext } from '../directory/routes.ts'
import { enrolBuyers } from './buyers.ts'
import { LimitTally } from './limit-tally.ts'
import { compareUnsold, findRecordedBuyer, planResult, refuseRow, splitResult } from './plan-result.ts'

const reason = 'Won on an outside platform'
const overSaleLimit =
  "the buyer would exceed the sale's limit: raise their paddle's limit, or add a paddle with a higher one if they have none, and import again"
const unclearBuyer = 'several buyers in this file have this name, so this row is not added to their bills'

type PlatformContext = PeopleContext & Pick<InvoiceSender, 'config'>

export function platformHandlers(context: PlatformContext, refuseEdit: RefuseEdit) {
  return {
    async importResults(call, body, sale) {
      const { cluster } = call
      const { dryRun = false } = body
      const { rows, unclear } = completeBuyers(body.results)
      const limited = dryRun ? undefined : limitRegistration(context, call)
      if (limited !== undefined) return limited

      const enrolment = await Enrolment.open(context, new Directory(cluster, identityOf(call), sale))
      const limit = pLimit(importConcurrency)
      const recordedBuyers = new Map(
        await limit.map(rows, async (row) => [row, await findRecordedBuyer(cluster, sale.id, row)] as const),
      )
      async function enrol(chosen: readonly PlatformResult[], isPreview: boolean) {
        const unknown = chosen.filter((row) => recordedBuyers.get(row) === undefined)
        const find = await enrolBuyers(enrolment, sale.id, unknown, { dryRun: isPreview, refuseEdit })
        return (row: PlatformResult) => recordedBuyers.get(row) ?? find(row)
      }
      const findKnown = await enrol(rows, true)
      const tally = new LimitTally(dryRun ? body.tally : undefined)
      const results = await previewResults(call, sale.id, body, rows, findKnown, tally)
      const unsold =
        body.unsold && (await limit.map(body.unsold, (row) => compareUnsold(cluster, sale.id, row)))
      if (!dryRun) {
        const due = rows.filter((_, at) => isDue(results[at] as ResultOutcome, body))
        const refusal = await guardImport(call, sale.id, due, body)
        if (refusal !== undefined) return refusal

        // A buyer whom only the sale's limit stops gets a paddle too, so that staff can raise its limit.
        const overLimit = rows.filter((_, at) => results[at]?.detail === overSaleLimit)
        const wanted = new Set([...due, ...overLimit])
        const findBuyer = await enrol(
          rows.filter((row) => wanted.has(row)),
          false,
        )
        for (const row of due)
          results[rows.indexOf(row)] = await recordResult(call, sale.id, body, row, findBuyer(row))
        // Unchanged rows count too, because an earlier import may have stopped before this step.
        const recorded = rows.filter((_, at) => !['conflict', 'refused'].includes(results[at]?.outcome ?? ''))
        await invoiceAgain(context, call, sale.id, recorded)
      }
      for (const at of unclear) results[at] = { detail: unclearBuyer, ...(results[at] as ResultOutcome) }
      const added = dryRun ? tally.describe() : undefined
      return jsonAnswer(200, {
        dryRun,
        results,
        ...(unsold && { unsold }),
        ...(added && { tally: added }),
      } satisfies ResultsImportedBody)
    },
  } satisfies Partial<Handlers>
}

function guardImport(
  { cluster }: Call,
  saleId: SaleId,
  rows: readonly PlatformResult[],
  { unlessReconnecting }: HttpBodyOf<'importResults'>,
): ReturnType<typeof guardEnding> {
  const ids = new Set(rows.map(({ lot }) => lotIdOf(saleId, lot)))
  const includes = (lot: AuctionView): boolean => ids.has(lot.id)
  return guardEnding(cluster, { within: { saleId }, includes }, unlessReconnecting)
}

/** Whether the row changes a purchase, or releases the mail about one. */
const isDue = ({ isMailHeld, outcome }: ResultOutcome, { holdsMail }: HttpBodyOf<'importResults'>): boolean =>
  outcome === 'sold' || outcome === 'repriced' || (isMailHeld === true && !holdsMail)

/** Plans the rows in their order, and refuses each one that the command which sells its lot is going to refuse. */
async function previewResults(
  call: Call,
  saleId: SaleId,
  body: HttpBodyOf<'importResults'>,
  rows: readonly PlatformResult[],
  findBuyer: (row: PlatformResult) => GuestResult,
  tally: LimitTally,
): Promise<ResultOutcome[]> {
  const { cluster } = call
  // Fallback for release 0.13.0: its state nodes cannot weigh a result, so each row is judged alone.
  const canWeigh = await isFeatureOn(cluster, 'counted_book', cluster.groupOf(lotIdOf(saleId, '1')))
  const planned = await pLimit(importConcurrency).map(rows, async (row) => {
    const buyer = findBuyer(row)
    const plan = await planResult(cluster, saleId, body, row, buyer)
    if (plan.outcome !== 'sold' && plan.outcome !== 'conflict') return { row, buyer, plan }

    const auctionId = lotIdOf(saleId, row.lot)
    const wanted = { saleId, auctionId, price: row.hammerPrice, ...(buyer.id && { personId: buyer.id }) }
    const [refusal, weight] = await Promise.all([
      cluster.read(reads.resultRefusal, wanted),
      canWeigh ? cluster.read(reads.resultWeight, wanted) : undefined,
    ])
    return { row, buyer, plan, refusal, weight }
  })

  const results: ResultOutcome[] = []
  for (const { buyer, plan, refusal: alone, row, weight } of planned) {
    let refusal = alone
    // Earlier rows can use up a limit, and they can free it.
    if (weight !== undefined && (alone === undefined || alone.code === 'over_limit')) {
      const weighed = { row, buyer, weight }
      refusal = tally.admits(weighed) ? undefined : { code: 'over_limit' }
      if (refusal === undefined && plan.outcome === 'sold') tally.add(weighed)
    }
    results.push(
      refusal === undefined
        ? plan
        : {
            ...pick(plan, ['differs', 'lotTitle']),
            ...refuseRow(await explainRefusal(call, saleId, row, buyer, refusal)),
          },
    )
  }
  return results
}

async function explainRefusal(
  call: Call,
  saleId: SaleId,
  row: PlatformResult,
  buyer: GuestResult,
  refusal: { readonly code: string },
): Promise<string> {
  const { cluster } = call
  // The row is judged before anybody is added, and another row of the file may give this buyer a paddle.
  if (refusal.code === 'over_limit' && buyer.paddle === undefined) return overSaleLimit

  const auctionId = lotIdOf(saleId, row.lot)
  const reply = { ok: false, ...refusal } as Rejected
  const command: Command = {
    type: 'enter_paper_result',
    ...actorOf(call),
    auctionId,
    paddle: buyer.paddle ?? 0,
    amount: row.hammerPrice,
  }
  const detail = await causeOf(cluster, cluster.groupOf(auctionId), command, reply)
  return detail ?? problems[reply.code].title
}

async function recordResult(
  call: Call,
  saleId: SaleId,
  body: HttpBodyOf<'importResults'>,
  row: PlatformResult,
  buyer: GuestResult,
): Promise<ResultOutcome> {
  const { cluster } = call
  // The lot may have changed while the buyers were added.
  const [plan] = (await previewResults(call, saleId, body, [row], () => buyer, new LimitTally())) as [
    ResultOutcome,
  ]
  if (!isDue(plan, body)) return plan
  const { isMailHeld, ...done } = plan
  const { outcome, paddle } = plan
  if (paddle === undefined || buyer.id === undefined) return refuseRow('the buyer has no paddle')
  const auctionId = lotIdOf(saleId, row.lot)
  const { holdsMail, premiumBasisPoints: basisPoints } = body
  const start = () => ({ ...actorOf(call), requestId: newRequestId(), auctionId, reason })
  const commands: Command[] = []
  // The premium goes first, so that the buyer is never told another total.
  if (basisPoints !== undefined && outcome !== 'unchanged')
    commands.push({ type: 'set_buyer_premium', ...start(), bookId: saleId, bidderId: buyer.id, basisPoints })
  if (outcome === 'sold' || (isMailHeld && !holdsMail))
    commands.push({
      type: 'enter_paper_result',
      ...start(),
      paddle,
      ...(await splitResult(cluster, saleId, row)),
      overrides: true,
      belowReserve: true,
      ...(holdsMail && { holdsWin: true }),
    })
  for (const command of commands) {
    const reply = await propose(cluster, cluster.groupOf(auctionId), command)
    if (!reply.ok) return refuseRow((reply as Explained).detail ?? problems[reply.code].title)
  }
  const wanted = { bookId: saleId, auctionId, after: 0, limit: 1 }
  const after = holdsMail ? await cluster.read(reads.bookPurchases, wanted) : undefined
  return { ...done, ...(after?.isWinHeld && { isMailHeld: true }) }
}

/** Issues one replacement for each payer whose invoice has lost one of these lots to a correction. Payments move to it. */
async function invoiceAgain(
  { config }: PlatformContext,
  call: Call,
  bookId: SaleId,
  rows: readonly PlatformResult[],
): Promise<void> {
  const { cluster } = call
  const payerIds = new Set<SubjectId>()
  const correctedIds = new Set<string>()
  for (const { lot } of rows) {
    const wanted = { bookId, auctionId: lotIdOf(bookId, lot), after: 0, limit: pageLimitMax }
    const { purchases } = await cluster.read(reads.bookPurchases, wanted)
    if (purchases.length < 2) continue
    correctedIds.add(wanted.auctionId)
    for (const { payerId, voided } of purchases) if (voided === undefined) payerIds.add(payerId)
  }
  for (const payerId of payerIds) {
    const [account] = await cluster.read(reads.payerAccounts, { bookId, payerIds: [payerId] })
    const credited = account?.invoices.flatMap(({ lines }) => lines.filter((line) => line.credited)) ?? []
    const needsInvoice = account?.purchases.some(
      ({ auctionId = '' }) =>
        correctedIds.has(auctionId) && credited.some((line) => line.auctionId === auctionId),
    )
    if (needsInvoice)
      await issueReplacements({ cluster, config }, bookId, { payerId, by: subjectOf(identityOf(call)) })
  }
}
