/**
 * Checks that a topic fires whenever its read has changed, so that an open page does not stay out of date.
 *
 * It covers the topics that only count changes, because the server never reads those again by itself. The order of its steps
 * rules out false findings: it listens, then reads, and compares with a later read. Any difference therefore arose while it listened.
 */

import { setTimeout } from 'node:timers/promises'
import { pick } from 'es-toolkit'
import { WebSocket } from 'ws'
import type { Deployment } from '../deployment.ts'
import { listDifferences } from '../differences.ts'
import type { Json } from '../steps.ts'
import { type Cast, guests, type Key, sendFrame } from '../stories/cast.ts'
import { check, exempt, type Verdict } from './verdicts.ts'

/** A topic fires within about two seconds. Only a finding waits for this long. */
const timeoutMs = 30_000

/** By path, the part of a response that a topic promises to follow. It has nothing that changes with time or with bids. */
type Reads = Readonly<Record<string, (body: Json) => Json>>

interface Promised {
  readonly device: Key
  readonly topic: string
  readonly reads: Reads
}

/** Keys the entries of a list by id, because their order is not promised. */
const pickById = (entries: readonly Json[], fields: readonly string[], id = 'id'): Json =>
  Object.fromEntries(entries.map((entry) => [entry[id], pick(entry, fields)]))

const purchaseFields = ['status', 'bidderId', 'price', 'total']
const lineFields = ['total', 'credited', 'collectedAt']
const paddleFields = ['paddle', 'linkedTo', 'linkedWith']

const selectHoldings = ({ purchases }: Json): Json => pickById(purchases, purchaseFields)

const selectPurchases = ({ purchases }: Json): Json =>
  pickById(purchases, [...purchaseFields, 'invoiceId', 'collectedAt'])

const selectOffers = ({ offers }: Json): Json => pickById(offers, ['total', 'endedAt'])

function selectInvoices({ invoices }: Json): Json {
  const shown = invoices.map((invoice: Json) => ({
    ...invoice,
    lines: pickById(invoice.lines, lineFields),
    payments: pickById(invoice.payments, ['amount', 'status']),
  }))
  return pickById(shown, ['status', 'total', 'credited', 'balance', 'position', 'lines', 'payments'])
}

/** A bill without lines can appear when a sale's last lot closes, to show that a deposit goes back. */
function selectBills({ bills }: Json): Json {
  const shown = bills
    .filter(({ lines }: Json) => lines.length > 0)
    .map((bill: Json) => ({ ...bill, lines: pickById(bill.lines, lineFields) }))
  return pickById(shown, ['lines', 'balance'])
}

function listGuestTopics(device: Key, saleIds: readonly string[]): Promised[] {
  const { subject } = device
  const own = `/buyers/${subject}`
  const holdings = { [`${own}/offers`]: selectOffers, [`${own}/purchases`]: selectHoldings }
  const account = {
    [`${own}/offers`]: selectOffers,
    [`${own}/purchases`]: selectPurchases,
    [`${own}/invoices`]: selectInvoices,
    [`${own}/bills`]: selectBills,
  }
  const paddles = Object.fromEntries(
    saleIds.map((id) => [`/sales/${id}/paddle`, (body: Json) => pick(body, paddleFields)]),
  )

  return [
    { device, topic: `account/${subject}`, reads: account },
    { device, topic: `holdings/${subject}`, reads: holdings },
    { device, topic: `paddles/${subject}`, reads: paddles },
  ]
}

function describeOfficeTopic(device: Key, saleId: string): Promised {
  const sale = `/sales/${saleId}`
  const reads = {
    [`${sale}/paddles`]: ({ paddles }: Json) => pickById(paddles, [...paddleFields, 'deposit'], 'bidderId'),
    [`${sale}/purchases`]: selectPurchases,
    [`${sale}/invoices`]: selectInvoices,
  }
  return { device, topic: `office/${saleId}`, reads }
}

function describeItemTopic(device: Key, auctionId: string): Promised {
  const item = `/auctions/${auctionId}`
  const reads = { [`${item}/purchases`]: selectPurchases, [`${item}/invoices`]: selectInvoices }
  return { device, topic: `purchases/${auctionId}`, reads }
}

