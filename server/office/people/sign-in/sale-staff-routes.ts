/** HTTP handlers that list and set the jobs in a sale. Source: docs/reference/permissions.md. */
import { type AuctionId, isId, type SubjectId } from '../../../../protocol/ids.ts'
import type { SaleStaffBody } from '../../../../protocol/office/sale-staff.ts'
import { limits, reads, type SaleView } from '../../../../state-cluster/index.ts'
import { endSessions } from '../../../engine/access/end-sessions.ts'
import { may } from '../../../engine/access/policy.ts'
import { firstGroup } from '../../../engine/access/revoked.ts'
import { actsAs } from '../../../engine/auth/caller.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../../../engine/http/answers.ts'
import { actorOf, invalid, senderOf } from '../../../engine/http/call-parts.ts'
import type { Call, Handlers } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { readStaffNames } from '../../directory/staff-names.ts'
import { findMember, readColleagues, type StaffAccessContext, takesJobs } from './staff-access.ts'

const details = {
  terms_invalid: 'the seller of a sale has every job in it',
  limit_exceeded: `a sale can have ${limits.auctioneersMax} staff: take somebody's jobs away first`,
}

export const saleStaffHandlers = (context: StaffAccessContext) =>
  ({
    listSaleStaff: (call, _, sale) => listSaleStaff(call, sale),
    async setSaleStaff(call, { dryRun, jobs }, before) {
      const { cluster, params } = call
      const staffId = params['subject'] as SubjectId
      if (!isId(staffId))
        return invalid('the path must end with the id or the e-mail address of a member of staff')
      if (dryRun) return listSaleStaff(call, before)

      const saleId = before.id
      const groupId = cluster.groupOf(saleId as string as AuctionId)
      const reply = await cluster.propose(groupId, {
        type: 'set_sale_staff',
        ...actorOf(call),
        saleId,
        staffId,
        jobs,
      })
      if (!reply.ok) return rejectionAnswer(reply, { details })
      const refusal = jobs.length > 0 ? await limitToJobs(context, call, staffId) : undefined
      if (refusal !== undefined) return refusal
      const sale = await cluster.read(reads.sale, { saleId })
      return sale === undefined ? problemAnswer('sale_not_found') : listSaleStaff(call, sale)
    },
  }) satisfies Partial<Handlers>

/** An operator holds every job. So one who was invited without a role, and now gets a job from an operator, was meant as a volunteer. */
async function limitToJobs(
  { revoked }: StaffAccessContext,
  call: Call,
  staffId: SubjectId,
): Promise<HttpAnswer | undefined> {
  const { cluster, identity } = call
  if (!may(identity, 'staff.manage') || actsAs(identity, staffId)) return undefined
  const member = await findMember(call, staffId)
  if (!member?.hasDefaultRole) return undefined
  const { hasDefaultRole: _, invitedAtMs: __, ...details } = member
  const by = senderOf(call, undefined)
  await cluster.propose(firstGroup(cluster), { type: 'add_staff', ...details, role: 'volunteer', by })
  const refusal = await endSessions(cluster, staffId, by, 'role')
  await revoked()
  return refusal
}

async function listSaleStaff(call: Call, sale: SaleView): Promise<HttpAnswer> {
  const { cluster, identity, target } = call
  const { auctioneers, staff: withJobs = [] } = sale.terms
  const [names, colleagues] = await Promise.all([readStaffNames(cluster), readColleagues(call)])
  const ids = new Set([...auctioneers, ...withJobs.map(({ id }) => id)])
  const staff = [...ids].map((id) => {
    const name = names.get(id)
    const jobs = withJobs.find((member) => member.id === id)?.jobs ?? []
    return { id, ...(name !== undefined && { name }), jobs, isAuctioneer: auctioneers.includes(id) }
  })
  const available = (may(identity, 'sale.staff', sale) ? colleagues : [])
    .filter((member) => takesJobs(member) && member.id !== sale.sellerId && !ids.has(member.id))
    .map(({ id, name }) => ({ id, name }))
  const matched = target?.matched
  return jsonAnswer(200, { staff, available, ...(matched && { matched }) } satisfies SaleStaffBody)
}
