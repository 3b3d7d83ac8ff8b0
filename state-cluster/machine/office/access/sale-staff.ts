/**
 * set_sale_staff: replaces one person's jobs in a sale. No jobs takes the person off its staff.
 *
 * Input: the sale; its seller, a manager or an operator; the person; the jobs. Replies: sale · sale_not_found · not_the_seller ·
 * terms_invalid (the person is the seller) · limit_exceeded. Events: act_done, if anything changes.
 *
 * The state machine admits all of a sale's staff alike. The server's policy decides what each job may do.
 * Source: docs/internals/spec.md PERMIT5.
 */
import { flag, id } from '../../../../lib/wire/codec.ts'
import { saleJobs } from '../../../../protocol/http/permissions.ts'
import type { SaleId, SubjectId } from '../../../../protocol/ids.ts'
import { declareCommand, runOnce } from '../../core/command.ts'
import type { Reply } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import { requested, resent } from '../../core/requested.ts'
import { jobList } from '../../engine/auctions/sales/commands.ts'
import { listManagers } from '../../engine/auctions/sales/sales.ts'
import { publishAct } from '../../engine/house/acts.ts'
import { bindLotsOfSale } from '../billing/consignors/bind-lots.ts'

export const setSaleStaffCommand = declareCommand('set_sale_staff', 212, {
  ...requested,
  operator: flag,
  saleId: id<SaleId>(),
  staffId: id<SubjectId>(),
  jobs: jobList,
  ...resent,
}).as({
  // An old retry must not give back a job that was taken away since.
  request: runOnce(({ jobs, saleId, staffId }) => [saleId, staffId, jobList.encode(jobs)]),
  run(context, command) {
    const { changes, group, limits, sales } = context.state
    const { operator, requestId: request, saleId, staffId, subject: actor, type: act } = command
    const sale = sales.getFor(saleId, command)
    if (sale === undefined) return refuse('sale_not_found')
    if (!operator && actor !== sale.sellerId && !listManagers(sale.terms).includes(actor))
      return refuse('not_the_seller')
    // A former operator has only the jobs that they are given in the sales that they created.
    const mayHaveJobs =
      operator && staffId !== actor && sale.listedAs !== 'independent' && group.has('own_sales')
    if (staffId === sale.sellerId && !mayHaveJobs) return refuse('terms_invalid')

    const { staff: before = [], ...terms } = sale.terms
    const jobs = saleJobs.filter((job) => command.jobs.includes(job))
    const held = before.find((member) => member.id === staffId)?.jobs ?? []
    const done: Reply = { ok: true, type: 'sale', saleId }
    if (held.join() === jobs.join() && !terms.auctioneers.includes(staffId)) return done
    const auctioneers = terms.auctioneers.filter((other) => other !== staffId)
    const staff = before.filter((member) => member.id !== staffId)
    if (jobs.length > 0) staff.push({ id: staffId, jobs })
    if (auctioneers.length + staff.length > limits.auctioneersMax) return refuse('limit_exceeded')

    const previous = sale.terms
    sale.terms = { ...terms, auctioneers, ...(staff.length > 0 && { staff }) }
    bindLotsOfSale(context, sale, previous)
    changes.touch(sale)
    const role = operator ? 'operator' : 'seller'
    publishAct(context, { act, object: saleId, actor, role, request, person: staffId, fields: jobs })
    return done
  },
})
