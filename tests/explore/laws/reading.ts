/** How the observer reads a PDF, and a page on a guest's own device. */

import { extractText, getDocumentProxy } from 'unpdf'
import type { PageNode } from '../pages/dom.ts'
import { isGuest, type Key } from '../stories/cast.ts'
import { parseDollars, type Scene } from './episode.ts'
import type { Verdict } from './verdicts.ts'

export async function readPdf(bytes: Uint8Array): Promise<string> {
  const document = await getDocumentProxy(new Uint8Array(bytes), { verbosity: 0 })
  const { text } = await extractText(document).finally(() => document.loadingTask.destroy())
  return text.join('\n')
}

/** The amount in cents after the last `label` that starts a line. */
export function findAmount(text: string, label: string): number | undefined {
  const pattern = new RegExp(
    `^(?:${label})(?: \\(\\w{3}\\))?:?\\s(?:[$€]|[A-Z]{3} ?)?([\\d,]+(?:\\.\\d\\d)?)`,
    'gm',
  )
  const [, amount] = [...text.matchAll(pattern)].at(-1) ?? []
  return amount === undefined ? undefined : parseDollars(amount)
}

/** What a message, a PDF or a page asks for. A refund is negative. */
export function findBalance(text: string): number | undefined {
  const refund = findAmount(text, 'Refund due to you|Refund due')
  return refund === undefined ? findAmount(text, 'Balance due|Still to pay|Amount due') : -refund
}

/** What the page behind a pay link asks for. */
export const findAsked = (page: string): number =>
  parseDollars(/(?:Amount to pay|Your total so far): (\$[\d,]+(?:\.\d\d)?)/.exec(page)?.[1])

/** The latest device on which the person `id` is signed in. */
export async function findDevice({ after, cast, stage }: Scene, id: string): Promise<Key | undefined> {
  const device = cast.keys.findLast(
    ({ holder, kind, subject }) => kind === 'device' && isGuest(holder) && subject === id,
  )
  if (device === undefined || after.resolve(id) !== id) return undefined
  // A token may have ended, or may work in only one sale.
  const { status } = await stage.deployment.send({
    method: 'GET',
    path: `/buyers/${id}/bills`,
    token: device.secret,
  })
  return status === 200 ? device : undefined
}

/** Opens a page as the person `id`, and returns what `inspect` finds. Somebody who is signed in nowhere reads nothing. */
export async function visitAs(
  scene: Scene,
  id: string,
  hash: string,
  inspect: (page: PageNode) => Iterable<Verdict>,
): Promise<Verdict[]> {
  const { browser } = scene.stage
  const device = await findDevice(scene, id)
  if (browser === undefined || device === undefined) return []

  return await browser.visit(`#/${hash}`, device.secret, (page) => [...inspect(page)])
}

/** Whether a part of a page links to the page `#/kind/id`. */
export const linksTo = (node: PageNode, kind: string, id: string): boolean =>
  node.findAll((one) => one.getAttribute('href') === `#/${kind}/${encodeURIComponent(id)}`).length > 0
