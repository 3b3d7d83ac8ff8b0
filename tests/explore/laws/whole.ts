/** Law 10. */

import { setTimeout } from 'node:timers/promises'
import { parse } from 'csv-parse/sync'
import { groupBy, sumBy } from 'es-toolkit'
import type { Json } from '../steps.ts'
import { guests } from '../stories/cast.ts'
import { listPayments, parseDollars, type Scene } from './episode.ts'
import { check, exempt, isBroken, type Verdict } from './verdicts.ts'

/** Unfinished work is taken up within seconds of a start. */
const finishingTurns = 100

async function sumClearing({ after, stage }: Scene): Promise<number> {
  let balance = 0
  for (const { id } of after.realSales) {
    const { body, status } = await stage.deployment.read(`/sales/${id}/accounts?format=csv`)
    const postings: Json[] = status === 200 ? parse(body, { bom: true, columns: true }) : []
    const cleared = postings.filter(({ account }) => account.startsWith('assets:clearing'))
    balance += sumBy(cleared, ({ credit, debit }) => parseDollars(debit) - parseDollars(credit))
  }
  return balance
}

async function* checkParts(scene: Scene): AsyncGenerator<Verdict> {
  const { cast, stage } = scene
  const read = async (path: string): Promise<Json> => (await stage.deployment.read(path)).body
  const clearing = await sumClearing(scene)
  yield check('the clearing account returns to zero', clearing === 0, `it holds ${clearing}`)
  for (const id of guests.map((guest) => cast.findId(guest))) {
    const { entries = [] } = await read(`/people/${id}/account/history`)
    const parts = entries.filter(({ kind, transferId }: Json) => transferId && kind === 'payment')
    for (const transfer of Object.values<Json[]>(groupBy(parts, ({ transferId }: Json) => transferId)))
      yield check(
        'a payment for several sales is undone in all of them',
        !transfer.some(({ isUndone }) => isUndone !== transfer[0].isUndone),
        `${id} has ${JSON.stringify(transfer)}`,
      )
    const kept = (await read(`/buyers/${id}`)).id ?? id
    for (const saleId of kept === id ? [] : scene.after.realSales.map((sale) => sale.id)) {
      const { paddles = [] } = await read(`/sales/${saleId}/paddles`)
      const own = paddles.filter(({ bidderId }: Json) => bidderId === id || bidderId === kept)
      if (own.length > 0)
        yield check(
          'a merge reaches every sale',
          own.length !== 2 || own[0].paddle === own[1].paddle,
          `${id} and ${kept} are merged, and have two paddles in ${saleId}`,
        )
    }
  }
  for (const { id } of scene.after.realSales)
    for (const { lot, movedTo } of (await read(`/sales/${id}/unsold`)).lots ?? []) {
      const arrived = movedTo && (await read(`/sales/${movedTo}/catalogue`)).lots
      if (arrived)
        yield check(
          'a moved lot arrives',
          arrived.length > 0,
          `lot ${lot} has left ${id}, and ${movedTo} is empty`,
        )
    }
}

/** Staff see that work is unfinished on the customer's account, or in the list of such work. */
async function isPending({ cast, stage }: Scene): Promise<boolean> {
  const reads = guests.map((guest) => stage.deployment.read(`/people/${cast.findId(guest)}/account`))
  const listed = stage.deployment.read('/unfinished-work')
  return (await Promise.all([...reads, listed])).some(({ body }) => body.pending || body.work?.length > 0)
}

export async function* wholeOrNotAtAll(scene: Scene): AsyncGenerator<Verdict> {
  const { acts, after, before, struck } = scene
  const countSetOffs = (invoices: readonly Json[]): number =>
    listPayments(invoices).filter(({ method }) => method === 'set_off').length
  const spansSales = acts.some(({ path }) => /^\/people\/|\/merge$|\/unsold\//.test(path))
  if (!struck && !spansSales && countSetOffs(before.invoices) === countSetOffs(after.invoices)) return
  for (let turn = 1; ; turn++, await setTimeout(100)) {
    const verdicts = await Array.fromAsync(checkParts(scene))
    const isUnfinished = struck !== undefined && (await isPending(scene))
    if (struck && (verdicts.some(isBroken) || isUnfinished) && turn < finishingTurns) continue
    return yield* isUnfinished
      ? verdicts.map(({ rule }) => exempt(rule, 'staff see the work as unfinished'))
      : verdicts
  }
}
