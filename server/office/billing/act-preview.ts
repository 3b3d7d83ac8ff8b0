/** Turns the state's preview of an act on a person into a response, as far as the caller may see it. Source: docs/internals/spec.md GUEST12. */
import { sumBy } from 'es-toolkit'
import type { SaleId, SubjectId } from '../../../protocol/ids.ts'
import { amountMax } from '../../../protocol/money.ts'
import type { PreviewBody, PreviewItem } from '../../../protocol/office/billing/previews.ts'
import { reads, type SaleView } from '../../../state-cluster/index.ts'
import { may } from '../../engine/access/policy.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { Call } from '../../engine/http/route.ts'
import { Directory, type Entry } from '../directory/directory.ts'

type Act = Omit<Parameters<typeof reads.actPreview.scope>[0], 'bookId'>
type Kind = PreviewItem['kind']

const pledgeKinds: readonly Kind[] = ['donation', 'order']
const chargeKinds: readonly Kind[] = ['purchase', 'charge', ...pledgeKinds]
const moneyKinds: readonly Kind[] = ['payment', 'deposit']

export const emptyPreview: PreviewBody = { items: [], people: [], withheld: 0 }

function maySee({ identity }: Call, sale: SaleView, { kind }: PreviewItem): boolean {
  if (may(identity, 'money.read', sale)) return true
  if (kind === 'bid') return may(identity, 'desk.read', sale)
  return pledgeKinds.includes(kind) && may(identity, 'pledges.enter', sale)
}

/** The sum of the items of these kinds that a person has after the act. */
function sumAfterwards(items: readonly PreviewItem[], personId: SubjectId, kinds: readonly Kind[]): number {
  const own = items.filter(
    ({ bidderId, isWaiting, kind, toId = bidderId }) =>
      toId === personId && kinds.includes(kind) && !isWaiting,
  )
  const sum = sumBy(own, ({ amount = 0, newAmount = amount }) => newAmount)
  return Math.max(0, Math.min(amountMax, sum))
}

async function readHolders(call: Call, sale: SaleView, ids: readonly SubjectId[]): Promise<readonly Entry[]> {
  const { cluster } = call
  const paddles = await Promise.all(
    ids.map((bidderId) => cluster.read(reads.paddle, { saleId: sale.id, bidderId })),
  )
  return await new Directory(cluster, identityOf(call), sale).readHolders(paddles.flatMap((one) => one ?? []))
}

/** No act on paddles changes an address, so each of the act's people keeps their own. */
function listAddresses(holders: readonly Entry[], { bidderId, withId }: Act): PreviewItem[] {
  return holders.flatMap(({ person: { email, id } }): PreviewItem[] =>
    email !== undefined && (id === bidderId || id === withId)
      ? [{ kind: 'email', effect: 'stays', bidderId: id, title: email }]
      : [],
  )
}

/** `otherIds` are named in `people` even if no item concerns them. */
export async function readActPreview(
  call: Call,
  saleId: string,
  act: Act,
  otherIds: readonly SubjectId[] = [],
): Promise<PreviewBody> {
  const { cluster } = call
  const sale = await cluster.read(reads.sale, { saleId: saleId as SaleId })
  if (sale === undefined) return emptyPreview

  const found = await cluster.read(reads.actPreview, { bookId: saleId, ...act })
  const items = found
    .map(
      (item): PreviewItem => ({
        ...item,
        effect: item.toId ? 'moves' : 'stays',
        saleId: sale.id,
        currency: sale.terms.currency,
      }),
    )
    .filter((item) => maySee(call, sale, item))
  const withheld = found.length - items.length

  const named = [
    act.bidderId,
    act.withId,
    ...items.flatMap(({ bidderId, toId }) => [bidderId, toId]),
    ...otherIds,
  ]
  const ids = [...new Set(named.filter((id) => id !== undefined))]
  const holders = await readHolders(call, sale, ids)
  const people = ids.map((bidderId) => {
    const name = holders.find(({ person }) => person.id === bidderId)?.person.name
    const sums = act.act === 'swap' &&
      withheld === 0 && {
        charged: sumAfterwards(items, bidderId, chargeKinds),
        paid: sumAfterwards(items, bidderId, moneyKinds),
      }
    return { bidderId, ...(name !== undefined && { name }), ...sums }
  })
  return { items: [...items, ...listAddresses(holders, act)], people, withheld }
}
