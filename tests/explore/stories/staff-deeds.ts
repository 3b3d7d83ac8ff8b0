/** The ordinary work of the house's own people, and the deeds that change a story's set-up. */
import { callLot } from './bidding-deeds.ts'
import type { Play } from './stage.ts'

export const staffPlays = {
  /** Olga adds a guest who has no e-mail address. Vera checks them in, and shows them a code to sign in with. */
  async welcomeGuest(stage, { sale }) {
    const { cast } = stage
    const saleId = cast.findId(sale)
    const guest = await stage.act('olga', 'addPerson', '/people', {
      name: `${cast.createTitle('Visitor')} ${cast.interestWords.maker}`,
      saleId,
    })
    if (guest === undefined) return

    await stage.act('vera', 'checkIn', `/sales/${saleId}/arrivals`, { bidderId: guest.id })
    await stage.act('vera', 'createBuyerSignInLink', `/buyers/${guest.id}/sign-in-link`, { saleId })
  },

  /** Vera is the clerk of a live sale. She enters the guest's bid from the room, and records the hammer. */
  async sellInRoom(stage, move, view) {
    const { cast } = stage
    const lot = stage.drawValues(move, view).findOpenLot()
    const paddle = view.findPaddle(cast.findId(move.sale), cast.findId(move.guest))?.paddle
    if (!lot?.live || paddle === undefined) return

    await callLot(stage, lot)
    const floorBid = { paddle, amount: lot.askingBid + 2_000, multiplier: lot.multiplier }
    if (await stage.act('vera', 'placeFloorBid', `/auctions/${lot.id}/floor-bid`, floorBid))
      await stage.act('vera', 'hammerLot', `/auctions/${lot.id}/hammer`, { unlessReconnecting: false })
  },

  /** Carl is the cashier. He invoices the guest, which also mails the invoice. */
  async invoiceGuest(stage, { guest, sale }, view) {
    const saleId = stage.cast.findId(sale)
    if (view.findSale(saleId)?.totals.uninvoiced > 0)
      await stage.act('carl', 'issueInvoices', `/sales/${saleId}/invoices`, {
        bidderId: stage.cast.findId(guest),
      })
  },

  /** Lena has listed the house's sales, and leaves while they run. */
  async leaveStaff(stage) {
    const id = stage.cast.ids.get('lena')
    if (id !== undefined) await stage.act('olga', 'removeStaff', `/staff/${id}`, undefined)
  },

  /** The newest features switch on, either at an operator's request or by themselves at a restart. */
  async upgrade(stage, { seed }) {
    const { deployment } = stage
    if (!deployment.awaitsUpgrade) return
    const way = seed % 2 === 0 ? 'request' : 'restart'
    await deployment.upgrade(way)
    stage.note(undefined, 'upgrade', `(by a ${way})`)
  },
} satisfies Record<string, Play>
