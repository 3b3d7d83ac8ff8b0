/**
 * Keeps one independent seller from using up the sales and lots that a Raft group can hold, and from avoiding the fee.
 *
 * Source: docs/internals/spec.md SHARE5, SELLER14.
 */
import { readPages } from '../../../lib/runtime/read-pages.ts'
import { isId, type SubjectId } from '../../../protocol/ids.ts'
import type { Listing } from '../../../protocol/sales/seller-standing.ts'
import { type Cluster, reads, type SaleView } from '../../../state-cluster/index.ts'
import { findStanding } from '../../engine/access/policy.ts'
import { type Policy, refuseStaff, type Verdict } from '../../engine/access/rules.ts'
import { findSale } from '../../engine/access/sale-access.ts'
import { subjectOf } from '../../engine/auth/caller.ts'
import { problemAnswer } from '../../engine/http/answers.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { Call } from '../../engine/http/route.ts'
import { countSales, countUnfinishedLots, lotsPerSellerMax, tooManyLots } from '../directory/seller-lots.ts'
import { readFee } from './sellers.ts'

/** Drafts and practice sales count too. A group holds fifty times as many. */
export const salesPerSellerMax = 200

const isIndependent = ({ identity }: Call, listing?: Listing): boolean =>
  findStanding(identity, listing) === 'independent'

async function refuseAnotherSale(cluster: Cluster, sellerId: SubjectId): Promise<Verdict> {
  if ((await countSales(cluster, sellerId)) < salesPerSellerMax) return undefined
  return problemAnswer('limit_exceeded', {
    detail: `a seller can have ${salesPerSellerMax} sales: remove finished ones, or ask the operator to vouch for you`,
  })
}

async function refuseMoreLots(cluster: Cluster, sellerId: SubjectId, count: number): Promise<Verdict> {
  if (count === 0 || (await countUnfinishedLots(cluster, sellerId)) + count <= lotsPerSellerMax)
    return undefined
  return problemAnswer('limit_exceeded', { detail: tooManyLots })
}

/** For `count` lots that would join a sale or a book. */
async function refuseLots(
  call: Call,
  home: Listing & { readonly id: string },
  count: number,
): Promise<Verdict> {
  const { cluster } = call
  if (count === 0 || !isIndependent(call, home)) return undefined

  const { book } = await cluster.read(reads.billingBook, { bookId: home.id })
  if (book?.kind === 'sale' && book.hasSoldWithoutFee && (await readFee(cluster)) !== null)
    return refuseStaff(
      'this sale began to sell without the fee of the marketplace, so it takes no more lots: list them in a new sale',
    )
  return await refuseMoreLots(cluster, home.sellerId, count)
}

/** A batch also edits lots, which stays allowed. A withdrawn lot's number makes a new lot. */
async function countNewLots({ cluster }: Call, sale: SaleView, numbers: readonly string[]): Promise<number> {
  const lots = numbers.filter((lot) => isId(lot))
  const found = await cluster.read(reads.lotNumbers, { saleId: sale.id, lots, atMs: 0 })
  return found?.uses.filter((use) => use !== 'taken').length ?? 0
}

/** Counts the lots that have ended unsold, unless the request names some. */
async function countUnsold({ cluster }: Call, sale: SaleView, named?: readonly string[]): Promise<number> {
  if (named !== undefined) return named.length
  const pages = await readPages((after?: string) =>
    cluster.read(reads.leftLots, { saleId: sale.id, ...(after && { after }) }),
  )
  return pages.flatMap(({ lots }) => lots).filter(({ release }) => release === undefined).length
}

export const salesLimitPolicy: Policy = {
  rules: {
    createSale: (call) =>
      isIndependent(call) ? refuseAnotherSale(call.cluster, subjectOf(identityOf(call))) : undefined,
    createAuction: (call) =>
      isIndependent(call) ? refuseMoreLots(call.cluster, subjectOf(identityOf(call)), 1) : undefined,
    createLot: (call, _, sale) => refuseLots(call, sale, 1),
    relistAuction: (call, _, book) => refuseLots(call, book, 1),

    async batchLots(call, { lots }, sale) {
      if (!isIndependent(call, sale)) return undefined
      const numbers = lots.map(({ lot }) => lot)
      return await refuseLots(call, sale, await countNewLots(call, sale, numbers))
    },

    async moveLots(call, { lots, to }, source) {
      const target = await findSale(call, to)
      if (target === undefined || !isIndependent(call, target)) return undefined
      return await refuseLots(call, target, await countUnsold(call, source, lots))
    },

    // A copy belongs to the seller of the original, whoever makes it.
    async copySale(call, { lots }, sale) {
      if (!isIndependent(call, sale)) return undefined
      const count = lots === 'unsold' ? await countUnsold(call, sale) : lots === 'all' ? sale.lots : 0
      return (
        (await refuseAnotherSale(call.cluster, sale.sellerId)) ??
        (await refuseMoreLots(call.cluster, sale.sellerId, count))
      )
    },
  },
}
