/**
 * The outside observer. After each episode it compares the API's reads with Stripe, the mailbox, the PDFs, the pages and the webhook receiver.
 * No file in this folder imports the product.
 */

import type { Stage } from '../stories/stage.ts'
import {
  Acquaintance,
  accessEnds,
  correctionEndsAccess,
  forgetEndedKeys,
  recordHasOnePerson,
  winnerHasName,
  wrongNumberStaysOut,
} from './access.ts'
import { adviceSettles, depositsAreReturned } from './advice.ts'
import { amountsAreTrue } from './amounts.ts'
import { Unexplained } from './bills.ts'
import type { Breaches, Episode, Scene } from './episode.ts'
import { LastWords, lastWordIsTrue } from './last-word.ts'
import { mailedLinksWork } from './mailed-links.ts'
import { booksMatchWorld, moneyKeepsOrigin, paidMeansPaid } from './money.ts'
import { offerIsKept, offersAreTold } from './offers.ts'
import { outcomesAreTrue } from './outcomes.ts'
import { actOnPersonIsPreviewed, historyShowsAmounts } from './person-acts.ts'
import { practiceLeavesNoTrace } from './practice.ts'
import { lastPushIsTrue } from './push.ts'
import { previewIsEffect, replacementInherits } from './replacements.ts'
import { lastTextIsTrue } from './texts.ts'
import { wholeOrNotAtAll } from './whole.ts'
import { writtenOffIsNotRaised } from './write-offs.ts'

type Check = (scene: Scene) => Breaches

const laws: readonly (readonly [string, ...Check[]])[] = [
  ['The books match the world', booksMatchWorld],
  ['Money keeps its origin', moneyKeepsOrigin],
  ['A replacement inherits', replacementInherits],
  ['The preview is the effect', previewIsEffect, actOnPersonIsPreviewed, historyShowsAmounts, offerIsKept],
  ['"Paid" means paid', paidMeansPaid, writtenOffIsNotRaised],
  [
    'The last word is true',
    lastWordIsTrue,
    lastTextIsTrue,
    lastPushIsTrue,
    amountsAreTrue,
    outcomesAreTrue,
    adviceSettles,
    depositsAreReturned,
    offersAreTold,
    mailedLinksWork,
  ],
  ['Practice leaves no trace', practiceLeavesNoTrace],
  ['A record has one person', recordHasOnePerson, winnerHasName, wrongNumberStaysOut],
  ['Access ends', accessEnds, correctionEndsAccess],
  ['Whole or not at all', wholeOrNotAtAll],
]

export interface Violation {
  /** From 1 to 10, 12 for an open page, or 0 if the server itself failed. */
  readonly law: number
  /** The part of the law that was broken. It has no ids or amounts. */
  readonly rule: string
  readonly detail: string
}

export function formatLaw(law: number): string {
  if (law === 0) return 'The server failed'
  return `Law ${law}, ${law === 12 ? 'What looks live is live' : laws[law - 1]?.[0]}`
}

export class Observer {
  readonly #stage: Stage
  readonly #lastWords = new LastWords()
  readonly #acquaintance = new Acquaintance()
  #unexplained = new Unexplained()
  readonly #past: Episode[] = []
  #webhooksRead: number

  constructor(stage: Stage) {
    this.#stage = stage
    this.#webhooksRead = stage.deployment.services.receiver.received.length
  }

  #setScene(episode: Episode): Scene {
    const { cast, deployment } = this.#stage
    const { receiver, stripe } = deployment.services
    return {
      ...episode,
      cast,
      stripe,
      stage: this.#stage,
      past: this.#past,
      webhooks: receiver.received.slice(this.#webhooksRead),
      lastWords: this.#lastWords,
      acquaintance: this.#acquaintance,
      unexplainedBefore: this.#unexplained,
      unexplained: this.#unexplained.after(episode),
    }
  }

  async #check(episode: Episode, numbers: readonly number[]): Promise<Violation[]> {
    const scene = this.#setScene(episode)
    const violations: Violation[] = []
    for (const law of numbers) {
      const [, ...checks] = laws[law - 1] ?? ['']
      for (const check of checks)
        for await (const [rule, detail] of check(scene)) violations.push({ law, rule, detail })
    }
    return violations
  }

  /** It can be repeated while background work goes on. A restore takes the books back in time, which only law 10 allows for. */
  judge(episode: Episode): Promise<Violation[]> {
    return this.#check(episode, episode.struck === 'backup' ? [10] : [10, 1, 2, 3, 4, 5, 6, 7, 8, 9])
  }

  /** Only card refunds and suggested actions have to be accepted. */
  async judgeRefusals(episode: Episode): Promise<Violation[]> {
    const refused = [...adviceSettles(this.#setScene(episode))]
    return [
      ...(await this.#check(episode, [2])),
      ...refused.map(([rule, detail]) => ({ law: 6, rule, detail })),
    ]
  }

  /** A refund that Stripe refuses during a dispute shows as a problem only once the bank has decided. */
  rememberRefusals(episode: Episode): void {
    if (episode.refusals.some(({ name }) => name === 'recordRefund')) this.#past.push(episode)
  }

  remember(episode: Episode): void {
    const scene = this.#setScene(episode)
    this.#lastWords.remember(scene)
    this.#acquaintance.remember(scene)
    this.#unexplained = scene.unexplained
    forgetEndedKeys(scene)
    this.#past.push(episode)
    this.#webhooksRead += scene.webhooks.length
  }
}
