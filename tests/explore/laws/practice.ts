/** Law 7. */
import { listDifferences } from '../differences.ts'
import { isOperator, plantedReserve, staff } from '../stories/cast.ts'
import { isPractice, type View } from '../stories/view.ts'
import type { Breach, Scene } from './episode.ts'

const readOutside = (view: View, { people }: View): object => ({
  ...view.lists,
  ...Object.fromEntries(view.realSales.map((sale) => [sale.id, sale])),
  ...Object.fromEntries(
    Object.keys(people)
      .filter((id) => !isPractice(id))
      .map((id) => [id, view.people[id]]),
  ),
})

/** Whether a real lot reached its closing time during the episode, which changes its sale whatever the move was. */
const hasTimerFired = ({ realSales }: View): boolean =>
  realSales.some(({ lots }) =>
    lots.some(({ closesAt, status }) => status === 'open' && closesAt <= Date.now()),
  )

export async function* practiceLeavesNoTrace(scene: Scene): AsyncGenerator<Breach> {
  const { acts, after, before, cast, mail, saleId, stage, webhooks } = scene
  const isInPractice =
    isPractice(saleId) && acts.some(({ body, path }) => path.includes(saleId) || body.saleId === saleId)
  const isMadeReal = after.realSales.length > before.realSales.length
  if (!isInPractice || isMadeReal || acts.some(({ body }) => body.practice === false)) return
  const [difference] = listDifferences(readOutside(before, before), readOutside(after, before), '')
  if (difference !== undefined && !hasTimerFired(before))
    yield [`${acts[0]?.name} in practice changes nothing outside`, difference[1]]
  // Ignore mail about account changes, which may arrive late from an earlier step outside the practice sale.
  for (const { subject, to } of mail.filter((one) => !/your account|sign-in code/i.test(one.subject)))
    yield ['practice mails no guest', `${to} got "${subject}"`]
  for (const { path } of webhooks) yield ['practice sends no webhook', `${path} was called`]
  for (const name of staff.filter((one) => !isOperator(one))) {
    const showsReserve = async (id: string): Promise<boolean> =>
      JSON.stringify((await stage.send(name, 'GET', `/sales/${id}/catalogue`)).body).includes(
        String(plantedReserve),
      )
    const showing = []
    for (const id of cast.sales) if (await showsReserve(id)) showing.push(id)
    if (showing.length > 0 && showing.every(isPractice))
      yield [
        'practice reveals no reserve',
        `${name} reads a real reserve in ${showing[0]}, and in no real sale`,
      ]
  }
}
