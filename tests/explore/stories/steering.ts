/**
 * Chooses the moves of a story, and counts the pairs of features that have met on one record.
 *
 * A story begins with ordinary buying and paying. It then stays with one guest and one sale, and prefers moves that
 * have rarely met those already played on that guest's records.
 */

import { groupBy, meanBy, sum, uniq, without } from 'es-toolkit'
import { Random } from '../../../lib/runtime/random.ts'
import { pickWeighted } from '../choices.ts'
import type { OrderMode } from '../order-providers.ts'
import { RuleCounts } from '../rule-counts.ts'
import type { Json } from '../steps.ts'
import { type Cast, type Guest, guests, type Name } from './cast.ts'
import { type Fault, featureByMove, isCorrection, type Move, registry } from './moves.ts'
import { guestsBySale } from './opening.ts'
import { isMistyped } from './texting.ts'
import type { View } from './view.ts'

/** The moves of a story that change money, people or access, after its beginning. */
export const storyLength = 14

const findFeature = (name: string): string => featureByMove.get(name) ?? ''
const movesByFeature = groupBy([...featureByMove.keys()], findFeature)
const features = Object.keys(movesByFeature).sort()
const namePair = (one: string, other: string): string => [one, other].sort().join(' + ')

/** What all stories of a run have learned. */
export class Coverage {
  /** Pairs of features, and pairs of single moves. */
  readonly #met = new Map<string, number>()
  readonly #outcomes = new Map<string, { tries: number; changes: number }>()
  /** The operations that have succeeded, alone or as part of a deed. */
  readonly operations = new Set<string>()
  readonly rules = new RuleCounts()
  /** The moves of replayed stories that were refused, or had nothing to act on. */
  readonly refused: string[] = []
  episodes = 0
  pageComparisons = 0
  /** How often each kind of fault has struck. */
  readonly faults = { exception: 0, kill: 0, backup: 0 }

  countMeetings(one: string, other: string): number {
    return this.#met.get(namePair(one, other)) ?? 0
  }

  noteMeeting(one: string, other: string): void {
    this.#met.set(namePair(one, other), this.countMeetings(one, other) + 1)
  }

  noteOutcome(name: string, hasChanged: boolean): void {
    const { changes = 0, tries = 0 } = this.#outcomes.get(name) ?? {}
    this.#outcomes.set(name, { tries: tries + 1, changes: changes + Number(hasChanged) })
  }

  /** A move that is accepted but changes no money, person or access is slowly given up. A refusal costs little. */
  estimateWorth(name: string): number {
    const { changes = 0, tries = 0 } = this.#outcomes.get(name) ?? {}
    return ((changes + 1) / (tries + 1)) ** 2
  }

  format(): string {
    const unmet = features.map((one, at) => ({
      one,
      others: features.slice(at + 1).filter((other) => this.countMeetings(one, other) === 0),
    }))
    const all = (features.length * (features.length - 1)) / 2
    const met = all - sum(unmet.map(({ others }) => others.length))
    const never = [...featureByMove.keys()].filter(
      (name) => !this.#outcomes.has(name) && !this.operations.has(name),
    )
    const { backup, exception, kill } = this.faults
    return [
      `In ${this.episodes} episodes, ${met} of ${all} pairs of features met on one invoice, person or lot. These never did:`,
      ...unmet.flatMap(({ one, others }) => (others.length > 0 ? `  ${one}: ${others.join(', ')}` : [])),
      `${featureByMove.size - never.length} of ${featureByMove.size} moves succeeded. These never did: ${never.join(', ')}`,
      `Faults in mid-work: ${exception} exceptions, ${kill} kills, ${backup} backups.`,
      `Open pages were compared with fresh ones ${this.pageComparisons} times.`,
      this.rules.format(),
    ].join('\n')
  }
}

