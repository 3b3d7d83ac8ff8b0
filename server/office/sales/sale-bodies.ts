/** Converts between HTTP bodies and the state machine's sales and paddles. Names are added separately (directory/contacts.ts). */

import { pick } from 'es-toolkit'
import { postponedChoiceMs } from '../../../protocol/auctions/recovery.ts'
import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import type { SaleId } from '../../../protocol/ids.ts'
import { timeZoneError } from '../../../protocol/office/organisation.ts'
import { type Charges, noCharges } from '../../../protocol/sales/charges.ts'
import { isPractice } from '../../../protocol/sales/practice.ts'
import type { PaddleBody, SaleBody } from '../../../protocol/sales/sale-answers.ts'
import type { SectionBody } from '../../../protocol/sales/sections.ts'
import { isTimeZone } from '../../../protocol/values/local-time.ts'
import {
  type Cluster,
  type PaddleView,
  reads,
  type SalePatch,
  type SaleView,
} from '../../../state-cluster/index.ts'
import { findStanding, isStaff, listPermissions, may, type Principal } from '../../engine/access/policy.ts'
import { buildSoftClose } from '../../engine/auctions/auction-terms.ts'
import type { Call } from '../../engine/http/route.ts'
import { describeCard, readSavedCards } from '../billing/provider-payments.ts'

/** A paddle as staff see it, with its exposure at public prices. The door does not see what a guest has spent. */
export function staffPaddleBody(who: Principal, sale: SaleView, paddle: PaddleView): PaddleBody {
  const { publicExposure: exposure, publicLots: openLots } = paddle
  const body = ownPaddleBody(sale.id, paddle, { exposure, openLots })
  if (may(who, 'money.read', sale) || may(who, 'desk.read', sale)) return body
  const { deposit: _, ...atDoor } = body
  return { ...atDoor, exposure: 0, won: 0, openLots: [] }
}

/** A live read follows the paddle's bids only if it takes `exposure` and `openLots` from the paddle. */
export function ownPaddleBody(
  saleId: SaleId,
  paddle: PaddleView,
  { exposure, openLots }: Pick<PaddleView, 'exposure' | 'openLots'> = paddle,
): PaddleBody {
  const { bidderId, deposit, limit, paddle: number, status, won } = paddle
  return {
    saleId,
    bidderId,
    paddle: number,
    status,
    ...(limit !== undefined && { limit }),
    exposure,
    won,
    ...(paddle.accepted && {
      accepted: { conditionsVersion: paddle.accepted.conditionsVersion, at: paddle.accepted.atMs },
    }),
    ...(paddle.linkedTo && { linkedTo: paddle.linkedTo }),
    ...(paddle.linkedWith && { linkedWith: paddle.linkedWith }),
    ...(paddle.isTaxExempt && { taxExempt: true }),
    ...(deposit !== undefined && { deposit }),
    openLots,
  }
}

/** Adds the saved cards to at most 1,000 paddles of one sale. */
export async function addCards<Paddle extends PaddleBody>(
  cluster: Cluster,
  paddles: readonly Paddle[],
): Promise<Paddle[]> {
  const [first] = paddles
  if (first === undefined) return []
  const cards = await readSavedCards(
    cluster,
    first.saleId,
    paddles.map(({ bidderId }) => bidderId),
  )
  return paddles.map((paddle) => {
    const card = cards.get(paddle.bidderId)
    return card === undefined ? paddle : { ...paddle, card: describeCard(card) }
  })
}

/** The terms that anybody may read as they are stored. A new term stays private until it is listed here. */
const publicTerms = [
  'title',
  'place',
  'description',
  'conditions',
  'coverPicture',
  'videoUrl',
  'timeZone',
  'currency',
  'charges',
  'cardFee',
  'mode',
  'increments',
  'softClose',
  'closesEveryMs',
  'extendsAlone',
  'needsApproval',
  'requiresCard',
  'limit',
  'deposit',
  'selfPaddlesFrom',
  'plausibleAmount',
  'refusesImplausibleBids',
  'allowsLowerMaximum',
  'consignorsMayBid',
  'showsAdvanceBids',
  'showsCollection',
  'showsDonors',
] as const

/** Only the staff learn who the auctioneers are, and where to collect unless the sale shows that. */
export function saleBody(sale: SaleView, reader?: Principal): SaleBody {
  const { conditionsVersion = 1, id, lots, paddles, sellerId, stage, unpublishedLots, version = 1 } = sale
  const { auctioneers, closesAtMs, collection, opensAtMs, sections, showsCollection } = sale.terms
  const isReaderStaff = isStaff(reader, sale)
  return {
    id,
    sellerId,
    ...pick(sale.terms, publicTerms),
    ...(collection !== undefined && (showsCollection || isReaderStaff) && { collection }),
    ...(sections && { sections: sections.map(sectionBody) }),
    ...(opensAtMs !== undefined && { opensAt: opensAtMs }),
    ...(closesAtMs !== undefined && { closesAt: closesAtMs }),
    ...(sale.effectiveClosesAtMs !== undefined && { effectiveClosesAt: sale.effectiveClosesAtMs }),
    ...describePostponed(sale),
    ...(sale.lostBids && { missingBids: { from: sale.lostBids.fromMs, until: sale.lostBids.untilMs } }),
    ...(sale.pausedAtMs !== undefined && { pausedAt: sale.pausedAtMs }),
    ...(sale.wasCalledOff && { calledOff: true }),
    ...(isPractice(id) && { practice: true }),
    ...(sale.isHidden && { hidden: true }),
    ...(unpublishedLots !== undefined && { unpublishedLots }),
    ...(isReaderStaff && { auctioneers, permissions: listPermissions(reader, sale) }),
    draft: stage === 'draft',
    version,
    conditionsVersion,
    lots,
    paddles,
  }
}

