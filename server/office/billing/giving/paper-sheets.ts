/**
 * The content of the papers that are printed before a sale: those that lead guests to it, and those that keep it going
 * when the network fails. Only the auctioneer's book and consignment receipts show reserves. No paper shows a maximum left online.
 */

import { upperFirst } from 'es-toolkit'
import type { Column, Picture, Placard, Row, Sheet } from '../../../../lib/pdf/index.ts'
import { detailsOf } from '../../../../protocol/auctions/lot-details.ts'
import { asBidOn, type PricedLot, pricesOf, priceWords } from '../../../../protocol/auctions/lot-prices.ts'
import { readFairValue } from '../../../../protocol/auctions/lot-value.ts'
import { type Amount, amountMax, stepUp, type Total, type UnitPrice } from '../../../../protocol/money.ts'
import type { StatementBody } from '../../../../protocol/office/billing/consignors.ts'
import type { PaperKind } from '../../../../protocol/office/billing/giving-terms.ts'
import { findCommissionTax } from '../../../../protocol/sales/charges.ts'
import { listCloses } from '../../../../protocol/sales/sale-modes.ts'
import { createAmountFormat, formatTime } from '../../../../protocol/values/local-formats.ts'
import type { AuctionView, PaddleView, SaleView, WrittenBidView } from '../../../../state-cluster/index.ts'
import { summarise } from '../../../engine/pages/link-preview.ts'
import type { Contact } from '../../directory/contacts.ts'
import type { Printable } from '../documents/print.ts'
import type { Stationery } from '../documents/stationery.ts'
import { paperWords } from './paper-words.ts'

export interface PaperLot {
  readonly number: string
  readonly view: AuctionView
  readonly reserve: Amount | undefined
  readonly photo?: Picture | undefined
  readonly donatedBy?: string | undefined
}

export interface PaddleHolder extends Contact, Pick<PaddleView, 'paddle' | 'status'> {
  readonly limit: Amount | undefined
  readonly table?: string | undefined
}

interface Consignment {
  readonly consignor: StatementBody
  readonly lots: readonly PaperLot[]
}

interface Site {
  /** Where guests' phones reach the server. */
  readonly url: string
}

type Fact = Sheet['facts'][number]

/** With the head and the QR code, this many lines fill one page. */
const linesPerBidSheet = 12
/** This many characters of a title take the room of one line. */
const titleLengthPerLine = 45
/** This many characters of a lot's restrictions take the room of one line. */
const restrictionsLengthPerLine = 200
/** A bid sheet shows at most this many characters of the restrictions. */
const restrictionsLength = 600
const spareLines = 15
/** Points. Enough for handwriting. */
const rowHeight = 28
/** More than a page can hold. */
const descriptionLength = 6_000
/** Matches the names of a lot's facts that limit its use. */
const restrictionName = /restric|expir|valid|blackout|fine ?print|terms|conditions|condiciones|caduc|válid/i

const hasEnded = (status: AuctionView['status']): status is 'sold' | 'passed' | 'cancelled' =>
  status === 'sold' || status === 'passed' || status === 'cancelled'
export const readDetails = ({ item }: AuctionView) =>
  detailsOf(item === undefined ? undefined : JSON.parse(item))

function listRestrictions({ item = 'null' }: AuctionView): string {
  const fields: unknown = JSON.parse(item)
  return Object.entries(typeof fields === 'object' ? (fields ?? {}) : {})
    .filter(([name, value]) => restrictionName.test(name) && typeof value !== 'object')
    .map(([name, value]) => `${upperFirst(name)}: ${value}`)
    .join('\n')
}

