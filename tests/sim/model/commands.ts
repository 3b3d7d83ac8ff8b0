/** Passes each command to the function that models it. */

import type { Reply } from '../../../state-cluster/machine/index.ts'
import { runAuctioneerCommand } from './auctioneer.ts'
import { buyAtOnce, commitOrReveal, lowerBid, placeBid, withdrawBid } from './bids.ts'
import { emitAct, emitOperatorAct } from './events.ts'
import { applyHeartbeat } from './heartbeat.ts'
import { configure, registerBuyer } from './house.ts'
import { listLive } from './live-servers.ts'
import { editAuction, manageAuction } from './management.ts'
import { type HouseCommand, type Model, stale } from './model.ts'
import { createAuction } from './openings.ts'
import { acknowledge } from './outbox.ts'
import { acquireLease, enlist, handOver, reassignLots } from './owners.ts'
import { holdSale } from './sales.ts'

/** Commands that the workload never sends. The state machine's own tests cover them. */
const unsimulated = [
  'shift_clock',
  'write_shared_record',
  'note_own_seller',
  'begin_timeline',
  'set_consignor',
  'add_staff',
  'remove_staff',
  'add_sign_in_link',
  'use_sign_in_link',
  'set_sale_staff',
  'revoke_links',
  'resolve_incident',
  'save_intent',
  'set_letter',
  'send_letters',
  'change_buyer',
  'keep_buyer',
  'set_sign_in_code',
  'try_sign_in_code',
  'watch_lot',
  'finish_erasure',
  'queue_mail',
  'request_mail',
  'note_mail',
  'prove_address',
  'claim_record',
  'merge_records',
  'note_erased',
  'set_standing_exemptions',
  'note_bounce',
  'note_messages',
  'forget_warning',
  'allow_texts',
  'end_texts',
  'note_stop',
  'set_text_code',
  'use_text_code',
  'claim_by_number',
  'reserve_text',
  'note_text',
  'note_texted',
  'note_reply',
  'set_interest_notices',
  'note_matches',
  'queue_matches',
  'note_items_mailed',
  'note_news',
  'note_sale_change',
  'note_told',
  'note_push',
  'edit_sale',
  'announce_sale',
  'end_announcement',
  'switch_projector',
  'control_sale',
  'continue_sale_task',
  'publish_sale',
  'publish_lots',
  'delete_lot',
  'begin_copy',
  'copy_paddles',
  'copy_guests',
  'discard_guests',
  'release_lot',
  'receive_lot',
  'recall_lot',
  'restore_lot',
  'end_practice',
  'hide_sale',
  'offer_second',
  'hammer_lot',
  'pass_lot',
  'remove_sale_bids',
  'save_site_webhook',
  'record_lot_events',
  'restart_lot',
  'execute_written_bid',
  'enter_written_bid',
  'withdraw_written_bid',
  'enter_paper_result',
] as const

function isUnsimulated(
  command: HouseCommand,
): command is Extract<HouseCommand, { type: (typeof unsimulated)[number] }> {
  return (unsimulated as readonly string[]).includes(command.type)
}

export function runCommand(
  model: Model,
  command: Exclude<HouseCommand, { type: 'refuse_command' | 'set_aside' }>,
): Reply {
  if (isUnsimulated(command)) throw new Error(`no run sends ${command.type}`)
  switch (command.type) {
    case 'create_auction':
      return createAuction(model, command)
    case 'place_bid':
      return placeBid(model, command)
    case 'buy_now':
      return buyAtOnce(model, command)
    case 'withdraw_bid':
      return withdrawBid(model, command)
    case 'lower_maximum':
      return lowerBid(model, command)
    case 'commit_bid':
    case 'reveal_bid':
      return commitOrReveal(model, command)
    case 'conduct':
      return applyHeartbeat(model, command)
    case 'report_lost_bidders':
      return model.lostRooms.report(model, command)
    case 'acknowledge_positions':
      return acknowledge(model, command, ({ position }) => command.positions.includes(position))
    case 'configure_house':
      return configure(model, command)
    case 'register_buyer':
      return registerBuyer(model, command)
    case 'remove_buyer':
    case 'note_bidder':
    // The workload sends neither of these.
    case 'set_endpoint':
    case 'remove_endpoint':
      if (command.type === 'remove_buyer') model.webhooks.delete(command.buyerId)
      return { ok: true, type: 'done' }
    case 'revoke_tokens':
      emitOperatorAct(model, { act: command.type, object: command.subject }, command.by)
      return { ok: true, type: 'done' }
    case 'note_act': {
      const { type: _, ...act } = command
      emitAct(model, act)
      return { ok: true, type: 'done' }
    }
    case 'enlist_server':
      return enlist(model, command.serverId, command.webhooksOnly === true)
    case 'release_server': {
      const server = model.servers.get(command.serverId)
      if (server?.epoch !== command.epoch) return stale
      if (server.standing === 'live') server.standing = 'left'
      if (listLive(model).length > 0) model.recovery.forget(server)
      return handOver(model, server, undefined)
    }
    case 'acquire_monitor_lease':
      return acquireLease(model, command.monitorId, command.ttlMs)
    case 'reassign':
      return reassignLots(model, command)
    case 'open_ledger':
      model.hasLedger = true
      return { ok: true, type: 'done' }
    case 'mark_trace':
      return { ok: true, type: 'done' }
    case 'block_bidder':
    case 'record_deposit':
    case 'create_sale':
    case 'enter_sale':
    case 'admit_bidder':
    case 'remove_sale':
      return holdSale(model, command)
    case 'open_lot':
    case 'reopen_lot':
    case 'set_asking_bid':
    case 'place_floor_bid':
    case 'retract_bid':
    case 'remove_bids':
    case 'announce':
      return runAuctioneerCommand(model, command)
    case 'edit_auction':
      return editAuction(model, command)
    default:
      return manageAuction(model, command)
  }
}
