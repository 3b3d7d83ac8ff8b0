/** Models what happens before a command runs: retries, refusals by the leader, and incidents. */

import { type Command, decodeCommand, type Reply } from '../../../state-cluster/machine/index.ts'
import type { ModelLot } from '../model-lot.ts'
import { namesWhatItMade, type RequestOf } from '../remembered.ts'
import { runCommand } from './commands.ts'
import { pauseLot } from './deadlines.ts'
import { emitAct } from './events.ts'
import type { HouseCommand, Model, RequestedCommand } from './model.ts'

export function predictReply(model: Model, command: HouseCommand, given: Reply | undefined): Reply {
  if (command.type === 'refuse_command') return refuseCommand(model, command.request)
  if (command.type === 'set_aside') return setAside(model, command)
  if (!('requestId' in command)) return runCommand(model, command)
  const requests = model.requests
  const request = requestOf(command)
  const known = requests.find(request, model.atMs)
  if (known !== undefined)
    return known.content === undefined || known.content === request.content
      ? known.reply
      : { ok: false, code: 'duplicate_request_differs' }
  const isOfAuction = 'auctionId' in command && command.type !== 'create_auction'
  if (isOfAuction && model.archive.isBusyFor(command.type, model.findLot(command.auctionId), model.atMs))
    return { ok: false, code: 'outcome_unknown', isBusy: true }
  const isRemoved = 'auctionId' in command && model.removal.removed.has(command.auctionId)
  const place = isRemoved ? undefined : placeOf(command)
  const last = place === undefined ? undefined : requests.lastAt(place, request)
  if (last !== undefined) return last
  if (given?.ok === false && given.code === 'outcome_unknown') {
    checkUnknown(model, command)
    return given
  }
  const reply = refuseHeld(model, command) ?? runCommand(model, command)
  checkRepeat(model, command, reply)
  // An auction's row records no request until its first event. A bidder's row always does.
  const isNamed = reply.ok && (reply.type !== 'auction' || reply.seq > 0)
  requests.note(request, reply, model.atMs, isNamed ? place : reply.ok ? undefined : placeOf(command))
  return reply
}

/**
 * The leader refused a command that not every replica can apply. The refusal holds for every copy of the
 * request, and no client reuses a request id.
 */
function refuseCommand(
  model: Model,
  request: Extract<Command, { type: 'refuse_command' }>['request'],
): Reply {
  const reply: Reply = { ok: false, code: 'terms_invalid' }
  if (request === undefined) return reply
  const { subject, requestId } = request
  const refused = { subject, requestId, content: undefined }
  const known = model.requests.find(refused, model.atMs)
  if (known !== undefined) return known.reply
  model.checks.hold(
    model.requests.everAccepted(refused) === undefined,
    'a retry counts once',
    () => `${subject} ${requestId} was accepted, and is refused at ${model.atMs}`,
  )
  model.requests.note(refused, reply, model.atMs, undefined)
  return reply
}

/** Only bids on auctions outside the sales throw (bugs.ts). */
function setAside(model: Model, { id, original }: Extract<Command, { type: 'set_aside' }>): Reply {
  const bid = decodeCommand(original) as Extract<Command, { type: 'place_bid' }>
  const { auctionId, subject } = bid
  const lot = model.lots.get(auctionId) as ModelLot
  if (lot.status === 'open' && model.atMs < lot.closesAt) pauseLot(model, lot)
  model.incidents.push({ id, subject, auctionId, pausedAt: lot.pausedAt })
  emitAct(model, { act: 'set_aside', object: auctionId, role: 'house', reason: `incident ${id}: place_bid` })
  const reply: Reply = { ok: false, code: 'set_aside', incident: id }
  model.requests.note(requestOf(bid), reply, model.atMs, undefined)
  return reply
}

function refuseHeld(model: Model, command: RequestedCommand): Reply | undefined {
  if (command.type !== 'place_bid') return undefined
  const same = model.incidents.find(({ subject }) => subject === command.subject)
  if (same !== undefined) return { ok: false, code: 'set_aside', incident: same.id }
  const lot = model.findLot(command.auctionId)
  const isHeld = model.incidents.some((one) => one.auctionId === lot?.id && one.pausedAt === lot.pausedAt)
  return isHeld && lot?.status === 'paused'
    ? { ok: false, code: 'auction_not_open', closesAt: lot.closesAt, seq: lot.seq }
    : undefined
}

/** Checks that `outcome_unknown` is given only to a retry that is old enough to have been forgotten. */
function checkUnknown(model: Model, { subject, ageMs = 0, ...rest }: RequestedCommand): void {
  model.checks.hold(
    ageMs > 0 && model.requests.mayBeForgotten(subject, ageMs, model.atMs),
    'a retry counts once',
    () => `the outcome of ${JSON.stringify(rest)}, sent ${ageMs} ms before, is not unknown at ${model.atMs}`,
  )
}

/**
 * Checks that an accepted request is never accepted again, and that a retry marked as such is not refused.
 */
function checkRepeat(model: Model, command: RequestedCommand, reply: Reply): void {
  if (namesWhatItMade(command)) return
  const first = model.requests.everAccepted(requestOf(command))
  const isCopy = command.ageMs === undefined && (!reply.ok || command.type === 'register_buyer')
  model.checks.hold(first === undefined || isCopy, 'a retry counts once', () => {
    const answers = `${JSON.stringify(reply)}, first answered ${JSON.stringify(first)}`
    return `${JSON.stringify(command)} at ${model.atMs}: ${answers}`
  })
}

function requestOf(command: RequestedCommand): RequestOf {
  const { subject, requestId } = command
  return {
    subject,
    requestId,
    content: JSON.stringify({ ...command, ageMs: undefined, expected: undefined }),
  }
}

/** Names the row (bidder, buyer or auction) that permanently records its last accepted request. */
function placeOf(command: RequestedCommand): string | undefined {
  switch (command.type) {
    case 'place_bid':
    case 'buy_now':
    case 'lower_maximum':
    case 'withdraw_bid':
    case 'commit_bid':
    case 'reveal_bid':
      return `bidder ${command.auctionId} ${command.subject}`
    case 'register_buyer':
      return `buyer ${command.buyerId}`
    case 'create_auction':
    case 'edit_auction':
    case 'place_floor_bid':
    case 'remove_bids':
      return undefined
    default:
      return 'auctionId' in command ? `managed ${command.auctionId}` : undefined
  }
}
