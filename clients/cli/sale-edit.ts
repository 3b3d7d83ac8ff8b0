/** `martillo sale edit` and `martillo sale publish`. */
import type { Command } from 'commander'
import type { HttpRequestOf } from '../../protocol/http/http-bodies.ts'
import type { SaleBody } from '../../protocol/sales/sale-answers.ts'
import { apiOf } from '../core/api/index.ts'
import type { HouseHttp } from '../core/index.ts'
import { collect } from './buyer.ts'
import { usageFailure } from './failure.ts'
import type { Io } from './io.ts'
import { print } from './sale-shared.ts'
import { readSaleTerms, type SaleOptions, withSaleOptions } from './sale-terms.ts'
import { readSaleTimes } from './sale-times.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { readInteger, readSaleId } from './values.ts'

interface EditOptions extends TargetOptions, SaleOptions {
  readonly title?: string
  readonly currency?: string
  readonly remove?: readonly string[]
  readonly voidWrittenBids?: true
  readonly ifVersion?: string
  readonly reason?: string
}

type Changes = HttpRequestOf<'editSale'>

/** The values of `--remove`, and the change that each makes. */
const removals = new Map<string, Changes>([
  ['place', { place: null }],
  ['description', { description: null }],
  ['conditions', { conditions: null }],
  ['charges', { charges: null }],
  ['limit', { limit: null }],
  ['deposit', { deposit: null }],
  ['approval', { needsApproval: false }],
  ['requires-card', { requiresCard: null }],
  ['auctioneers', { auctioneers: [] }],
  ['opens-at', { opensAt: null }],
  ['closes-at', { closesAt: null }],
  ['closes-every', { closesEveryMs: null }],
  ['extends-alone', { extendsAlone: null }],
  ['soft-close', { softClose: null }],
  ['mode', { mode: null }],
  ['shows-advance-bids', { showsAdvanceBids: null }],
  ['increments', { increments: null }],
  ['cover-picture', { coverPicture: null }],
  ['video', { videoUrl: null }],
])
const removable = [...removals.keys()].join(', ')

export function registerSaleEdits(sale: Command, io: Io, saleText: (sale: SaleBody) => string): void {
  const edit = sale
    .command('edit <id>')
    .description('change a sale; purchases and invoices follow a corrected premium, fee or tax')
    .option('--title <text>', 'title shown to bidders')
    .option('--currency <code>', 'ISO 4217 currency code; amounts are not converted')
  withTargetOptions(
    withSaleOptions(edit)
      .option('--remove <term>', `remove a term (${removable}); repeatable`, collect)
      .option('--void-written-bids', 'confirm a change that deletes written bids')
      .option('--if-version <number>', 'change nothing unless this is still the current version')
      .option('--reason <text>', 'reason, shown to bidders; required after a bid'),
  )
    .addHelpText('after', '\nExample:\n  $ martillo sale edit SALE --premium 20% --remove limit')
    .action(async (id: string, options: EditOptions) => {
      const target = new Target(options, io)
      const saleId = readSaleId(id)
      const http = target.http(await target.requireManagingToken())
      const before = await http.sale(saleId)
      const edited = await apiOf(http).editSale({
        id: saleId,
        body: await readChanges(http, options, before),
      })
      const outcome =
        edited.version === before.version ? 'nothing changed' : `saved as version ${edited.version}`
      print(target, io, edited, () => `${saleText(edited)}\n${outcome}`)
    })
  withTargetOptions(sale.command('publish <id>').description('make a draft sale and its lots public'))
    .addHelpText('after', '\nExample:\n  $ martillo sale publish SALE')
    .action(async (id: string, options: TargetOptions) => {
      const target = new Target(options, io)
      const saleId = readSaleId(id)
      const published = await apiOf(target.http(await target.requireManagingToken())).publishSale({
        id: saleId,
      })
      print(
        target,
        io,
        published,
        ({ lots }) => `published ${saleId} with ${lots} ${lots === 1 ? 'lot' : 'lots'}`,
      )
    })
}

async function readChanges(http: HouseHttp, options: EditOptions, before: SaleBody): Promise<Changes> {
  const { currency, ifVersion, reason, remove = [], title } = options
  const changes: Changes = {
    ...(title !== undefined && { title }),
    ...(currency !== undefined && { currency }),
    ...readSaleTerms(options, currency ?? before.currency, before.charges),
    ...(await readSaleTimes(http, options, before.timeZone)),
  }
  // The server replaces the charges whole. They were merged here, so they must not overwrite somebody else's edit.
  const seen = changes.charges === undefined ? undefined : before.version
  for (const name of new Set(remove)) {
    const removal = removals.get(name)
    if (removal === undefined) throw usageFailure(`cannot remove ${name} (choose from ${removable})`)
    if (Object.keys(removal).some((field) => field in changes))
      throw usageFailure(`${name} is both set and removed`)
    Object.assign(changes, removal)
  }
  if (Object.keys(changes).length === 0)
    throw usageFailure('nothing to change: give an option such as --title')
  const version =
    ifVersion === undefined ? seen : readInteger('--if-version', ifVersion, 1, Number.MAX_SAFE_INTEGER)
  if (options.voidWrittenBids) changes.voidWrittenBids = true
  return { ...changes, ...(version !== undefined && { version }), ...(reason !== undefined && { reason }) }
}
