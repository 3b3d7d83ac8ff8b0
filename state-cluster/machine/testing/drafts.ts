/** Random commands on two sales that are drafted, edited, published and removed. */
import type { Command } from '../core/domain.ts'
import { standard } from './room.ts'
import { terms } from './sale.ts'

export const draftCommandKinds = 12

/** Builds the command of one kind. `draw` is any non-negative integer, and `serial` makes the request id. */
export function buildDraftCommand(kind: number, draw: number, serial: number): Command {
  const saleId = draw % 7 === 0 ? 'gala' : 'fair'
  const lot = String(1 + (draw % 5))
  const auctionId = `${saleId}:${lot}`
  const fields = draw % 3 === 0 ? [] : [['notes', String(draw)]]
  const patches = [{ title: `Sale ${draw}` }, { currency: draw % 2 ? 'EUR' : 'USD' }, { limit: null }]
  const create = { type: 'create_auction', auctionId, serverId: 's1', terms, private: fields }
  const edit = { type: 'edit_auction', operator: false, auctionId, patch: {} }
  const ofSale = { operator: false, saleId }
  const commands = [
    { type: 'create_sale', saleId, terms: standard, isDraft: true },
    ...[create, create, create],
    { ...edit, private: fields },
    { ...edit, lot: String(1 + (draw % 6)) },
    { type: 'delete_lot', ...ofSale, lot },
    { type: 'edit_sale', ...ofSale, patch: patches[draw % 3] },
    { type: 'publish_sale', ...ofSale, serverId: 's1' },
    { type: 'cancel_auction', operator: false, auctionId },
    { type: 'remove_sale', ...ofSale },
  ]
  const command = commands[kind]
  const built =
    command === undefined
      ? { type: 'publish_lots', saleId, serverId: 's1' }
      : { ...command, subject: 'sam', requestId: `draft-${serial}` }
  return built as unknown as Command
}
