/** Models the commands of sales and paddles, whose rules are in sale-book.ts. */

import type { Command, Reply } from '../../../state-cluster/machine/index.ts'
import { emitAct, emitCreation, emitSaleAct } from './events.ts'
import type { Model } from './model.ts'

export function holdSale(
  model: Model,
  command: Extract<
    Command,
    {
      type: 'block_bidder' | 'record_deposit' | 'create_sale' | 'enter_sale' | 'admit_bidder' | 'remove_sale'
    }
  >,
): Reply {
  if (command.type === 'block_bidder') return blockBidder(model, command)
  if (command.type === 'record_deposit') return recordDeposit(model, command)
  if (command.type === 'create_sale')
    return model.sales.create(command, () => emitCreation(model, command, command.saleId))
  if (command.type === 'enter_sale') return model.sales.enter(command)
  const reply = command.type === 'remove_sale' ? model.sales.remove(command) : model.sales.admit(command)
  const number = reply.ok && reply.type === 'paddle' ? `/${reply.paddle}` : ''
  if (reply.ok) emitSaleAct(model, `${command.saleId}${number}`, command)
  return reply
}

function recordDeposit(model: Model, command: Extract<Command, { type: 'record_deposit' }>): Reply {
  const { amount, bidderId, kind, reference, saleId } = command
  const reply = model.sales.deposit(command)
  if (reply === 'known') return model.sales.paddleReply(saleId, bidderId)
  if (!reply.ok || reply.type !== 'paddle') return reply
  const currency = model.sales.get(saleId)?.terms.currency
  const facts = { kind, amount, reference, atMs: model.atMs }
  model.events.push({ type: 'deposit_recorded', saleId, bidderId, currency, ...facts })
  emitSaleAct(model, `${saleId}/${reply.paddle}`, command)
  return reply
}

function blockBidder(model: Model, command: Extract<Command, { type: 'block_bidder' }>): Reply {
  const { bidderId: object, isAct, isBlocked, reason, requestId: request, subject: actor } = command
  const act = isBlocked ? 'block_bidder' : 'unblock_bidder'
  if (isAct) emitAct(model, { act, object, role: 'operator', request, actor, reason })
  return model.sales.block(command)
}
