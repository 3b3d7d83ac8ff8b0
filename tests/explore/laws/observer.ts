/**
 * The outside observer. After each episode it compares the API's reads with Stripe, the mailbox and the webhook receiver.
 * No file in this folder imports the product.
 */
import type { Stage } from '../stories/stage.ts'
import { Acquaintance, accessEnds, forgetEndedKeys, recordHasOnePerson } from './access.ts'
import type { Breaches, Episode, Scene } from './episode.ts'
import { LastWords, lastWordIsTrue } from './last-word.ts'
import { booksMatchWorld, moneyKeepsOrigin, paidMeansPaid } from './money.ts'
import { practiceLeavesNoTrace } from './practice.ts'
import { previewIsEffect, replacementInherits } from './replacements.ts'
import { wholeOrNotAtAll } from './whole.ts'

const laws: readonly (readonly [string, (scene: Scene) => Breaches])[] = [
  ['The books match the world', booksMatchWorld],
  ['Money keeps its origin', moneyKeepsOrigin],
  ['A replacement inherits', replacementInherits],
  ['The preview is the effect', previewIsEffect],
  ['"Paid" means paid', paidMeansPaid],
  ['The last word is true', lastWordIsTrue],
  ['Practice leaves no trace', practiceLeavesNoTrace],
  ['A record has one person', recordHasOnePerson],
  ['Access ends', accessEnds],
  ['Whole or not at all', wholeOrNotAtAll],
]

export interface Violation {
  /** From 1 to 10, or 0 if the server itself failed. */
  readonly law: number
  /** The part of the law that was broken. It has no ids or amounts. */
  readonly rule: string
  readonly detail: string
}

export const formatLaw = (law: number): string =>
  law === 0 ? 'The server failed' : `Law ${law}, ${laws[law - 1]?.[0]}`

export class Observer {
  readonly #stage: Stage
  readonly #lastWords = new LastWords()
  readonly #acquaintance = new Acquaintance()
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
    }
  }

  async #check(episode: Episode, numbers: readonly number[]): Promise<Violation[]> {
    const scene = this.#setScene(episode)
    const violations: Violation[] = []
    for (const law of numbers)
      for await (const [rule, detail] of laws[law - 1]?.[1](scene) ?? [])
        violations.push({ law, rule, detail })
    return violations
  }

  /** It can be repeated while background work goes on. A restore takes the books back in time, which only law 10 allows for. */
  judge(episode: Episode): Promise<Violation[]> {
    return this.#check(episode, episode.struck === 'backup' ? [10] : [10, 1, 2, 3, 4, 5, 6, 7, 8, 9])
  }

  /** Only law 2 promises that a request is accepted. */
  judgeRefusals(episode: Episode): Promise<Violation[]> {
    return this.#check(episode, [2])
  }

  remember(episode: Episode): void {
    const scene = this.#setScene(episode)
    this.#lastWords.remember(scene)
    this.#acquaintance.remember(scene)
    forgetEndedKeys(scene)
    this.#past.push(episode)
    this.#webhooksRead += scene.webhooks.length
  }
}
