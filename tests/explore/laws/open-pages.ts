/** Law 12: a page that stayed open during a story's moves shows the same as a copy that is opened afterwards. */

import { setTimeout } from 'node:timers/promises'
import { chunk } from 'es-toolkit'
import { Random } from '../../../lib/runtime/random.ts'
import { findRecordKind } from '../pages/addresses.ts'
import type { Browser } from '../pages/browser.ts'
import { describeDifference, listWonLots } from '../pages/compare.ts'
import type { Mishap } from '../pages/network.ts'
import type { PageWindow } from '../pages/window.ts'
import { type Json, operator } from '../steps.ts'
import type { Move, PageMove, Reader } from '../stories/moves.ts'
import type { Stage } from '../stories/stage.ts'
import type { View } from '../stories/view.ts'
import { check, type Verdict } from './verdicts.ts'

/** Allows for a reconnect on a busy machine. */
const catchUpTimeoutMs = 20_000
const comparedTogether = 6

type Opening = Extract<PageMove, { act: 'open' }>

interface OpenPage {
  readonly opening: Opening
  readonly hash: string
  readonly token: string | undefined
  readonly tab: PageWindow
}

export class OpenPages {
  comparisons = 0
  readonly #stage: Stage
  readonly #browser: Browser
  readonly #pages = new Set<OpenPage>()

  constructor(stage: Stage, browser: Browser) {
    this.#stage = stage
    this.#browser = browser
  }

  async play(move: Move, page: PageMove, view: View): Promise<Verdict[]> {
    if (page.act === 'compare') return [...(await this.#compareAll()), ...this.#listMisses()]
    if (page.act === 'open') await this.#open(move, page, view)
    else
      for (const { opening, tab } of this.#pages) if (opening.reader === page.reader) tab.network.disconnect()
    return []
  }

  /** Call this after each move, so that a delay or a lost connection spans exactly one change. */
  recover(): void {
    for (const { tab } of this.#pages) tab.recover()
  }

  close(): void {
    for (const { tab } of this.#pages) tab.close()
  }

  async #open(move: Move, opening: Opening, view: View): Promise<void> {
    const { cast } = this.#stage
    const { address, reader } = opening
    const random = new Random(move.seed, 0)
    const personId = cast.findId(move.guest)
    const { id = 'none', invoices = [], lots = [] } = view.findSale(cast.findId(move.sale)) ?? {}
    const ids = {
      sale: id,
      order: (view.orders.findLast(({ buyerId }) => buyerId === personId) ?? view.orders[0])?.id,
      lot: (lots.find(({ bidCount }) => bidCount > 0) ?? lots[0])?.id,
      invoice: (invoices.findLast(({ bidderId }) => bidderId === personId) ?? invoices[0])?.id,
    }
    const hash = address
      .replace('PERSON', encodeURIComponent(personId))
      .replace('/ID', `/${encodeURIComponent(ids[findRecordKind(address)] ?? id)}`)
    const token = await this.#findToken(reader)

    let mishap: Mishap | undefined
    if (opening.mishap !== undefined) {
      // A first visit counts the reads, so that the mishap can strike any of them.
      const trial = await this.#browser.open(hash, token)
      trial.close()
      mishap = { kind: opening.mishap, at: 1 + random.below(Math.max(1, trial.network.readCount)) }
    }
    this.#pages.add({ opening, hash, token, tab: await this.#browser.open(hash, token, mishap) })
  }

  async #findToken(reader: Reader): Promise<string | undefined> {
    const { cast, deployment } = this.#stage
    if (reader === 'olga') return await deployment.findToken(operator)
    if (reader === 'manager') return await deployment.findToken(cast.manager)
    return reader === 'visitor' ? undefined : cast.listDevices(reader).at(-1)?.secret
  }

  #listMisses(): Verdict[] {
    return this.#stage.deployment
      .takeMissedReads()
      .map((name) =>
        check(`a key announces every change to ${name}`, false, `only the audit found a change to ${name}`),
      )
  }

  async #compareAll(): Promise<Verdict[]> {
    let deadlineMs = Number.POSITIVE_INFINITY
    const differences = new Map([...this.#pages].map((page) => [page, '']))
    this.comparisons += differences.size

    // Each round takes new copies, because background work may outdate a copy too.
    for (let waitMs = 500, isLast = false; differences.size > 0 && !isLast; waitMs = 3_000) {
      isLast = performance.now() > deadlineMs
      for (const pages of chunk([...differences.keys()], comparedTogether))
        await Promise.all(
          pages.map(async (page) => {
            const found = await this.#compare(page, waitMs)
            if (found === undefined) differences.delete(page)
            else differences.set(page, found)
          }),
        )
      deadlineMs = Math.min(
        deadlineMs,
        performance.now() + (this.#stage.deployment.hasBug ? 0 : catchUpTimeoutMs),
      )
    }

    return [...this.#pages].map((page) => {
      const { hash, opening, tab } = page
      const found = differences.get(page)
      if (found !== undefined) {
        tab.close()
        this.#pages.delete(page)
      }
      const mishap = tab.network.struckPath ? ` (${opening.mishap} ${tab.network.struckPath})` : ''
      const detail = `${opening.reader} at ${hash}${mishap}: ${found}`
      return check(`the open page ${opening.address} equals a fresh one`, found === undefined, detail)
    })
  }

  /** Resolves with undefined unless the page announces a win for which its reader has no purchase. */
  async #describeFalseWin({ hash, tab, token }: OpenPage): Promise<string | undefined> {
    const [lot] = listWonLots(tab)
    if (lot === undefined) return undefined

    const { cast, deployment } = this.#stage
    const named = cast.sales.filter((id) => hash.includes(id))
    if (token === undefined) return `it tells a visitor that they won lot ${lot}`
    for (const saleId of named.length > 0 ? named : cast.sales) {
      const { body } = await deployment.send({ method: 'GET', path: `/sales/${saleId}/purchases`, token })
      if (body.purchases?.some((one: Json) => one.lot === lot)) return undefined
    }
    return `it says "You won lot ${lot}", and its reader has not bought that lot`
  }

  async #compare(page: OpenPage, waitMs: number): Promise<string | undefined> {
    const { hash, tab, token } = page
    const fresh = await this.#browser.openCopy(hash, token, tab)
    try {
      for (const endMs = performance.now() + waitMs; ; await setTimeout(150)) {
        tab.recover()
        const found = describeDifference(tab, fresh) ?? (await this.#describeFalseWin(page))
        if (found === undefined || performance.now() > endMs) return found
      }
    } finally {
      fresh.close()
    }
  }
}
