/** The last part of an invitation's link. It travels through the queue, so it holds only a keyed hash of the address. */
import type { SubjectId } from '../../../protocol/ids.ts'
import type { Tokens } from './auth.ts'
import { seal, unseal } from './sealed-text.ts'

export interface Invitation {
  readonly buyerId: SubjectId
  readonly email: string
  /** When it was queued, in cluster time. */
  readonly atMs: number
}

type Keys = Pick<Tokens, 'hashWithKey'>
type Content = readonly [SubjectId, addressHash: string, atMs: number]

const hashAddress = (keys: Keys, email: string): string =>
  keys.hashWithKey(`invited address\n${email}`).slice(0, 16)

export function writeInvitationKey(keys: Keys, { atMs, buyerId, email }: Invitation): string {
  const content: Content = [buyerId, hashAddress(keys, email), atMs]
  return seal((text) => keys.hashWithKey(text), 'invitation', content)
}

/** Returns `undefined` if the key is forged, or if the person no longer has the address to which it was sent. */
export async function readInvitationKey(
  keys: Keys,
  key: string,
  readAddresses: (buyerId: SubjectId) => Promise<readonly string[]>,
): Promise<Invitation | undefined> {
  const content = unseal<Content>((text) => keys.hashWithKey(text), 'invitation', key)
  if (content === undefined) return undefined
  const [buyerId, hash, atMs] = content
  const email = (await readAddresses(buyerId)).find((one) => hashAddress(keys, one) === hash)
  return email === undefined ? undefined : { buyerId, email, atMs }
}
