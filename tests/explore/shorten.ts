/** Shortens a failed walk by delta debugging. Each replay starts a server, so whole sales and lots go before single steps. */
import { chunk, uniq } from 'es-toolkit'
import type { Outcome } from './explore.ts'
import type { Step } from './steps.ts'

/** The first id that the server derived, with the number of its lot. */
const findId = (text: string): string =>
  /\b[a-z2-7]{20}(:[\dA-Z]+)?/.exec(text.replaceAll('%3A', ':'))?.[0] ?? ''

function findRecord(step: Step): string {
  if (typeof step === 'string') return step
  return /^\/(buyers|people|consignors|staff)/.test(step.path)
    ? 'people'
    : findId(`${step.body?.auctionId} ${step.created} ${step.path}`)
}

const findSale = (step: Step): string => findRecord(step).slice(0, 20)

/** Removes steps for as long as a replay ends in the same kind of finding. */
export async function shorten(
  failed: Outcome,
  replay: (steps: readonly Step[]) => Promise<Outcome>,
  isTimeUp: () => boolean,
): Promise<Outcome> {
  let best = failed
  async function tryWithout(isDropped: (step: Step) => boolean): Promise<boolean> {
    const steps = best.steps.filter((step, at) => at === best.steps.length - 1 || !isDropped(step))
    if (steps.length === best.steps.length || isTimeUp()) return false
    const outcome = await replay(steps)
    const isSame = outcome.finding?.kind === failed.finding?.kind
    if (isSame) best = outcome
    return isSame
  }

  const isIdle = (step: Step): boolean => best.idle.has(step)
  const named = findId(failed.finding?.message ?? '')
  // Most faults need only the lot or the sale that the finding names.
  const guesses: readonly ((step: Step) => boolean)[] = [
    (step) => findRecord(step) === '' || !named.startsWith(findRecord(step)),
    (step) => ![named.slice(0, 20), 'people'].includes(findSale(step)),
    (step) => typeof step === 'string',
    () => false,
  ]
  for (const guess of guesses) if (await tryWithout((step) => isIdle(step) || guess(step))) break

  for (const group of [findSale, findRecord, (step: Step): unknown => step])
    for (let size = best.steps.length; size > 1;) {
      const groups = uniq(best.steps.map(group)).reverse()
      size = Math.ceil(Math.min(size, groups.length) / 2)
      for (const dropped of chunk(groups, size)) await tryWithout((step) => dropped.includes(group(step)))
    }
  return best
}