/** Each story gives most of its moves to a few features, because two rare moves would otherwise seldom meet. */
const themes = {
  corrections: ['invoices', 'invoices', 'invoices', 'resale', 'sales'],
  cards: ['invoices', 'invoices', 'resale', 'resale', 'cards', 'stripe', 'sales'],
  accounts: ['customers', 'customers', 'invoices'],
  couples: ['links', 'merges', 'paddles', 'guests', 'invoices'],
  access: ['access', 'access', 'sign-in', 'sign-in', 'mail', 'door'],
  practice: ['access', 'guests', 'door', 'paddles', 'copies', 'consignors', 'merges'],
  lots: ['auctions', 'bid-corrections', 'bidding', 'copies', 'resale', 'sales'],
  outcomes: ['bidding', 'bidding', 'bidding', 'resale', 'auctions', 'bid-corrections'],
  dashboard: ['stripe', 'stripe', 'stripe', 'payment-problems', 'invoices', 'resale', 'cards'],
  gala: ['door', 'door', 'links', 'giving', 'paddles', 'invoices'],
  consignors: ['consignors', 'consignors', 'customers', 'resale', 'invoices'],
  offers: ['offers', 'offers', 'resale', 'invoices', 'bidding', 'buyers'],
  phones: ['phones', 'phones', 'phones', 'sign-in', 'door', 'merges', 'links', 'bid-corrections', 'bidding'],
  interests: ['interests', 'interests', 'interests', 'sales', 'auctions', 'merges', 'buyers', 'copies'],
  reopenings: ['reopenings', 'reopenings', 'reopenings', 'reopenings', 'resale', 'invoices'],
  terms: ['consignor-terms', 'consignor-terms', 'consignor-terms', 'consignor-terms', 'consignors', 'copies'],
  jobs: ['jobs', 'jobs', 'jobs', 'door', 'invoices', 'cards'],
} as const
export type Theme = keyof typeof themes
export const themeNames = Object.keys(themes) as Theme[]

/** These need paddles, a guest list or a catalogue. Every other theme is sometimes played on the single item. */
const themesOfSales: readonly Theme[] = [
  'couples',
  'access',
  'practice',
  'gala',
  'consignors',
  'phones',
  'reopenings',
  'terms',
  'jobs',
]

/** With the after-sale services on, stories take only these, and give a part of their moves to the orders. */
const themesOfOrders: readonly Theme[] = [
  'corrections',
  'couples',
  'cards',
  'accounts',
  'offers',
  'gala',
  'dashboard',
  'outcomes',
  'reopenings',
]

/** Successive stories take the themes in turn. */
export function findTheme(seed: number, number: number, orderMode: OrderMode | undefined): Theme {
  const names = orderMode === undefined ? themeNames : themesOfOrders
  return names[(orderMode === undefined ? number : seed + number) % names.length] as Theme
}

export class Steering {
  readonly #orderMode: OrderMode | undefined
  readonly #random: Random
  readonly #cast: Cast
  /** What the choices are based on. */
  readonly #coverage: Coverage
  readonly #theme: Theme
  readonly #colleague: Name
  #sale: string
  /** The moves that have changed or named each record. */
  readonly #touched = new Map<string, Set<string>>()
  #guest: Guest
  #other: Guest
  #hasArrived = false

