/**
 * A substitute is a new person with an absent guest's paddle number, table and party. The absent guest's record never changes.
 *
 * Source: docs/internals/spec.md GUEST8.
 */
import { pick, pickBy } from 'es-toolkit'
import type { HttpBodyOf } from '../../../../protocol/http/http-bodies.ts'
import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import { checkGuest } from '../../../../protocol/office/same-guest.ts'
import { type PersonView, type Rejected, reads, type SaleView } from '../../../../state-cluster/index.ts'
import { firstGroup } from '../../../engine/access/revoked.ts'
import { actorOf, identityOf, invalid, propose } from '../../../engine/http/call-parts.ts'
import { newRequestId } from '../../../engine/http/derived-ids.ts'
import type { Call } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { sendToBook } from '../../billing/find-book.ts'
import { isAccountInUse, readJoinedSales } from '../../directory/account-use.ts'
import { Directory } from '../../directory/directory.ts'
import { Enrolment } from '../../directory/enrolment.ts'
import { resolvePerson } from '../../directory/resolved-person.ts'
import { limitRegistration, type PeopleContext } from '../../directory/routes.ts'

/** Returns the substitute's id. It is derived from the request, so that a retry finishes the work. */
export async function checkInSubstitute(
  context: PeopleContext,
  call: Call,
  sale: SaleView,
  absent: PersonView,
  { approve: approves = false, name, paddle: number, ...given }: HttpBodyOf<'checkIn'>,
): Promise<SubjectId | Rejected | HttpAnswer> {
  const { cluster } = call
  if (name === undefined) return invalid('name is required for a substitute')
  const checked = checkGuest({ name, ...pickBy(pick(given, ['email', 'phone', 'table']), Boolean) })
  if (!checked.ok) return invalid(`${checked.field} ${checked.fault}`)
  const limited = limitRegistration(context, call)
  if (limited !== undefined) return limited
  const directory = new Directory(cluster, identityOf(call), sale)
  const enrolment = await Enrolment.open(context, directory)
  const guestId = enrolment.deriveId('substitute', [call.requestId, checked.guest, sale.id, absent.id])
  const registered = await enrolment.register(guestId, checked.guest)
  if (!registered.ok && registered.code !== 'duplicate_request_differs') return registered
  const reply = await sendToBook(call, sale, 'check_in', {
    guestId,
    insteadOf: absent.id,
    hasArrived: true,
    approves,
    again: false,
    ...(number !== undefined && { number }),
  })
  if (!reply.ok) {
    // A refusal must leave no record behind.
    if ((await cluster.read(reads.paddle, { saleId: sale.id, bidderId: guestId })) === undefined)
      await propose(cluster, firstGroup(cluster), { type: 'remove_buyer', buyerId: guestId })
    return reply
  }
  const seat = {
    saleId: sale.id,
    ...pick(directory.findSeat(absent.seats), ['table', 'party']),
    ...(given.table !== undefined && { table: checked.guest.table ?? '' }),
  }
  await propose(cluster, firstGroup(cluster), { type: 'change_buyer', buyerId: guestId, seat })
  return guestId
}

/** After the seat has gone back. A substitute who has used their account keeps it, with a paddle of their own. */
export async function removeUnusedSubstitute(call: Call, sale: SaleView, guestId: SubjectId): Promise<void> {
  const { cluster } = call
  const person = await cluster.read(reads.person, { buyerId: guestId })
  const paddle = await cluster.read(reads.paddle, { saleId: sale.id, bidderId: guestId })
  if (person?.id !== guestId || paddle?.partnerIds !== undefined || (await isAccountInUse(cluster, person)))
    return
  if ((await readJoinedSales(cluster, await resolvePerson(cluster, guestId))).length > 1) return
  await propose(cluster, cluster.groupOf(sale.id as string as AuctionId), {
    type: 'admit_bidder',
    ...actorOf(call),
    requestId: newRequestId(),
    saleId: sale.id,
    bidderId: guestId,
    status: 'refused',
  })
  await propose(cluster, firstGroup(cluster), { type: 'remove_buyer', buyerId: guestId })
}
