/**
 * Runs a sale's task in bounded steps. The command that starts it takes the first step. `continue_sale_task` and the owners'
 * heartbeats take the others, so a task finishes even if its server dies.
 *
 * Source: docs/internals/spec.md WHOLE1.
 */

import { id } from '../../../../../../lib/wire/codec.ts'
import type { SaleId } from '../../../../../../protocol/ids.ts'
import { declareCommand } from '../../../../core/command.ts'
import type { ApplyContext, DomainState, Job, Reply } from '../../../../core/domain.ts'
import { refuse } from '../../../../core/refuse.ts'
import { alignSaleGroups } from '../closing-groups.ts'
import type { Sale } from '../sales.ts'
import { changeSomeLots } from './change-lots.ts'
import type { SaleTask } from './task.ts'

const noProgress = { changed: 0, skippedCount: 0, skipped: [] }

/** The sale must not be busy with another task. */
export function startTask(
  context: ApplyContext,
  sale: Sale,
  action: SaleTask['action'],
  { operator, reason, requestId, subject }: SaleTask['sender'],
  times: Pick<SaleTask, 'spanMs' | 'sinceMs' | 'section' | 'move'> = { spanMs: 0, sinceMs: 0 },
): Reply {
  const sender = { subject, requestId, operator, ...(reason !== undefined && { reason }) }
  const task = { action, sender, startedMs: context.atMs, ...times, ...noProgress, isDone: false }
  context.state.sales.setTask(sale, task)
  return takeStep(context, sale)
}

/** Takes the next step of the sale's task, if it is unfinished. */
export const continueSaleTaskCommand = declareCommand('continue_sale_task', 433, { saleId: id<SaleId>() }).as(
  {
    mayRepeat: true,
    run(context, { saleId }) {
      const sale = context.state.sales.get(saleId)
      return sale === undefined ? refuse('sale_not_found') : takeStep(context, sale)
    },
  },
)

/** For a heartbeat. Returns the tasks that need further steps. */
export function continueTasks(context: ApplyContext): SaleTask[] {
  const [first] = listRunnable(context.state)
  if (first === undefined) return []
  context.runJob(nameJob(first), () => takeStep(context, first))
  return listRunnable(context.state).flatMap(({ task }) => task ?? [])
}

const nameJob = ({ id }: Sale): Job => ({ name: 'continue_sale_task', scopeId: id })

function listRunnable({ group, incidents, sales }: DomainState): Sale[] {
  if (group.has('agreed_incidents'))
    return sales.listBusy().filter((sale) => !incidents.isParked(group, nameJob(sale)))
  // Without parking, a step that has thrown waits until staff have closed the incident.
  const mayHaveFailed = ({ id }: Sale): boolean =>
    incidents.open.some(({ auctionId, command, scopeId }) =>
      command === 'conduct' ? auctionId === undefined : command === 'continue_sale_task' && scopeId === id,
    )
  return sales.listBusy().filter((sale) => !mayHaveFailed(sale))
}

function takeStep(context: ApplyContext, sale: Sale): Reply {
  if (sale.task?.isDone === false) {
    const step = sale.task.action === 'reprice' ? context.state.office.repriceSome : changeSomeLots
    context.state.sales.setTask(sale, step(context, sale, sale.task))
    alignSaleGroups(context, sale)
  }
  const { changed, skipped, skippedCount } = sale.task ?? noProgress
  return { ok: true, type: 'sale_progress', isDone: !sale.isBusy, changed, skippedCount, skipped }
}