/** It uses the devices that people already have, because a new token would be a move of its own. */
function listPromised(cast: Cast): Promised[] {
  const ofGuests = guests
    .flatMap((guest) => cast.listDevices(guest).slice(-1))
    .flatMap((device) => listGuestTopics(device, cast.sales))
  const ofOffice = cast
    .listDevices('omar')
    .slice(-1)
    .flatMap((device) =>
      cast.sales.map((id) =>
        (cast.singleItems.has(id) ? describeItemTopic : describeOfficeTopic)(device, id),
      ),
    )
  return [...ofGuests, ...ofOffice]
}

/** Resolves with whether the condition came true in time. */
async function waitFor(isTrue: () => boolean): Promise<boolean> {
  const deadlineMs = performance.now() + timeoutMs
  while (!isTrue()) {
    if (performance.now() > deadlineMs) return false
    await setTimeout(10)
  }
  return true
}

/** One topic on a socket of its own, and what its reads showed after it had begun to listen. */
class Listener {
  readonly #deployment: Deployment
  readonly #promised: Promised
  /** A copy, so that the socket is not the one whose end law 9 checks. */
  readonly #device: Key
  readonly #values: unknown[] = []
  #before = new Map<string, Json>()

  constructor(deployment: Deployment, promised: Promised) {
    const { holder, kind, secret, subject } = promised.device
    this.#deployment = deployment
    this.#promised = promised
    this.#device = { holder, kind, secret, subject }
  }

  /** A page reads again when its topic fires, and also when its socket has closed. */
  get isAlerted(): boolean {
    return this.#values.length > 1 || this.#device.socket?.readyState !== WebSocket.OPEN
  }

  async open(): Promise<void> {
    const { topic } = this.#promised
    const { url } = this.#deployment
    // The first frame only opens the socket, so that the handler is in place before any value arrives.
    if ((await sendFrame(this.#device, url, { type: 'unlisten', topic })) === undefined) return
    this.#device.socket?.on('message', (data) => {
      const frame = JSON.parse(String(data))
      if (frame.type === 'pushed') this.#values.push(frame.value)
    })
    this.#device.socket?.send(JSON.stringify({ type: 'listen', id: 2, topic }))

    await waitFor(() => this.#values.length > 0 || this.isAlerted)
    // The value is null for somebody who has lost their role, or whose record was merged into another.
    if (typeof this.#values[0] === 'number') this.#before = await this.#read()
  }

  close(): void {
    this.#device.socket?.terminate()
  }

  async check(): Promise<Verdict[]> {
    const { topic } = this.#promised
    const rule = `the topic ${topic.split('/')[0]} fires when its read has changed`
    if (this.#before.size === 0) return []
    if (this.#values.length > 1) return [check(rule, true, '')]
    if (this.isAlerted) return [exempt(rule, 'its socket has closed')]

    const after = await this.#read()
    const [difference] = [...this.#before]
      .filter(([path]) => after.has(path))
      .flatMap(([path, before]) => [...listDifferences(before, after.get(path), `GET ${path}`)])
    if (difference === undefined) return []

    const hasFired = await waitFor(() => this.isAlerted)
    this.close()
    return [check(rule, hasFired, `${topic} did not fire, but ${difference[1]}`)]
  }

  /** Leaves out the reads that are refused. */
  async #read(): Promise<Map<string, Json>> {
    const shown = new Map<string, Json>()
    for (const [path, select] of Object.entries(this.#promised.reads)) {
      const { body, status } = await this.#deployment.send({
        method: 'GET',
        path,
        token: this.#device.secret,
      })
      if (status === 200) shown.set(path, select(body))
    }
    return shown
  }
}

export class LiveTopics {
  readonly #deployment: Deployment
  readonly #cast: Cast
  readonly #listeners = new Map<string, Listener>()

  constructor(deployment: Deployment, cast: Cast) {
    this.#deployment = deployment
    this.#cast = cast
  }

  /** Call it before a move. A topic that has fired gets a new listener, so that one move cannot cover for the next. */
  async listen(): Promise<void> {
    const opening = listPromised(this.#cast).map(async (promised) => {
      const name = `${promised.device.holder} ${promised.topic}`
      const known = this.#listeners.get(name)
      if (known?.isAlerted === false) return

      known?.close()
      const listener = new Listener(this.#deployment, promised)
      this.#listeners.set(name, listener)
      await listener.open()
    })
    await Promise.all(opening)
  }

  /** Call it after a move. */
  async check(): Promise<Verdict[]> {
    const verdicts = await Promise.all([...this.#listeners.values()].map((listener) => listener.check()))
    return verdicts.flat()
  }

  close(): void {
    for (const listener of this.#listeners.values()) listener.close()
  }
}
