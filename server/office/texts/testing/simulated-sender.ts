/** Twilio with a toll-free number, on a simulated clock. It sends in order of arrival, and sometimes fails. */
import { type Clock, sleep } from '../../../../lib/runtime/clock.ts'
import type { Random } from '../../../../lib/runtime/random.ts'
import { countSegments } from '../../../../lib/texts/segments.ts'
import type { TextLedger } from '../../../../lib/texts/send.ts'
import type { OutgoingText, TextOutcome, TwilioApi } from '../../../../lib/texts/twilio.ts'

const segmentsPerSecond = 3
const requestMs = 250
const reportMs = 2_000
/** Of each: a refused request, a lost response, and a failure at the carrier. */
const failureChance = 0.02
const lostReportChance = 0.1

interface CarriedText extends OutgoingText {
  readonly postedAtMs: number
  readonly arrivedAtMs: number
}

interface SenderParts {
  readonly clock: Clock
  readonly random: Random
  readonly report: TextLedger['report']
  readonly onPost: (text: OutgoingText) => void
}

export class SimulatedSender implements TwilioApi {
  readonly arrived: CarriedText[] = []
  /** No request gets a connection. */
  isCutOff = false
  readonly #parts: SenderParts
  readonly #outcomes = new Map<string, TextOutcome>()
  #freeAtMs = 0

  constructor(parts: SenderParts) {
    this.#parts = parts
  }

  readonly postText: TwilioApi['postText'] = async (_account, text) => {
    const { clock, onPost, random } = this.#parts
    onPost(text)
    const sid = this.isCutOff || random.chance(failureChance) ? undefined : this.#accept(text)
    await sleep(clock, this.isCutOff ? 6_000 : requestMs)

    if (sid === undefined) return { failure: { cause: 'unavailable' } }
    return random.chance(failureChance)
      ? { failure: { cause: 'unavailable', isUncertain: true } }
      : { sid, isDelivered: false }
  }

  readonly readText: TwilioApi['readText'] = async (_account, sid) =>
    (!this.isCutOff && this.#outcomes.get(sid)) || { failure: { cause: 'unavailable' } }

  #accept(text: OutgoingText): string {
    const { clock, random, report } = this.#parts
    const sid = `SM${this.#outcomes.size}`
    const postedAtMs = clock.nowMs()
    this.#outcomes.set(sid, { sid, isDelivered: false })
    this.#freeAtMs =
      Math.max(this.#freeAtMs, postedAtMs) + (1_000 * countSegments(text.body)) / segmentsPerSecond

    const failure = random.chance(failureChance)
      ? ({ cause: 'unavailable', errorCode: 30022 } as const)
      : undefined
    if (failure === undefined) this.arrived.push({ ...text, postedAtMs, arrivedAtMs: this.#freeAtMs })
    clock.setTimer(Math.ceil(this.#freeAtMs - postedAtMs) + reportMs, () => {
      this.#outcomes.set(sid, failure ? { sid, failure } : { sid, isDelivered: true })
      if (!this.isCutOff && !random.chance(lostReportChance))
        void report({ number: text.to, textId: sid }, failure)
    })
    return sid
  }
}