  constructor(
    seed: number,
    number: number,
    theme: Theme,
    cast: Cast,
    coverage: Coverage,
    orderMode: OrderMode | undefined,
  ) {
    const random = new Random(seed, number)
    this.#orderMode = orderMode
    this.#random = random
    this.#cast = cast
    this.#coverage = coverage
    this.#theme = theme
    this.#colleague = random.pick(['omar', 'vera', 'vera', 'carl'])
    const isListed = ['access', 'practice', 'phones', 'jobs'].includes(this.#theme) && random.chance(0.5)
    this.#guest = isListed ? 'dee' : random.pick(['ann', 'ann', 'bob'])
    this.#other = random.pick(this.#guest === 'ann' ? ['ann2', 'bob', 'cy'] : ['ann'])
    // "Undo the close" reopens only timed lots, and only a live sale has work for a clerk.
    const mayBeLive = !isListed && theme !== 'accounts' && theme !== 'reopenings'
    const ordinary = mayBeLive && random.chance(theme === 'jobs' ? 0.8 : 0.3) ? 'spring' : 'gala'
    // The independent seller's sale has no consignor and no staff.
    const mayBeIndependent = this.#guest === 'ann' && theme !== 'terms' && theme !== 'jobs'
    const sale = mayBeIndependent && random.chance(0.15) ? 'market' : ordinary
    this.#sale = !themesOfSales.includes(this.#theme) && random.chance(0.3) ? 'single' : sale
  }

  /** Replaces the sale that was drawn. Call it before the first move. */
  focusOn(sale: string): void {
    this.#sale = sale
  }

  /** The people and the sale that the story is about. */
  get focus(): Move {
    const people = { colleague: this.#colleague, guest: this.#guest, other: this.#other }
    return { name: 'page', staff: 'olga', ...people, sale: this.#sale, seed: 0 }
  }

  /** Two guests buy, and some of them are invoiced and pay. */
  *drawBeginning(): Generator<Move> {
    const random = this.#random
    const theme = this.#theme
    const usesCards = theme === 'cards' || theme === 'dashboard'
    const buyers = [
      [this.#guest, this.#sale, theme === 'access' ? 0.2 : 1],
      [this.#guest, this.#sale, theme === 'access' ? 0 : 0.4],
      [this.#other, this.#sale, ['couples', 'gala', 'reopenings'].includes(theme) ? 1 : 0.2],
      [this.#guest, 'spring', theme === 'accounts' ? 1 : 0.1],
      [this.#guest, 'single', theme === 'accounts' || theme === 'couples' ? 0.4 : 0.1],
    ] as const
    for (const guest of [this.#guest, this.#other])
      if (random.chance(0.7)) yield { ...this.#drawMove('turnOnPush'), guest }
    if (this.#orderMode !== undefined)
      yield this.#drawMove(random.pick(['delayPacking', 'delayPacking', 'delayDelivery', 'resumePacking']))
    for (const [guest, sale, chance] of buyers) {
      if (!random.chance(chance) || guestsBySale[sale]?.includes(guest) === false) continue
      const move = (name: string, fixed: Json = {}): Move => ({
        ...this.#drawMove(name),
        staff: 'olga',
        guest,
        sale,
        fixed,
      })
      if (sale === 'spring' && random.chance(0.3)) yield move('payDeposit')
      if (random.chance(0.2)) yield move('admitBidder', { taxExempt: true })
      if (random.chance(usesCards ? 0.4 : 0.1)) yield move('openCardSetup')
      yield move(...this.#drawWayToBuy(sale))
      if (random.chance(theme === 'gala' ? 0.8 : 0.3)) yield move('donate', { amount: 5_000 })
      if (random.chance(0.15)) continue
      yield move('issueInvoices')
      if (sale !== this.#sale && random.chance(0.8)) continue
      if (random.chance(usesCards ? 0.9 : 0.2)) yield move('openCardCheckout')
      else if (random.chance(0.4) || (theme === 'accounts' && sale !== 'spring'))
        yield move(
          'recordPayment',
          random.chance(theme === 'accounts' ? 0.8 : 0.3)
            ? { amount: 20_000, keepCredit: true }
            : { keepCredit: true },
        )
    }
    // An invoice that is issued from now on would get another due date.
    yield { ...this.#drawMove('configureHouse'), staff: 'olga', fixed: { paymentDays: 10 } }
    if (theme === 'phones') yield* ['mistypeNumber', 'tryWrongNumber'].map((name) => this.#drawMove(name))
    if (theme === 'interests') {
      for (const guest of [this.#guest, this.#other]) yield { ...this.#drawMove('saveInterests'), guest }
      yield this.#drawMove('publishFair')
      yield { ...this.#drawMove(random.pick(['retagLot', 'retitleLot'])), staff: 'olga', sale: this.#sale }
    }
    if (theme === 'consignors') yield { ...this.#drawMove('sendStatement'), staff: 'olga', sale: this.#sale }
    // A sale has few lots, so chance alone would seldom sell two of them under different terms.
    if (theme === 'terms' && random.chance(0.6))
      for (const name of ['changeRate', 'sellConsignedLot'])
        yield { ...this.#drawMove(name), sale: this.#sale }
    if (theme === 'practice') yield { ...this.#drawMove('rehearse'), staff: 'olga', sale: this.#sale }
  }

  #drawWayToBuy(sale: string): [name: string, fixed?: Json] {
    const random = this.#random
    // A single item is sold only once, so the stories about bidding leave it open.
    if (sale === 'single') return [['lots', 'outcomes'].includes(this.#theme) ? 'bidOnSocket' : 'win']
    // Dee has no device to bid with.
    if (this.#theme === 'jobs' && this.#guest === 'dee') return ['sellToPaddle']
    if (random.chance(0.25)) return ['importResults', { premiumBasisPoints: 500 }]
    if (random.chance(this.#theme === 'gala' ? 0.7 : 0.1)) return ['sellToPaddle']
    return [random.chance(0.1) && sale !== 'spring' ? 'winByTimer' : 'win']
  }

  /** What an office would do next anyway. */
  #listChores(view: View): string[] {
    const {
      invoices = [],
      offers = [],
      paddles = [],
      problems = [],
      totals,
    } = view.findSale(this.#cast.findId(this.#sale)) ?? {}
    const theme = this.#theme
    const isOwed = totals?.outstanding > 0
    const hasArrived = this.#hasArrived
    const isInCredit = invoices.some(({ balance }) => balance < 0)
    const hasWrongNumber = isMistyped(view.people[view.resolve(this.#cast.findId(this.#guest))])
    const chores = {
      markNextStep: this.#orderMode === 'staff' && view.orders.length > 0,
      retryOrder: view.parked.length > 0,
      tryWrongNumber: hasWrongNumber,
      correctNumber: hasWrongNumber,
      issueInvoices: totals?.uninvoiced > 0,
      recordRefund: isInCredit && this.#theme !== 'accounts',
      setOff: isInCredit && view.invoices.some(({ balance }) => balance > 0),
      followAdvice: problems.length > 0,
      answerOffer: offers.some(({ status }) => status === 'open'),
      offerLot: theme === 'offers' && offers.every(({ status }) => status !== 'open'),
      remind: isOwed && (theme === 'dashboard' || theme === 'gala'),
      payOwnBill: isOwed && (theme === 'dashboard' || theme === 'couples'),
      payFromMail: isOwed && (theme === 'cards' || theme === 'couples'),
      payShare: isOwed && paddles.some(({ linkedTo }) => linkedTo),
      returnDeposits: paddles.some(({ deposit }) => deposit > 0),
      payAtDesk: isOwed && (theme === 'gala' || theme === 'corrections' || this.#orderMode !== undefined),
      thank: theme === 'gala' && invoices.some(({ writtenOff }) => writtenOff > 0),
      checkIn: theme === 'gala' && !hasArrived,
      undoCheckIn: hasArrived,
      correctPrice: theme === 'reopenings',
      undoClose: theme === 'reopenings',
      sellToPaddle: theme === 'jobs',
      win: !totals?.sold && !['access', 'practice'].includes(this.#theme),
    }
    return Object.entries(chores).flatMap(([name, isDue]) => (isDue ? name : []))
  }

  /** `faults` are the kinds that may strike in mid-work. */
  drawNext(view: View, faults: readonly Fault['kind'][]): Move {
    const random = this.#random
    if (random.chance(0.03)) [this.#guest, this.#other] = [this.#other, this.#guest]
    if (random.chance(0.03)) this.#other = random.pick(guests.filter((guest) => guest !== this.#guest))
    const chores = this.#listChores(view)
    const move =
      chores.length > 0 && random.chance(0.3)
        ? { ...this.#drawMove(random.pick(chores)), staff: 'olga' as const, sale: this.#sale }
        : this.#drawMove(this.#pickName())
    const spansSales = ['customers', 'merges', 'copies'].includes(findFeature(move.name))
    const kind = random.pick(faults.length === 0 ? [undefined] : faults)
    // A kill and a restore cost seconds, so they are kept for work that spans sales.
    const chances = {
      exception: spansSales ? 0.2 : 0.04,
      kill: spansSales ? 0.1 : 0,
      backup: findFeature(move.name) === 'customers' ? 0.6 : 0,
    }
    const isFaulty = random.chance(kind === undefined ? 0 : chances[kind])
    const at = 1 + random.below(spansSales ? 6 : 3)
    return isFaulty && kind && move.name in registry ? { ...move, fault: { kind, at } } : move
  }

  #pickName(): string {
    const random = this.#random
    const coverage = this.#coverage
    const earlier = [...(this.#touched.get(this.#cast.findId(this.#guest)) ?? [])]
    const rateNovelty = (one: string, others: readonly string[]): number =>
      0.2 + meanBy(['', ...others], (other) => 1 / (1 + coverage.countMeetings(one, other)))
    if (this.#orderMode !== undefined && random.chance(0.4))
      return random.pick(movesByFeature['orders'] ?? [])

    const feature = random.chance(0.8)
      ? random.pick<string>(themes[this.#theme])
      : pickWeighted(random, without(features, 'orders'), (one) => rateNovelty(one, earlier.map(findFeature)))
    const weigh = (name: string): number =>
      coverage.estimateWorth(name) * rateNovelty(name, earlier) * (isCorrection(name) ? 3 : 1)
    return pickWeighted(random, movesByFeature[feature] ?? [], weigh)
  }

  #drawMove(name: string): Move {
    const random = this.#random
    const weights: Record<string, number> = {
      [this.#sale]: 20,
      fair: 20,
      spring: this.#theme === 'accounts' ? 8 : 1,
    }
    const names = this.#cast.sales.map((id) => this.#cast.findName(id) ?? '')
    const weighCopy = (one: string): number =>
      one.startsWith('practice') ? 50 : one.startsWith('relisted') ? 20 : 1
    const drawn = pickWeighted(random, names, (one) => weights[one] ?? weighCopy(one))
    // A phone belongs to the real person, so its moves are no part of a practice sale.
    const sale = findFeature(name) === 'phones' ? this.#sale : drawn
    const helper = sale === 'market' ? 'sol' : this.#colleague
    const isDelegated = random.chance(
      sale === 'market' || ['access', 'practice'].includes(this.#theme) ? 0.5 : 0.2,
    )
    const people = { colleague: this.#colleague, guest: this.#guest, other: this.#other }
    return { name, staff: isDelegated ? helper : 'olga', ...people, sale, seed: random.bits() }
  }

  /** `records` are the ids of the invoices, people and lots that a successful move has changed or named. `total` counts the whole run. */
  note({ name }: Move, records: readonly string[], hasChanged: boolean, total: Coverage): void {
    if (!featureByMove.has(name)) return
    if (name === 'checkIn' || name === 'undoCheckIn') this.#hasArrived = name === 'checkIn'
    const earlier = uniq(records.flatMap((id) => [...(this.#touched.get(id) ?? [])]))
    for (const coverage of uniq([this.#coverage, total])) {
      coverage.noteOutcome(name, hasChanged)
      for (const other of earlier) coverage.noteMeeting(name, other)
      for (const other of uniq(earlier.map(findFeature))) coverage.noteMeeting(findFeature(name), other)
    }
    for (const id of records) this.#touched.set(id, new Set([...(this.#touched.get(id) ?? []), name]))
  }
}