function describePostponed({ postponed }: SaleView): Pick<SaleBody, 'postponed'> {
  if (postponed === undefined || postponed.stage === 'settled') return {}
  const { byMs, closesAtMs, gap, lots, overdue, stage } = postponed
  return {
    postponed: {
      interruptedAt: gap.fromMs,
      resumedAt: gap.untilMs,
      lots,
      overdueLots: overdue,
      formerClosesAt: closesAtMs - byMs,
      closesAt: closesAtMs,
      ...(stage === 'untold' && { announcesAt: gap.untilMs + postponedChoiceMs }),
    },
  }
}

type SaleChanges = Omit<HttpBodyOf<'editSale'>, 'reason' | 'version'>

export function buildSalePatch({
  allowsLowerMaximum,
  charges,
  consignorsMayBid,
  closesAt,
  extendsAlone,
  opensAt,
  requiresCard,
  sections,
  showsAdvanceBids,
  softClose,
  ...same
}: SaleChanges): SalePatch {
  return {
    ...same,
    ...(sections !== undefined && { sections: sections?.length ? sections.map(buildSection) : null }),
    ...(allowsLowerMaximum !== undefined && { allowsLowerMaximum: allowsLowerMaximum || null }),
    ...(consignorsMayBid !== undefined && { consignorsMayBid: consignorsMayBid || null }),
    ...(extendsAlone !== undefined && { extendsAlone: extendsAlone || null }),
    ...(requiresCard !== undefined && { requiresCard: requiresCard || null }),
    ...(showsAdvanceBids !== undefined && { showsAdvanceBids: showsAdvanceBids || null }),
    ...(charges !== undefined && { charges: keepTaxRules(charges ?? noCharges, undefined) }),
    ...(opensAt !== undefined && { opensAtMs: opensAt }),
    ...(closesAt !== undefined && { closesAtMs: closesAt }),
    ...(softClose !== undefined && { softClose: softClose && buildSoftClose(softClose) }),
  }
}

type Section = NonNullable<SaleView['terms']['sections']>[number]

const sectionBody = ({ closesAtMs, opensAtMs, ...same }: Section): SectionBody => ({
  ...same,
  ...(opensAtMs !== undefined && { opensAt: opensAtMs }),
  ...(closesAtMs !== undefined && { closesAt: closesAtMs }),
})

const buildSection = ({ closesAt, extendsTogether, opensAt, roomOnly, ...same }: SectionBody): Section => ({
  ...same,
  ...(opensAt !== undefined && { opensAtMs: opensAt }),
  ...(closesAt !== undefined && { closesAtMs: closesAt }),
  ...(extendsTogether && { extendsTogether }),
  ...(roomOnly && { roomOnly }),
})

/** The default mode of a new sale with sections: live if nothing in it is timed, otherwise silent. */
export function inferMode({ closesAt, sections }: SaleChanges): Pick<SaleChanges, 'mode'> {
  if (!sections?.length) return {}
  return { mode: closesAt === undefined && sections.every(({ mode }) => mode === 'live') ? 'live' : 'silent' }
}

/** A client that knows nothing of classes must not remove them. An empty list and a rate of 0 do. */
export function keepTaxRules(given: Charges, sale: SaleView | undefined): Charges {
  const { classes, commissionTaxBasisPoints, taxesFee, ...rest } = { ...sale?.terms.charges, ...given }
  return {
    ...rest,
    ...(taxesFee && { taxesFee }),
    ...(commissionTaxBasisPoints ? { commissionTaxBasisPoints } : {}),
    ...(classes?.length ? { classes } : {}),
  }
}

/** The state machine cannot check a zone, because the known zones depend on the version of Node. */
export function findTimeZoneFault({ timeZone }: SaleChanges): string | undefined {
  return typeof timeZone === 'string' && !isTimeZone(timeZone) ? `timeZone ${timeZoneError}` : undefined
}

/** An independent seller's permissions depend on who collects the money, which only the sale's book tells. */
export async function narrowPermissions({ cluster, identity }: Call, sale: SaleBody): Promise<SaleBody> {
  if (sale.permissions === undefined || findStanding(identity, sale) === 'house') return sale
  const { book } = await cluster.read(reads.billingBook, { bookId: sale.id })
  return book ? { ...sale, permissions: listPermissions(identity, book) } : sale
}
