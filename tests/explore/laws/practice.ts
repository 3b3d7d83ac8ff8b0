/** Law 7. */

import { listDifferences } from '../differences.ts'
import type { Json } from '../steps.ts'
import { isOperator, plantedReserve, staff } from '../stories/cast.ts'
import { isPractice, type View } from '../stories/view.ts'
import { listClosedByTimer, listNew, listSoldByTimer, type Scene } from './episode.ts'
import { isMail } from './mail-kinds.ts'
import { practiceTextsNobody } from './texts.ts'
import { check, type Verdict } from './verdicts.ts'

const listConsignors = ({ lists }: View): Json[] => lists['/consignors']?.consignors ?? []

/**
 * An erased person stays a consignor, without contact details, until nothing is owed. A background job then takes them off the list
 * (CONSIGN1), during any move. Everybody else must stay.
 */
async function listFinishedErasures({ after, before, stage }: Scene): Promise<string[]> {
  const ids: string[] = []
  for (const { email, id, phone } of listNew(listConsignors(after), listConsignors(before))) {
    const wasAnonymous = email === undefined && phone === undefined
    if (wasAnonymous && (await stage.deployment.read(`/buyers/${id}`)).status === 404) ids.push(id)
  }
  return ids
}

/** A real lot whose timer fires changes its own sale and the accounts of its buyer and consignor, whatever the move was. */
function readOutside(scene: Scene, view: View, erasedIds: readonly string[]): object {
  const closedIds = listClosedByTimer(scene).map(({ id }) => id)
  const partyIds = listSoldByTimer(scene).flatMap(({ consignorId, payerId }) => [consignorId, payerId])
  const sales = view.realSales.filter(({ lots }) => lots.every(({ id }) => !closedIds.includes(id)))
  const lists = Object.entries(view.lists).filter(
    ([, { personId }]) => personId === undefined || !partyIds.includes(personId),
  )
  const personIds = Object.keys(scene.before.people).filter((id) => !isPractice(id))
  return Object.fromEntries([
    ...lists,
    ['/consignors', listConsignors(view).filter(({ id }) => !erasedIds.includes(id))],
    ...sales.map((sale) => [sale.id, sale]),
    ...personIds.map((id) => [id, view.people[id]]),
  ])
}

export async function* practiceLeavesNoTrace(scene: Scene): AsyncGenerator<Verdict> {
  const { acts, after, before, cast, mail, saleId, stage, webhooks } = scene
  const isInPractice =
    isPractice(saleId) && acts.some(({ body, path }) => path.includes(saleId) || body.saleId === saleId)
  const isMadeReal = after.realSales.length > before.realSales.length
  if (!isInPractice || isMadeReal || acts.some(({ body }) => body.practice === false)) return
  const erasedIds = await listFinishedErasures(scene)
  const [difference] = listDifferences(
    readOutside(scene, before, erasedIds),
    readOutside(scene, after, erasedIds),
    '',
  )
  yield check(
    `${acts[0]?.name} in practice changes nothing outside`,
    difference === undefined,
    difference?.[1] ?? '',
  )
  // Ignore mail about account changes, which may arrive late from an earlier step outside the practice sale.
  // So may a notice of matches, and law 6 checks that it names only real lots.
  const [message] = mail.filter(
    (one) => !isMail(one, 'account', 'merged', 'matches', 'saleChange', 'saleEnd'),
  )
  yield check('practice mails no guest', message === undefined, `${message?.to} got "${message?.subject}"`)
  yield* practiceTextsNobody(scene)
  yield check('practice sends no webhook', webhooks.length === 0, `${webhooks[0]?.path} was called`)
  for (const name of staff.filter((one) => !isOperator(one))) {
    const showsReserve = async (id: string): Promise<boolean> =>
      JSON.stringify((await stage.send(name, 'GET', `/sales/${id}/catalogue`)).body).includes(
        String(plantedReserve),
      )
    const showing = []
    for (const id of cast.sales) if (await showsReserve(id)) showing.push(id)
    yield check(
      'practice reveals no reserve',
      showing.length === 0 || !showing.every(isPractice),
      `${name} reads a real reserve in ${showing[0]}, and in no real sale`,
    )
  }
}
