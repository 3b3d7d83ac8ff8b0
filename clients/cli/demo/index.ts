/**
 * `martillo demo`: fills a server with simulated activity.
 *
 *     a timed sale, a silent auction and a live sale ─► eight bidders ─► when one ends, the next of its kind
 *     in a demo deployment, the tour: its bidder, a rival, and a fourth sale that waits for its auctioneer
 *     a market of silver ─► two traders, and in a demo deployment an account for each visitor
 *
 * The demo is an ordinary client with its own tokens, and runs until Ctrl-C. The data that it creates stays
 * on the server.
 */
import type { Command } from 'commander'
import { Random } from '../../../lib/runtime/random.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import { demoCurrency, isOfAnyDemo } from '../../../protocol/sales/demo.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import type { SaleKind } from '../../../protocol/sales/sale-kinds.ts'
import { apiOf } from '../../core/api/index.ts'
import type { HouseHttp } from '../../core/index.ts'
import { usageFailure } from '../failure.ts'
import { type Io, note, printJson, printLine } from '../io.ts'
import { Target, type TargetOptions, withTargetOptions } from '../target.ts'
import { readDuration, readInteger } from '../values.ts'
import { callLots } from './auctioneer.ts'
import { bidInSale, type Demo } from './bidders.ts'
import { printOtherLinks } from './links.ts'
import { fundVisitors, openMarket, trade } from './market.ts'
import { type DemoSale, openSale, saleKinds } from './sales.ts'
import { things } from './things.ts'
import { outbidSam, registerSam, seatSam } from './tour.ts'

interface DemoOptions extends TargetOptions {
  readonly lots: string
  readonly every: string
}

interface PlayOptions extends TargetOptions, Partial<Pick<DemoOptions, 'every' | 'lots'>> {
  /** The server's greeting has the link to the tour, which leads to everything else. */
  readonly hasTourLink?: boolean
}

const lotsDefault = '20'
const everyDefault = '30s'
const everyMsMax = 3_600_000
/** Longer than any sale. */
const tokenSeconds = 7 * 86_400
/** Enough retries to outlast a server restart. */
const unreachableRepeatsMax = 30

const hints: Readonly<Record<SaleKind, string>> = {
  timed: 'A timed sale is open. Register, bid on a lot, and bid again when you are outbid:',
  silent: 'A silent auction is open. Bid, donate, and watch the total rise:',
  live: 'A live sale is on. Leave a bid on a later lot, or follow it at the desk in the office:',
}

export function registerDemoVerb(program: Command, io: Io): void {
  withTargetOptions(
    program
      .command('demo')
      .description('run a timed sale, a silent auction and a live sale, with pictures and simulated bidders')
      .option('--lots <number>', `number of lots in the timed sale, up to ${things.length}`, lotsDefault)
      .option('--every <duration>', 'time between lot closings', everyDefault),
  )
    .addHelpText(
      'after',
      '\nExample:\n  $ martillo demo --every 5s\nOr start a server with the demo: martillo start --demo',
    )
    .action((options: DemoOptions) => playDemo(options, io))
}

/** A person at a terminal must agree. A script goes on. */
async function warnOfRealHouse(operator: HouseHttp, url: string, io: Io): Promise<void> {
  const { sales } = await operator.sales({ limit: 1_000 })
  if (sales.length > 0 && sales.every(isOfAnyDemo)) return

  note(
    io,
    `warning: ${url} is not a demo. The demo adds public sales and invented bidders, which stay there.\n` +
      'For a separate demo, run martillo start --demo without --data.',
  )
  const answer = await io.prompt?.('Add them all the same? [y/N] ')
  if (answer !== undefined && !/^y(es)?$/i.test(answer.trim())) throw usageFailure('nothing was added')
}

/**
 * Runs sales until `io.signal` is aborted. Rejects if the server refuses a sale or stays
 * unreachable.
 */
export async function playDemo(options: PlayOptions, io: Io): Promise<void> {
  const lotCount = readInteger('--lots', options.lots ?? lotsDefault, 1, things.length)
  const everyMs = readDuration(options.every ?? everyDefault)
  if (everyMs < 1_000 || everyMs > everyMsMax)
    throw usageFailure(`invalid value for --every: ${options.every} (1s to 1h)`)
  const target = new Target(options, io)
  const houseFor = (token: string): HouseHttp => target.http(token, { unreachableRepeatsMax })
  const token = await target.requireManagingToken()
  // This first request is not retried, so that an unreachable server is reported immediately.
  const { settings } = await apiOf(target.http(token)).showHouse()
  const operator = houseFor(token)
  const isDemoHouse = (await operator.signInMethods()).demo === true
  if (!isDemoHouse) await warnOfRealHouse(operator, target.url, io)

  const seed = Date.now()
  const ending = new AbortController()
  const demo: Demo = {
    random: new Random(seed),
    everyMs,
    signal: AbortSignal.any([io.signal, ending.signal]),
    as: async (subject, roles) => {
      const wanted = { subject: subject as SubjectId, roles: [...roles], ttlSeconds: tokenSeconds }
      return houseFor((await operator.issueToken(wanted)).token)
    },
  }
  const printsLinks = !target.isJson && options.hasTourLink !== true
  async function open(kind: DemoSale): Promise<SaleBody> {
    const sale = await openSale(demo, kind, lotCount)
    if (isDemoHouse) await seatSam(demo, sale)
    if (kind === 'tour') return sale

    const url = `${target.url}/#/sale/${sale.id}`
    if (target.isJson) printJson(io, { event: 'sale', saleId: sale.id, kind, lots: sale.lots, url })
    if (printsLinks) printLine(io, `${hints[kind]}\n  ${url}`)
    return sale
  }
  async function holdSales(kind: DemoSale, first: SaleBody): Promise<void> {
    for (let sale = first; ; sale = await open(kind)) {
      await Promise.all([bidInSale(demo, sale), kind === 'live' && callLots(demo, sale)])
      if (demo.signal.aborted) return
    }
  }
  try {
    if (isDemoHouse && settings.organisationName === undefined)
      await apiOf(operator).configureHouse({
        body: { organisationName: 'Harbour Auctions (demo)', currency: demoCurrency },
      })
    if (isDemoHouse) await registerSam(operator)
    await openMarket(operator, String(seed))

    const kinds: readonly DemoSale[] = isDemoHouse ? [...saleKinds, 'tour'] : saleKinds
    const opened: (readonly [DemoSale, SaleBody])[] = []
    for (const kind of kinds) opened.push([kind, await open(kind)])
    await Promise.all([
      ...opened.map(([kind, sale]) => holdSales(kind, sale)),
      trade(demo),
      isDemoHouse && fundVisitors(operator, demo.signal),
      isDemoHouse && outbidSam(demo),
      printsLinks && printOtherLinks(operator, { url: target.url, isDemoHouse }, io, demo.signal),
    ])
  } finally {
    // If one simulated client fails, stop the others too.
    ending.abort()
  }
}
