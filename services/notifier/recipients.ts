/**
 * Finds out whether the webhook of a message still exists.
 *
 * A message carries the address that its buyer had when it was published, and may wait a long time. The buyer can be
 * removed in between, so delivery and erasure look the webhook up again.
 */
import type { SubjectId } from '../../protocol/ids.ts'
import { lineOf } from '../../protocol/notifications.ts'

interface Webhooks {
  readonly endpoint?: string
  readonly endpoints?: readonly { readonly id: string; readonly url: string }[]
}

/** Where buyers are stored. Both methods reject if the state cannot be read. */
export interface BuyerSource {
  find(id: SubjectId): Promise<Webhooks | undefined>
  /** Makes later reads show everything that is committed now. */
  refresh(): Promise<void>
}

export interface Addressed {
  /** The buyer's id, followed by a slash and a webhook id for an additional webhook. Long ones are shortened. */
  readonly recipient: string
  /** Each starts with the buyer's full id. */
  readonly signers?: readonly string[] | undefined
}

/** The webhook's current URL, or `undefined` if it or its buyer was removed. */
export async function currentEndpoint(
  buyers: BuyerSource,
  { recipient, signers }: Addressed,
): Promise<string | undefined> {
  const id = (signers?.[0] ?? recipient).split('/')[0] as SubjectId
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
