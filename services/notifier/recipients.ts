/**
 * Finds out whether the webhook of a message still exists.
 *
 * A message carries the address that its buyer had when it was published, and may wait a long time. The buyer can be
 * removed in between, so delivery and erasure look the webhook up again.
 */

import type { LotWord } from '../../protocol/auctions/last-word.ts'
import { lineOf } from '../../protocol/auctions/notifications.ts'
import type { AuctionId, SubjectId } from '../../protocol/ids.ts'
import { donorSigner, isPersonalEndpoint } from '../../protocol/office/mail.ts'
import type { MailSource } from './mail/source.ts'
import type { TextSource } from './texts/source.ts'

type PushedWord = LotWord & { readonly auctionId: AuctionId }

interface Webhooks {
  readonly endpoint?: string
  readonly endpoints?: readonly {
    readonly id: string
    readonly url: string
    readonly pushed?: readonly PushedWord[]
  }[]
}

/** Where buyers are stored. `find` and `refresh` reject if the state cannot be read. */
export interface BuyerSource {
  find(id: SubjectId): Promise<Webhooks | undefined>
  /** Makes later reads show everything that is committed now. */
  refresh(): Promise<void>
  /** Removes an additional webhook. Rejects if that fails. */
  removeEndpoint?(id: SubjectId, endpointId: string): Promise<void>
  /** Records what a push subscription was told. Rejects if that fails. */
  notePush?(id: SubjectId, endpointId: string, word: PushedWord): Promise<void>
  /** Absent: e-mail cannot be sent. */
  readonly mail?: MailSource
  readonly texts?: TextSource
}

export interface Addressed {
  /** The buyer's id, followed by a slash and a webhook id for an additional webhook. Long ones are shortened. */
  readonly recipient: string
  /** Each starts with the buyer's full id. */
  readonly signers?: readonly string[] | undefined
  /** The URL that the message was published with. */
  readonly endpoint?: string | undefined
}

const buyerIdOf = ({ recipient, signers }: Addressed): SubjectId =>
  (signers?.[0] ?? recipient).split('/')[0] as SubjectId

/**
 * Removes an additional webhook, unless its URL has changed. Resolves with false if the URL cannot be removed this way,
 * because it is part of the buyer's registration.
 */
export async function removeWebhook(
  buyers: BuyerSource,
  addressed: Addressed,
  url: string,
): Promise<boolean> {
  const id = buyerIdOf(addressed)
  if (addressed.recipient === id || buyers.removeEndpoint === undefined) return false
  await buyers.refresh()
  const webhook = (await buyers.find(id))?.endpoints?.find(
    (one) => lineOf(id, one.id) === addressed.recipient,
  )
  if (webhook?.url === url) await buyers.removeEndpoint(id, webhook.id)
  return true
}

/** The webhook's current URL, or `undefined` if it or its buyer was removed. */
export async function currentEndpoint(
  buyers: BuyerSource,
  addressed: Addressed,
): Promise<string | undefined> {
  const { recipient } = addressed
  const id = buyerIdOf(addressed)
  if (isPersonalEndpoint(addressed.endpoint)) {
    if (id === donorSigner) return addressed.endpoint
    if ((await buyers.find(id)) === undefined) await buyers.refresh()
    return (await buyers.find(id)) === undefined ? undefined : addressed.endpoint
  }
  const urlIn = (buyer: Webhooks | undefined): string | undefined =>
    recipient === id
      ? buyer?.endpoint
      : buyer?.endpoints?.find((one) => lineOf(id, one.id) === recipient)?.url
  const buyer = await buyers.find(id)
  if (buyer === undefined || urlIn(buyer) !== undefined) return urlIn(buyer)
  // A lagging replica may not have a new webhook yet.
  await buyers.refresh()
  return urlIn(await buyers.find(id))
}
