/**
 * Removes what other guests' records say about a person who is being erased: the name in a party, a note or a placeholder
 * such as "Guest of Ann Lee", and the contact details that a placeholder borrowed.
 *
 * Source: docs/internals/spec.md RECORD5.
 */
import { escapeRegExp } from 'es-toolkit'
import type { SaleId } from '../../../../protocol/ids.ts'
import { isStandIn } from '../../../../protocol/office/same-guest.ts'
import {
  type Cluster,
  type Command,
  type PaddleView,
  type PersonView,
  reads,
} from '../../../../state-cluster/index.ts'
import { firstGroup } from '../../../engine/access/revoked.ts'
import { readPeople } from '../../directory/contacts.ts'
import { entriesPerRead } from '../../directory/directory.ts'

type Change = Omit<Extract<Command, { readonly type: 'change_buyer' }>, 'type' | 'buyerId'>

/** Takes the place of the name. It is never longer than one. */
const gap = '…'
const borrowed = ['email', 'phone', 'postalAddress'] as const

/** Within a text, a single word is too likely to mean somebody or something else, so it must be the whole text. */
function matchName(name: string): RegExp {
  const words = name.trim().split(/\s+/).map(escapeRegExp)
  const pattern = words.join('\\s+')
  return new RegExp(
    words.length > 1 ? `(?<![\\p{L}\\p{N}])${pattern}(?![\\p{L}\\p{N}])` : `^${pattern}$`,
    'giu',
  )
}

function planChange(erased: PersonView, name: RegExp, guest: PersonView, saleId: SaleId): Change {
  const change: { -readonly [Field in keyof Change]: Change[Field] } = {}
  const isNamed = (text: string | undefined): text is string => text !== undefined && text.search(name) >= 0
  const seat = guest.seats?.find((one) => one.saleId === saleId)
  for (const field of ['table', 'party', 'notes'] as const) {
    const text = seat?.[field]
    if (isNamed(text)) change.seat = { ...change.seat, saleId, [field]: text.replace(name, gap) }
  }
  if (!isStandIn(guest.name) || guest.addedBy === undefined || guest.emailStatus === 'verified') return change
  if (isNamed(guest.name)) change.name = guest.name.replace(name, gap)
  for (const field of borrowed)
    if (guest[field] !== undefined && guest[field] === erased[field]) change[field] = ''
  return change
}

/** Idempotent. Rejects with `ClusterError`. */
export async function eraseMentions(cluster: Cluster, erased: PersonView, saleId: SaleId): Promise<void> {
  const name = matchName(erased.name)
  for (let after: number | undefined = 0; after !== undefined;) {
    const paddles: readonly PaddleView[] =
      (await cluster.read(reads.paddles, { saleId, after, limit: entriesPerRead })) ?? []
    const others = paddles.map(({ bidderId }) => bidderId).filter((id) => id !== erased.id)
    for (const guest of await readPeople(cluster, others)) {
      const change = planChange(erased, name, guest, saleId)
      if (Object.keys(change).length > 0)
        await cluster.propose(firstGroup(cluster), { type: 'change_buyer', buyerId: guest.id, ...change })
    }
    after = paddles.length < entriesPerRead ? undefined : paddles.at(-1)?.paddle
  }
}
