/** The guests' side of text messages and push. */
import { guests } from './cast.ts'
import type { Play, Stage } from './stage.ts'

/** Staff enter each guest's number again, which lets them record the consent without verifying the account. */
export async function agreeToTexts(stage: Stage): Promise<void> {
  const { cast, deployment } = stage
  if (!deployment.sendsTexts) return
  for (const guest of guests) {
    const path = `/buyers/${cast.findId(guest)}`
    await stage.send('olga', 'PATCH', path, { phone: '' })
    const { body } = await stage.send('olga', 'PATCH', path, {
      phone: cast.listSecrets(guest).phone,
      texts: true,
    })
    if (body.texts !== 'on') throw deployment.explain('no texts', JSON.stringify(body))
  }
}

export const phonePlays = {
  /** Staff enter a wrong number, its owner tries to sign in, and staff correct it. */
  async mistypeNumber(stage, { guest, seed }) {
    const { cast, deployment } = stage
    const id = cast.findId(guest)
    const path = `/buyers/${id}`
    const phone = `+1303${5_000_000 + (seed % 10 ** 6)}`
    if (!(await stage.act('olga', 'changeBuyer', path, { phone, texts: true }))) return

    await stage.send(undefined, 'POST', '/sign-in/text/start', { phone })
    const code = await deployment.services.twilio.nextCode(phone)
    const { account } = (await stage.send(undefined, 'POST', '/sign-in/text/check', { phone, code })).body
    if (account) stage.note(undefined, 'strangerSignsIn', path, { id, holder: guest, token: account.token })

    await stage.act('olga', 'changeBuyer', path, { phone: cast.listSecrets(guest).phone, texts: true })
  },

  /** The guest hears that they are outbid, and staff then strike out the other bid. */
  async regainLead(stage, move, view) {
    const lot = stage.drawValues(move, view).findOpenLot()
    if (lot === undefined) return
    await stage.act(move.guest, 'placeBid', '/bids', { auctionId: lot.id, amount: lot.askingBid })
    await stage.act(move.other, 'placeBid', '/bids', { auctionId: lot.id, amount: lot.askingBid + 9_000 })
    await stage.deployment.drain()

    const removal = { bidderId: stage.cast.findId(move.other), reason: 'A slip' }
    await stage.act('olga', 'removeBids', `/auctions/${lot.id}/remove-bids`, removal)
  },

  async turnOnPush(stage, { guest }) {
    const id = stage.cast.findId(guest)
    const url = stage.deployment.services.push.addressFor(id)
    const kinds = ['OUTBID', 'WON_AUCTION', 'REOPENED_AUCTION', 'CANCELED_AUCTION']
    await stage.act(guest, 'setEndpoint', `/buyers/${id}/endpoints/push`, { url, kinds })
  },
} satisfies Record<string, Play>
