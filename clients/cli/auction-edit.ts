/**
 * `martillo auction edit`: changes the terms of an auction or a lot.
 */
import type { Command } from 'commander'
import { systemClock } from '../../lib/runtime/clock.ts'
import type { AuctionView } from '../../protocol/auctions/auction-view.ts'
import type { HttpRequestOf } from '../../protocol/http/http-bodies.ts'
import { collect } from './buyer.ts'
import { usageFailure } from './failure.ts'
import { type Io, printJson, printLine } from './io.ts'
import { type MultiplierOptions, readMultiplier } from './multiplier.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { readTerms, type TermOptions, withTermOptions } from './term-options.ts'
import { auctionText } from './text.ts'
import { readAmount, readAuctionId, readInteger } from './values.ts'

interface EditOptions extends TargetOptions, TermOptions, MultiplierOptions {
  readonly description?: string
  readonly lotFee?: string
  readonly closingGroup?: string
  readonly lot?: string
  readonly remove?: readonly string[]
  readonly voidWrittenBids?: true
  readonly ifVersion?: string
  readonly reason?: string
}

type Changes = HttpRequestOf<'editAuction'>

/** The values of `--remove`, and the fields that they clear. */
const removable = new Map<string, keyof Changes>([
  ['reserve', 'reserve'],
  ['hide-reserve', 'reserveVisibility'],
  ['buy-now', 'buyNow'],
  ['soft-close', 'softClose'],
  ['increments', 'increments'],
  ['bids-on-ladder', 'bidsOnLadder'],
  ['opens-at', 'opensAt'],
  ['lot-fee', 'lotFee'],
  ['closing-group', 'closingGroup'],
  ['multiplier', 'multiplier'],
  ['tags', 'tags'],
  ['item', 'item'],
])
const removableText = [...removable.keys()].join(', ')

export function registerEditVerb(auction: Command, io: Io): void {
  const edit = auction
    .command('edit')
    .description('change an auction or a lot; after a bid, only correct its description or lower its reserve')
    .argument('<id>', 'id of the auction, or SALE:NUMBER for a lot')
    .option('--title <text>', 'title shown to bidders')
    .option('--description <text>', 'description; the other item details are kept')
  withTargetOptions(
    withTermOptions(edit)
      .option('--closing-group <name>', 'the lots of a sale that share this name close together')
      .option('--lot-fee <amount>', "fee that the lot's buyer pays instead of the sale's fee per lot")
      .option('--multiplier <units>', 'sell this many units to one winner, who pays the winning bid for each')
      .option('--lot <number>', 'new number of a lot in a draft sale')
      .option('--remove <term>', `remove a term (${removableText}); repeatable`, collect)
      .option('--void-written-bids', 'confirm a change that deletes written bids')
      .option('--if-version <number>', 'change nothing unless this is still the current version')
      .option('--reason <text>', 'reason, shown to bidders; required after a bid'),
  )
    .addHelpText(
      'after',
      '\nExample:\n  $ martillo auction edit ID --opening 150\n  $ martillo auction edit ID --remove reserve --reason "The seller agreed"',
    )
    .action((id: string, options: EditOptions) => editAuction(id, options, io))
}

async function editAuction(id: string, options: EditOptions, io: Io): Promise<void> {
  const target = new Target(options, io)
  const auctionId = readAuctionId(id)
  const http = target.http(await target.requireManagingToken())
  const before = await http.auction(auctionId)
  const view = await http.editAuction(auctionId, readChanges(options, before))
  if (target.isJson) return printJson(io, view)
  printLine(io, auctionText(view, systemClock.nowMs()))
  const isSame = view.version === before.version && view.id === before.id
  printLine(io, isSame ? 'nothing changed' : `saved as version ${view.version}`)
}

function readChanges(options: EditOptions, before: AuctionView): Changes {
  const { currency = before.currency, description, ifVersion, lot, lotFee, reason, remove = [] } = options
  const changes: Changes = {
    ...readTerms(options, currency),
    ...(options.closingGroup !== undefined && { closingGroup: options.closingGroup }),
    ...(lotFee !== undefined && { lotFee: readAmount(lotFee, currency) }),
    ...(options.multiplier !== undefined && { multiplier: readMultiplier(options.multiplier) }),
    ...(lot !== undefined && { lot }),
  }
  // The server replaces these two whole, so they are merged here, and must not overwrite somebody else's edit.
  const mergesTerms = changes.formatTerms !== undefined && (changes.format ?? before.format) === before.format
  if (mergesTerms) changes.formatTerms = { ...before.formatTerms, ...changes.formatTerms }
  if (description !== undefined) {
    const item = changes.item ?? before.item ?? {}
    if (typeof item !== 'object' || Array.isArray(item))
      throw usageFailure('--description needs item details that are a JSON object: use --item instead')
    changes.item = { ...item, description }
  }
  for (const name of remove) {
    const field = removable.get(name)
    if (field === undefined) throw usageFailure(`cannot remove ${name} (choose from ${removableText})`)
    if (field in changes && changes[field] !== null) throw usageFailure(`${name} is both set and removed`)
    Object.assign(changes, { [field]: null })
  }
  if (Object.keys(changes).length === 0)
    throw usageFailure('nothing to change: give an option such as --title')
  const seen = mergesTerms || description !== undefined ? before.version : undefined
  const version =
    ifVersion === undefined ? seen : readInteger('--if-version', ifVersion, 1, Number.MAX_SAFE_INTEGER)
  if (options.voidWrittenBids) changes.voidWrittenBids = true
  return { ...changes, ...(version !== undefined && { version }), ...(reason !== undefined && { reason }) }
}
