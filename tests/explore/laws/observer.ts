/**
 * The outside observer. After each episode it compares the API's reads with Stripe, the mailbox, the PDFs, the pages and the webhook receiver.
 * No file in this folder imports the product.
 */

import { intersection, without } from 'es-toolkit'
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
import { belowReserveIsTrue } from './below-reserve.ts'
import { Unexplained } from './bills.ts'
import { bookIsKept } from './book.ts'
import { entryLeavesOnRequest } from './book-entries.ts'
import { commissionChangesOnRequest, lotKeepsConsignor, purchaseKeepsTerms } from './consignors.ts'
import type { Episode, Scene } from './episode.ts'
import { lotLeavesOnce } from './handovers.ts'
import { noticesAreTrue } from './interests.ts'
import { LastWords, lastWordIsTrue } from './last-word.ts'
import { limitsHold } from './limits.ts'
import { mailIsRecognised } from './mail-kinds.ts'
import { mailedLinksWork } from './mailed-links.ts'
import { booksMatchWorld, moneyKeepsOrigin, paidMeansPaid } from './money.ts'
import { newRules } from './new-rules.ts'
import { offerIsKept, offersAreTold } from './offers.ts'
import {
  orderIsPaidOnce,
  orderKeepsItsMoney,
  orderShowsTheBooks,
  orderSurvivesCorrection,
  paidOrderIsPaid,
} from './order-money.ts'
import { outcomesAreTrue } from './outcomes.ts'
import { ownPeopleCanWork } from './own-people.ts'
import { actOnPersonIsPreviewed, historyShowsAmounts } from './person-acts.ts'
import { practiceLeavesNoTrace } from './practice.ts'
import { lastPushIsTrue } from './push.ts'
import { lotThatLeftStaysSold, reopeningKeepsCorrections, reopeningMovesNoMoneyUnseen } from './reopenings.ts'
import { previewIsEffect, replacementInherits } from './replacements.ts'
import { lastTextIsTrue } from './texts.ts'
import { sellerBindsNobody } from './trust.ts'
import { upgradeChangesNoAmount } from './upgrade.ts'
import { exempt, type LawVerdict, underLaw, type Verdict } from './verdicts.ts'
import { wholeOrNotAtAll } from './whole.ts'
import { writtenOffIsNotRaised } from './write-offs.ts'

type Check = (scene: Scene) => Iterable<Verdict> | AsyncIterable<Verdict>

const laws: Readonly<Record<number, readonly [name: string, ...Check[]]>> = {
  1: ['The books match the world', booksMatchWorld, orderIsPaidOnce],
  2: ['Money keeps its origin', moneyKeepsOrigin, orderKeepsItsMoney],
  3: [
    'A replacement inherits',
    replacementInherits,
    orderSurvivesCorrection,
    reopeningKeepsCorrections,
    lotKeepsConsignor,
    purchaseKeepsTerms,
  ],
  4: [
    'The preview is the effect',
    previewIsEffect,
    actOnPersonIsPreviewed,
    historyShowsAmounts,
    offerIsKept,
    orderShowsTheBooks,
    reopeningMovesNoMoneyUnseen,
    commissionChangesOnRequest,
    upgradeChangesNoAmount,
    entryLeavesOnRequest,
  ],
  5: ['"Paid" means paid', paidMeansPaid, writtenOffIsNotRaised, paidOrderIsPaid],
  6: [
    'The last word is true',
    mailIsRecognised,
    lastWordIsTrue,
    lastTextIsTrue,
    lastPushIsTrue,
    noticesAreTrue,
    amountsAreTrue,
    outcomesAreTrue,
    limitsHold,
    belowReserveIsTrue,
    bookIsKept,
    adviceSettles,
    depositsAreReturned,
    offersAreTold,
    mailedLinksWork,
  ],
  7: ['Practice leaves no trace', practiceLeavesNoTrace],
  8: ['A record has one person', recordHasOnePerson, winnerHasName, wrongNumberStaysOut],
  9: ['Access ends', accessEnds, correctionEndsAccess],
  10: ['Whole or not at all', wholeOrNotAtAll],
  // `OpenPages` checks this one, in moves of its own.
  12: ['What looks live is live'],
  14: ['A lot leaves once', lotLeavesOnce, lotThatLeftStaysSold],
  16: ['No stranger binds you', sellerBindsNobody, ownPeopleCanWork],
}

export const lawNumbers: readonly number[] = Object.keys(laws).map(Number)

export const formatLaw = (law: number): string =>
  law === 0 ? 'The server failed' : `Law ${law}, ${laws[law]?.[0]}`

export class Observer {
  readonly #stage: Stage
  readonly #checkedLaws: readonly number[]
  readonly #lastWords = new LastWords()
  readonly #acquaintance = new Acquaintance()
  #unexplained = new Unexplained()
  readonly #past: Episode[] = []
  #webhooksRead: number

  constructor(stage: Stage, checkedLaws: readonly number[]) {
    this.#checkedLaws = checkedLaws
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

  async #check(episode: Episode, numbers: readonly number[]): Promise<LawVerdict[]> {
    const scene = this.#setScene(episode)
    const verdicts: LawVerdict[] = []
    for (const law of intersection(numbers, this.#checkedLaws)) {
      const [, ...checks] = laws[law] ?? ['']
      for (const run of checks)
        for await (const verdict of run(scene)) verdicts.push({ ...this.#excuseNewRule(verdict), law })
    }
    return verdicts
  }

  #excuseNewRule(verdict: Verdict): Verdict {
    const isExcused = this.#stage.deployment.awaitsUpgrade && newRules.includes(verdict.rule)
    return isExcused ? exempt(verdict.rule, 'its feature is still off') : verdict
  }

  /** It can be repeated while background work goes on. A restore takes the books back in time, which only law 10 allows for. */
  judge(episode: Episode): Promise<LawVerdict[]> {
    return this.#check(episode, episode.struck === 'backup' ? [10] : [10, ...without(lawNumbers, 10)])
  }

  /** Only card refunds, suggested actions and the work of the house's own people have to be accepted. */
  async judgeRefusals(episode: Episode): Promise<LawVerdict[]> {
    const refused = [...adviceSettles(this.#setScene(episode))]
    return [...(await this.#check(episode, [2, 16])), ...underLaw(6, refused)]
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