/** Removes Markdown, and keeps paragraphs and list items apart. */
const toPlainText = (markdown: string): string =>
  markdown
    .slice(0, descriptionLength)
    .replace(/^[ \t]*[-*] +/gm, '• ')
    .replace(/\]\([^)]*\)|[*`]|^#+ |\[(?=[^\]]*\]\()/gm, '')

export class SalePapers {
  readonly #paper: Stationery
  readonly #sale: SaleView
  readonly #site: Site
  readonly #words: typeof paperWords.en
  readonly #format: (amount: Amount) => string

  constructor(paper: Stationery, sale: SaleView, site: Site) {
    this.#paper = paper
    this.#sale = sale
    this.#site = site
    this.#words = paperWords[paper.language]
    this.#format = createAmountFormat(sale.terms.currency, paper.language, 'currency')
  }

  composePoster(): Printable {
    const words = this.#words
    const { issuer, language } = this.#paper
    const { terms } = this.#sale
    const { mode, sections = [], timeZone = issuer.timeZone ?? 'UTC', title } = terms
    const closes = listCloses(terms)
    const isMixed = sections.some((section) => section.mode !== mode)
    const poster: Placard = {
      issuer: issuer.name ?? '',
      title,
      caption: mode === undefined || isMixed ? '' : words[mode],
      prompt: words.scanToBid,
      text: words.howToScan,
      url: this.#link('sale', this.#sale.id),
      facts: closes
        .slice(0, 1)
        .map((atMs) => [
          closes.length > 1 ? words.firstCloses : words.closes,
          formatTime(atMs, timeZone, language),
        ]),
    }
    return { reference: this.#name('poster'), parts: [{ size: 'poster', placards: [poster] }] }
  }

  composeCards(lots: readonly PaperLot[]): Printable {
    const { issuer, language, words } = this.#paper
    const placards = lots.map(({ donatedBy, number, photo, view }): Placard => {
      const { description = '' } = readDetails(view)
      const section = this.#sale.terms.sections?.find(({ id }) => id === view.section)
      const text =
        typeof description === 'string'
          ? description
          : (description[language] ?? Object.values(description)[0])
      return {
        issuer: [issuer.name, this.#sale.terms.title].filter(Boolean).join(' · '),
        caption: [`${words.lot} ${number}`, section?.title].filter(Boolean).join(' · '),
        title: view.title,
        text: toPlainText(text ?? ''),
        photo,
        credit: donatedBy && this.#words.donatedBy(donatedBy),
        conditions: listRestrictions(view),
        facts: [...this.#listPrices(view), ...this.#listClose(view)],
        url: this.#link('auction', view.id),
        prompt: section?.roomOnly ? this.#words.scanToSee : this.#words.scanToBid,
      }
    })
    return {
      reference: this.#name('table-cards'),
      parts: [{ size: 'card', placards }],
    }
  }

  composeLabels(lots: readonly PaperLot[]): Printable {
    const placards = lots.map(
      ({ number, view }): Placard => ({
        issuer: abridge(this.#sale.terms.title, 50),
        caption: `${this.#paper.words.lot} ${number}`,
        title: abridge(view.title, 100),
        text: this.#listEstimate(view).flat().join(' '),
        facts: [],
        url: this.#link('auction', view.id),
        prompt: '',
      }),
    )
    return { reference: this.#name('lot-labels'), parts: [{ size: 'label', placards }] }
  }

  composeReceipts(consignments: readonly Consignment[]): Printable {
    return {
      reference: this.#name('consignment-receipts'),
      parts: consignments.map((one) => this.#composeReceipt(one)),
    }
  }

  #composeReceipt({ consignor, lots }: Consignment): Sheet {
    const paper = this.#paper
    const words = this.#words
    const common = this.#paper.words
    const { bands = [], minimum } = consignor.terms ?? {}
    const rows = lots.map(({ number, reserve, view }): Row => {
      const rate = findCommissionTax(this.#sale.terms.charges, view.chargeClass)
      return {
        cells: [number, view.title, this.#listEstimate(view)[0]?.[1] ?? '', this.#price(reserve, view)],
        detail: [
          ...this.#listMultiplier(view).map((fact) => fact.join(' ')),
          ...(rate === 0 ? [] : [words.plusTax(paper.formatRate(rate))]),
        ].join(' · '),
      }
    })
    const columns: Column[] = [
      { heading: common.lot, kind: 'label' },
      { heading: common.description, kind: 'text' },
      { heading: words.estimate, kind: 'amount' },
      ...(lots.some(({ reserve }) => reserve !== undefined)
        ? [{ heading: words.reserve, kind: 'amount' } as const]
        : []),
    ]
    return {
      title: words.names['consignment-receipts'],
      reference: this.#name('consignment-receipts'),
      issuer: paper.letterhead,
      recipient: paper.address(common.consignor, consignor.consignorId, consignor),
      facts: [
        [common.sale, this.#sale.terms.title],
        [common.date, paper.formatDate(paper.nowMs)],
        [common.lots, String(lots.length)],
      ],
      blocks: [
        { text: words.received },
        { columns, rows },
        {
          heading: common.commission,
          text: `${paper.formatBands(bands)}. ${minimum ? words.leastCommission(this.#money(minimum)) : ''}`,
        },
        {
          columns: [
            { heading: '', kind: 'text' },
            { heading: common.date, kind: 'label', box: 80 },
            { heading: words.signature, kind: 'label', box: 200 },
          ],
          rows: [{ cells: [common.consignor] }, { cells: [words.forHouse] }],
          rowHeight: 40,
        },
      ],
    }
  }

  composeBidSheets(lots: readonly PaperLot[]): Printable {
    return { reference: this.#name('bid-sheets'), parts: lots.map((lot) => this.#composeBidSheet(lot)) }
  }

  /** The amounts continue from the public price, so a sheet that is printed during the sale can be used too. */
  #composeBidSheet({ number, view }: PaperLot): Sheet {
    const words = this.#words
    const { lot, paddle } = this.#paper.words
    const hasSteps = view.format === 'english'
    const rows: Row[] = []
    const restrictions = abridge(listRestrictions(view).replaceAll('\n', ' · '), restrictionsLength)
    const lines =
      linesPerBidSheet -
      this.#listMultiplier(view).length -
      Math.floor(view.title.length / titleLengthPerLine) -
      (restrictions === '' ? 0 : 1 + Math.ceil(restrictions.length / restrictionsLengthPerLine))
    for (let amount = view.askingBid; rows.length < lines; amount = stepUp(view, amount))
      rows.push({ cells: [hasSteps && amount < amountMax ? this.#price(amount, view) : ''] })
    const columns: Column[] = [
      ...(hasSteps ? [{ heading: words.lowestBid, kind: 'amount' } as const] : []),
      { heading: paddle, kind: 'label', box: 60 },
      { heading: words.name, kind: 'text' },
      { heading: words.bid, kind: 'label', box: 90 },
    ]
    return {
      title: `${lot} ${number}`,
      reference: `${lot} ${number} · ${this.#sale.terms.title}`,
      issuer: { name: view.title, details: [this.#paper.issuer.name, this.#sale.terms.title] },
      recipient: {
        label: words.howToBidHeading,
        name: '',
        details: [hasSteps ? words.howToBid : words.howToBidFreely],
      },
      facts: [
        ...this.#listPrices(view),
        ...this.#listFact(words.currentBid, this.#price(view.price, view)),
        ...this.#listClose(view),
      ],
      blocks: [
        ...(restrictions === '' ? [] : [{ heading: words.pleaseNote, text: restrictions }]),
        { columns, rows, rowHeight },
        { heading: words.onPhone, text: words.scanForLot, url: this.#link('auction', view.id) },
      ],
    }
  }

  composeBook(lots: readonly PaperLot[], written: ReadonlyMap<string, readonly WrittenBidView[]>): Sheet {
    const words = this.#words
    const common = this.#paper.words
    const toRow = ({ number, reserve, view }: PaperLot): Row => {
      const { hammerPrice, openingBid, price, status, title } = view
      const facts = [
        ...this.#listMultiplier(view),
        ...this.#listEstimate(view),
        ...this.#listFact(words.currentBid, hasEnded(status) ? '' : this.#price(price, view)),
      ]
      const leader = hasEnded(status) ? undefined : /^paddle-(\d+)$/.exec(view.highBidder ?? '')?.[1]
      const state = [
        ...(hasEnded(status) ? [words.statuses[status]] : []),
        ...facts.map((fact) => fact.join(' ')),
        ...(leader === undefined ? [] : [`${common.paddle} ${leader}`]),
      ]
      const ranked = (written.get(view.id) ?? []).toSorted((a, b) => (b.amount ?? 0) - (a.amount ?? 0))
      // The kind has a line of its own, so that no amount wraps away from its paddle.
      const bids = ranked.flatMap(({ amount, holder, kind }, at) => [
        ...(kind === ranked[at - 1]?.kind ? [] : [words.bidKinds[kind]]),
        [`${common.paddle} ${holder.paddle}`, this.#price(amount, asBidOn(view))].filter(Boolean).join(' · '),
      ])
      return {
        cells: [
          number,
          title,
          ...[openingBid, reserve].map((amount) => this.#price(amount, asBidOn(view))),
          this.#price(hammerPrice, view),
        ],
        detail: state.join(' · '),
        callout: bids.join('\n'),
      }
    }
    const { sections = [] } = this.#sale.terms
    const rows = [...sections, undefined].flatMap((section): Row[] => {
      const own = lots.filter(({ view }) => sections.find(({ id }) => id === view.section) === section)
      const heading: Row = { kind: 'group', cells: ['', section?.title ?? words.otherLots] }
      return [...(own.length > 0 && sections.length > 0 ? [heading] : []), ...own.map(toRow)]
    })
    const columns: Column[] = [
      { heading: common.lot, kind: 'label' },
      { heading: common.description, kind: 'text' },
      { heading: words.openingBid, kind: 'amount' },
      { heading: words.reserve, kind: 'amount' },
      { heading: words.hammer, kind: 'amount', box: 70 },
      { heading: common.paddle, kind: 'label', box: 42 },
    ]
    const table = rows.length === 0 ? { text: words.noLots } : { columns, rows, rowHeight: 34 }
    return this.#composeList(
      'auctioneers-book',
      [common.lots, String(lots.length)],
      [{ text: words.staffOnly }, table],
    )
  }

  composePaddleList(holders: readonly PaddleHolder[]): Sheet {
    const words = this.#words
    const hasLimits = holders.some(({ limit }) => limit !== undefined)
    const hasTables = holders.some(({ table }) => table)
    const rows = holders.map(
      ({ email, limit, name = '', paddle, phone = '', status, table = '' }): Row => ({
        cells: [
          String(paddle),
          name,
          ...(hasTables ? [table] : []),
          phone,
          ...(hasLimits ? [this.#money(limit)] : []),
          status === 'approved' ? '' : words.mayNotBid[status],
        ],
        detail: email ?? '',
      }),
    )
    const columns: Column[] = [
      { heading: this.#paper.words.paddle, kind: 'label', box: 36 },
      { heading: words.name, kind: 'text' },
      ...(hasTables ? [{ heading: words.table, kind: 'label', box: 40 } as const] : []),
      { heading: words.phone, kind: 'label', box: 90 },
      ...(hasLimits ? [{ heading: words.limit, kind: 'amount' } as const] : []),
      { heading: words.notes, kind: 'label', box: 90 },
    ]
    const spare = Array.from({ length: spareLines }, () => ({ cells: [] }))
    return this.#composeList(
      'paddle-list',
      [words.paddles, String(rows.length)],
      [
        ...(rows.length === 0 ? [] : [{ columns, rows }]),
        { heading: words.spare, columns, rows: spare, rowHeight, endsWithPage: true },
      ],
    )
  }

  #composeList(kind: PaperKind, count: Fact, blocks: Sheet['blocks']): Sheet {
    const paper = this.#paper
    return {
      title: this.#words.names[kind],
      reference: this.#name(kind),
      issuer: paper.letterhead,
      recipient: { label: paper.words.sale, name: this.#sale.terms.title, details: [] },
      facts: [[paper.words.printed, paper.formatMoment(paper.nowMs)], count],
      blocks,
    }
  }

  #listPrices(view: AuctionView): Fact[] {
    const words = this.#words
    const { buyNow, currency, item, openingBid } = view
    return [
      ...this.#listMultiplier(view),
      ...this.#listFact(words.openingBid, this.#price(openingBid, asBidOn(view))),
      ...this.#listEstimate(view),
      ...this.#listFact(words.value, this.#money(readFairValue(item, currency))),
      ...this.#listFact(words.buyNow, this.#price(buyNow, view)),
    ]
  }

  #listMultiplier({ multiplier }: AuctionView): Fact[] {
    return multiplier === undefined ? [] : [[this.#words.winnerPays, this.#words.timesBid(multiplier)]]
  }

  /** A live lot has no closing time. Neither has a draft's lot, until its sale or section has one. */
  #listClose({ closesAt, live, section }: AuctionView): Fact[] {
    const { issuer, language } = this.#paper
    const { closesAtMs, sections, timeZone = issuer.timeZone ?? 'UTC' } = this.#sale.terms
    const dueAtMs = sections?.find(({ id }) => id === section)?.closesAtMs ?? closesAtMs
    if (live || (this.#sale.stage === 'draft' && dueAtMs === undefined)) return []
    return [[this.#words.closes, formatTime(closesAt, timeZone, language)]]
  }

  #listEstimate(view: AuctionView): Fact[] {
    const { estimate } = readDetails(view)
    if (estimate === undefined) return []
    const text =
      typeof estimate === 'string'
        ? summarise(estimate, 80)
        : `${this.#money(estimate.low)} – ${this.#money(estimate.high)}`
    return [[this.#words.estimate, text]]
  }

  #listFact(label: string, text: string): Fact[] {
    return text === '' ? [] : [[label, text]]
  }

  #price(price: UnitPrice | undefined, lot: PricedLot): string {
    if (price === undefined) return ''
    return pricesOf(lot, (amount) => this.#money(amount), priceWords[this.#paper.language]).brief(price)
  }

  /** Whole amounts have no decimals. */
  #money(amount: Total | undefined): string {
    if (amount === undefined) return ''
    const point = this.#paper.language === 'es' ? ',' : '\\.'
    return this.#format(amount).replace(new RegExp(`${point}0+(?!\\d)`), '')
  }

  #name(kind: PaperKind): string {
    return `${this.#words.names[kind]} · ${this.#sale.terms.title}`
  }

  #link(page: 'sale' | 'auction', id: string): string {
    return `${this.#site.url}/#/${page}/${encodeURIComponent(id)}`
  }
}

/** Shortens a title for a label, and marks the cut. */
function abridge(title: string, lengthMax: number): string {
  const short = summarise(title, lengthMax)
  return title.length <= lengthMax || short.endsWith('…') ? short : `${short.trimEnd()}…`
}
