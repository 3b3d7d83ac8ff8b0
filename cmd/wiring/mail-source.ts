/** Lets the notifier's e-mail channel read people, lots and sales from the replicated state. */
import { iteratePages } from '../../lib/runtime/read-pages.ts'
import type { AuctionId, GroupId } from '../../protocol/ids.ts'
import { lotOfId } from '../../protocol/sales/lots.ts'
import type { PicturePlaces } from '../../server/index.ts'
import type { MailSource } from '../../services/notifier/index.ts'
import { type Cluster, isBlocked, reads } from '../../state-cluster/index.ts'

export function createMailSource(cluster: Cluster, places: PicturePlaces): MailSource {
  const first = (): GroupId => cluster.groups[0] as GroupId
  return {
    async refresh() {
      await Promise.all(cluster.groups.map((groupId) => cluster.readBarrier?.(groupId)))
    },
    readPerson: (buyerId) => cluster.read(reads.person, { buyerId }),
    isBlocked: (buyerId, about) => isBlocked(cluster, buyerId, about),
    readOrganisation: async () => (await cluster.read(reads.house, { groupId: first() })).settings,
    async readSale(saleId, bidderId) {
      const [sale, own] = await Promise.all([
        cluster.read(reads.sale, { saleId }),
        cluster.read(reads.paddle, { saleId, bidderId }),
      ])
      return (
        sale && {
          ...sale.terms,
          id: saleId,
          isBeingPublished: sale.stage === 'publishing',
          isCloseUnannounced: sale.postponed?.stage === 'untold',
          ...(own?.status === 'approved' && { paddle: own.paddle }),
        }
      )
    },
    async readInvitation(saleId, bidderId) {
      const [letter, paddle, cards] = await Promise.all([
        cluster.read(reads.letter, { bookId: saleId, kind: 'invitation' }),
        cluster.read(reads.paddle, { saleId, bidderId }),
        cluster.read(reads.savedCards, { bookId: saleId, payerIds: [bidderId] }),
      ])
      return { wording: letter?.wording, lacksCard: cards?.length === 0 && paddle?.linkedTo === undefined }
    },
    async readPartnerNames(saleId, bidderId) {
      const paddle = await cluster.read(reads.paddle, { saleId, bidderId })
      return paddle ? (await import('../../server/index.ts')).readPartnerNames(cluster, paddle) : []
    },
    async readOwnBid(auctionId, bidderId) {
      const [auction, you] = await Promise.all([
        cluster.read(reads.auction, { auctionId }),
        cluster.read(reads.standing, { auctionId, bidderId }),
      ])
      return auction && { auction, you }
    },
    async *listOwnBids(bidderId) {
      const pages = iteratePages((after?: string) =>
        cluster.read(reads.ownBids, { bidderId, limit: 100, ...(after && { after }) }),
      )
      for await (const page of pages) yield* page.auctions
    },
    async listWatchedLots(buyerId) {
      const lots = []
      for (const auctionId of (await cluster.read(reads.watchList, { buyerId })) ?? [])
        lots.push(await cluster.read(reads.auction, { auctionId }))
      return lots.filter((lot) => lot !== undefined)
    },
    readMatchNotice: (query) => cluster.read(reads.matchNotice, query),
    async isSummarised({ about, atMs, recipient: buyerId }) {
      const auctionId = about as AuctionId
      const bookId = lotOfId(auctionId)?.saleId
      if (bookId === undefined) return false
      return await cluster.read(reads.isWinSummarised, { bookId, auctionId, buyerId, atMs })
    },
    // A separate notifier loads the server's code only when it first needs it.
    writeBillingMail: async (notice, parts) =>
      (await import('../../server/index.ts')).writeBillingMail({ ...parts, cluster, places }, notice),
    readNextStep: async (notice) => (await import('../../server/index.ts')).readNextStep(cluster, notice),
    readLook: async () => (await import('../../server/index.ts')).readLook(cluster, places),
    readHistory: (buyerId) => cluster.read(reads.mailHistory, { buyerId }),
    listWarnings: (buyerId) => cluster.read(reads.warnings, { buyerId }),
    async forgetWarning(buyerId, position) {
      await cluster.propose(first(), { type: 'forget_warning', buyerId, position })
    },
    async noteBounce(buyerId, verdict) {
      const ofAddress = verdict === 'address_refused'
      await cluster.propose(first(), {
        type: 'note_bounce',
        buyerId,
        hasBounced: verdict !== 'accepted',
        ...(ofAddress && { ofAddress }),
      })
    },
    noteFate: async (notice, fate, channel) =>
      (await import('../../server/index.ts')).recordDelivery(cluster, notice, fate, channel === 'text'),
    async noteHistory(buyerId, { matches, ...history }) {
      if (matches) await cluster.propose(first(), { type: 'note_told', buyerId, ...matches })
      else await cluster.propose(first(), { type: 'note_mail', buyerId, ...history })
    },
  }
}
