/** One story: plays each move as an episode, lets mail and webhooks drain, and has the observer check the laws. */

import { setTimeout } from 'node:timers/promises'
import { isEmptyObject, isEqual, uniq } from 'es-toolkit'
import type { Deployment } from '../deployment.ts'
import { listDifferences } from '../differences.ts'
import type { Episode } from '../laws/episode.ts'
import { awaitedRules } from '../laws/interests.ts'
import { LiveTopics } from '../laws/live-topics.ts'
import { Observer } from '../laws/observer.ts'
import { OpenPages } from '../laws/open-pages.ts'
import { isBroken, type LawVerdict, underLaw } from '../laws/verdicts.ts'
import type { Browser } from '../pages/browser.ts'
import type { RuleCounts } from '../rule-counts.ts'
import { Finding, type Json } from '../steps.ts'
import { Cast } from './cast.ts'
import { playMove } from './deeds.ts'
import { type Fault, featureByMove, type Move, type PageMove } from './moves.ts'
import { type Scenery, setScene } from './opening.ts'
import { formatSetUp } from './set-ups.ts'
import { type Act, formatAct, type Refusal, Stage } from './stage.ts'
import { agreeToTexts } from './texting.ts'
import { isPractice, View } from './view.ts'

/** A violation, with the moves that led to it and the requests that they sent. */
export interface Report extends LawVerdict {
  readonly moves: readonly Move[]
  readonly lines: readonly string[]
  /** The story's mail, and what the operator could read before and after the last move. */
  readonly evidence: Json
}

export interface Played {
  /** The ids of the invoices, people and lots that the move named or changed. */
  readonly records: readonly string[]
  /** Whether money, people or access changed. */
  readonly hasChanged: boolean
  readonly struck: Fault['kind'] | undefined
  readonly acts: readonly Act[]
}

const staysInSale = ({ body, name, path }: Act): boolean =>
  /^(\(|\/(sales|auctions|invoices|purchases)\/)/.test(path) && !body.to && name !== 'setStandingExemption'

function listRecords(before: View, after: View, acts: readonly Act[]): string[] {
  const index = ({ sales }: View): Map<string, Json> =>
    new Map(
      sales
        .flatMap(({ invoices, lots, purchases }) => [...invoices, ...lots, ...purchases])
        .map((one) => [one.id, one]),
    )
  const earlier = index(before)
  const now = index(after)
  const changed = [...now.values()].filter((one) => !listDifferences(earlier.get(one.id), one).next().done)
  const sent = acts
    .map(({ body, device, path }) => decodeURIComponent(path) + JSON.stringify(body) + device?.subject)
    .join()
  const named = [...now.keys(), ...Object.keys(after.people)].filter((id) => sent.includes(id))
  return uniq([
    ...named,
    ...changed.flatMap(({ auctionId, bidderId, id }) => [id, auctionId, bidderId]),
  ]).filter(Boolean)
}

const omitLots = ({ announced, auctions, orders, people, sales }: View): unknown => [
  announced,
  orders,
  people,
  auctions.length,
  sales.map(({ donations, invoices, offers, paddles, problems, purchases, statements }) => [
    donations,
    offers,
    invoices,
    paddles,
    problems,
    purchases,
    statements.map(({ balance }) => balance),
  ]),
]

export interface Setting extends Scenery {
  readonly deployment: Deployment
  readonly browser: Browser | undefined
  readonly serial: number
  readonly checkedLaws: readonly number[]
  readonly counts: RuleCounts
}

/** How long the after-sale services may take to follow the books, and a notice of matches to leave. Only a story's first finding waits for this long. */
const followTimeoutMs = 30_000
/** The server counts as quiet after this long without a change. The after-sale services poll twice a second. */
const quietMs = { plain: 200, withOrders: 700 }

export class Story {
  readonly cast: Cast
  readonly topics: LiveTopics
  readonly pages: OpenPages | undefined
  readonly reports: Report[] = []
  readonly #setting: Setting
  /** After a restore, Stripe, the mailbox and the devices know more than the server, so the story cannot go on. */
  isOver = false
  readonly #stage: Stage
  readonly #observer: Observer
  readonly #moves: Move[] = []
  readonly #lines: string[] = []
  readonly #mail: Json[] = []
  #view: View
  #viewBefore: View | undefined

  private constructor(stage: Stage, view: View, setting: Setting) {
    this.#setting = setting
    this.cast = stage.cast
    this.topics = new LiveTopics(stage.deployment, stage.cast)
    this.pages = stage.browser && new OpenPages(stage, stage.browser)
    this.#stage = stage
    this.#view = view
    this.#lines.push(`(set-up: ${formatSetUp(setting.setUp)})`)
    this.#observer = new Observer(stage, setting.checkedLaws)
  }

  static async begin(setting: Setting): Promise<Story> {
    const { browser, deployment, serial } = setting
    deployment.services.providers.answers.clear()
    const stage = new Stage(deployment, new Cast(serial, setting.setUp), browser)
    await setScene(stage, setting)
    await deployment.drain()
    await agreeToTexts(stage)
    stage.collectMail()
    stage.collectTexts()
    return new Story(stage, await View.read(deployment, stage.cast), setting)
  }

  get view(): View {
    return this.#view
  }

  /** Resolves with `undefined` if the move was refused, or had nothing to act on. */
  async play(move: Move): Promise<Played | undefined> {
    try {
      if (move.page !== undefined) return await this.#playOnPages(move, move.page)

      if (this.#setting.checkedLaws.includes(6)) await this.topics.listen()
      const played = await this.#playEpisode(move)
      if (played === undefined) return undefined

      this.pages?.recover()
      this.#report(underLaw(6, await this.topics.check()))
      return played
    } catch (error) {
      if (!(error instanceof Finding)) throw error
      this.isOver = true
      this.#report([{ law: 0, rule: error.kind, outcome: 'broken', detail: error.message }], move)
      await this.#stage.deployment.interrupt('crash')
      return undefined
    }
  }

  async #playOnPages(move: Move, page: PageMove): Promise<undefined> {
    this.#moves.push(move)
    if (page.act === 'disconnect') this.#lines.push(`(${page.reader} is offline during the next move)`)
    if (page.act === 'open') this.#lines.push(`(${page.reader} opens ${page.address})`)
    this.#report(underLaw(12, (await this.pages?.play(move, page, this.#view)) ?? []))
  }

  #isNewViolation(verdict: LawVerdict): boolean {
    return (
      isBroken(verdict) && !this.reports.some(({ law, rule }) => law === verdict.law && rule === verdict.rule)
    )
  }

  #report(verdicts: readonly LawVerdict[], last?: Move, lastLines: readonly string[] = []): void {
    this.#setting.counts.add(verdicts)
    const moves = last === undefined || this.#moves.includes(last) ? [...this.#moves] : [...this.#moves, last]
    for (const violation of verdicts) {
      if (!this.#isNewViolation(violation)) continue
      const lines = [...this.#lines, ...lastLines].map((line) => this.cast.translate(line))
      const evidence = { mail: [...this.#mail], before: this.#viewBefore, after: this.#view }
      this.reports.push({
        ...violation,
        detail: this.cast.translate(violation.detail),
        moves,
        lines,
        evidence,
      })
    }
  }

  async #playEpisode(move: Move): Promise<Played | undefined> {
    const stage = this.#stage
    const { deployment } = stage
    // Law 7 compares every read, so none may be left over from an earlier episode.
    const saleId = this.cast.findId(move.sale)
    if (isPractice(saleId) && isEmptyObject(this.#view.lists))
      this.#view = await View.readWithLists(deployment, this.cast)
    const before = this.#view
    this.#viewBefore = before
    const keys = [...this.cast.keys]
    const startedAtMs = Date.now()
    const struck = await this.#perform(move)
    const acts = stage.acts.splice(0)
    const refusals = stage.refusals.splice(0)
    this.#lines.push(...acts.map(formatAct))
    if (struck !== undefined) this.#lines.push(`(${struck} at event ${move.fault?.at} of ${move.name})`)
    const episode = {
      saleId,
      startedAtMs,
      acts,
      refusals,
      keys,
      struck,
      before,
      after: before,
      mail: [],
      texts: [],
      pushes: [],
    }
    if (acts.length === 0 && struck === undefined) {
      if (!(await this.#hasChangedAnyway(saleId, refusals))) {
        const lines = refusals.map((refusal) => `${formatAct(refusal)} (refused)`)
        this.#report(await this.#observer.judgeRefusals(episode), move, lines)
        this.#observer.rememberRefusals(episode)
        return undefined
      }
      this.#lines.push(...refusals.map((refusal) => `${formatAct(refusal)} (refused)`))
    }
    this.#moves.push(move)
    if (['copySale', 'moveLots', 'relistAuction'].includes(move.name)) await stage.retitleCopies(before)

    const { observed, verdicts } = await this.#observe(episode)
    const { after, mail, texts } = observed
    this.#view = after
    this.#mail.push(
      ...mail.map(({ subject, text, to }) => ({ afterLine: this.#lines.length, to, subject, text })),
      ...texts.map(({ body, to }) => ({ afterLine: this.#lines.length, to, text: body })),
    )
    this.#report(verdicts)
    this.#observer.remember(observed)

    const hasChanged =
      featureByMove.get(move.name) === 'access' ||
      keys.length !== this.cast.keys.length ||
      !listDifferences(omitLots(before), omitLots(after)).next().done
    return { records: listRecords(before, after, acts), hasChanged, struck, acts }
  }

  /** Adds the messages that have arrived, and reads the present state. */
  async #readOutcome(episode: Episode): Promise<Episode> {
    const stage = this.#stage
    const { deployment } = stage
    const { acts, before, saleId, struck } = episode
    const isInRealSale = acts.every(staysInSale) && struck === undefined && !isPractice(saleId)
    const isUntouched = (id: string): boolean =>
      isInRealSale &&
      id !== saleId &&
      !JSON.stringify(acts).includes(id) &&
      !before.orders.some(({ auctionId }) => auctionId.startsWith(id))

    await deployment.drain()
    return {
      ...episode,
      mail: [...episode.mail, ...stage.collectMail()],
      texts: [...episode.texts, ...stage.collectTexts()],
      pushes: [...episode.pushes, ...stage.collectPushes()],
      after: await (isPractice(saleId)
        ? View.readWithLists(deployment, this.cast)
        : View.read(
            deployment,
            this.cast,
            before.sales.filter(({ id }) => isUntouched(id)),
          )),
    }
  }

  /** A violation counts only once no background work changes anything any more. Orders and faults always leave such work. */
  async #observe(episode: Episode): Promise<{ observed: Episode; verdicts: LawVerdict[] }> {
    const deadlineMs = performance.now() + (this.reports.length === 0 ? followTimeoutMs : followTimeoutMs / 6)
    const hasOrders = this.#stage.deployment.orderMode !== undefined
    let observed = episode
    for (let earlier: unknown; ; await setTimeout(hasOrders ? quietMs.withOrders : quietMs.plain)) {
      observed = await this.#readOutcome(observed)
      const now = [observed.after, observed.mail.length, observed.texts.length]
      const isQuiet = listDifferences(earlier, now).next().done
      earlier = now
      if (!isQuiet && hasOrders && observed.after.purchases.length > 0) continue

      const verdicts = await this.#observer.judge(observed)
      const violations = verdicts.filter((one) => this.#isNewViolation(one))
      if (!isQuiet && (violations.length > 0 || episode.struck !== undefined)) continue
      const mayHeal = violations.some(({ rule }) => hasOrders || awaitedRules.includes(rule))
      if (mayHeal && performance.now() < deadlineMs) continue
      return { observed, verdicts }
    }
  }

  /** A payment issues any missing invoice first, and can then still be refused. A refund that Stripe refuses leaves a problem. */
  async #hasChangedAnyway(saleId: string, refusals: readonly Refusal[]): Promise<boolean> {
    if (refusals.every(({ status }) => status <= 404)) return false

    const { deployment } = this.#stage
    const known = this.#view.findSale(saleId)
    const totals = await deployment.read(`/sales/${saleId}/totals`)
    if (totals.status !== 200) return false

    const { problems = [] } = (await deployment.read(`/sales/${saleId}/payment-problems`)).body
    const listIds = (list: readonly Json[] = []): string[] => list.map(({ id }) => id)
    return !isEqual(totals.body, known?.totals) || !isEqual(listIds(problems), listIds(known?.problems))
  }

  /** Resolves with the kind of the move's fault, if it struck. */
  async #perform(move: Move): Promise<Fault['kind'] | undefined> {
    const stage = this.#stage
    const { deployment } = stage
    const play = (played = move): Promise<void> => playMove(stage, played, this.#view)
    const { fault } = move
    stage.beginMove(move)
    // Only its response tells the observer which paddles a merge has joined.
    if (fault === undefined || move.name === 'mergePaddles') return await play().then(() => undefined)
    if (fault.kind === 'backup') return await this.#raceBackup(move, play)

    let hasFailed = false
    await deployment.whileFailing(fault.kind, fault.at, () =>
      play().catch((error: unknown) => {
        // An exception may cost the request, but not the server.
        const isExpected = error instanceof Finding && (fault.kind === 'kill' || error.kind.startsWith('500'))
        if (!isExpected) throw error
        hasFailed = true
      }),
    )
    const { incidents } = (await deployment.read('/incidents')).body
    for (const { id } of incidents) await stage.send('olga', 'DELETE', `/incidents/${id}`)
    if (!hasFailed && incidents.length === 0) return undefined
    // Work across sales that met a bug is retried after a minute, or at the next start.
    const { work } = (await deployment.read('/unfinished-work')).body
    if (fault.kind === 'exception' && work?.length !== 0) await deployment.interrupt('crash')
    return fault.kind
  }

  /** Repeats the move with a small amount for as long as a backup takes, and restores that backup. */
  async #raceBackup(move: Move, play: (move: Move) => Promise<void>): Promise<'backup' | undefined> {
    const { acts, deployment } = this.#stage
    const repeated = { ...move, fixed: { ...move.fixed, amount: 7 } }
    await play(repeated)
    if (acts.length === 0 || move.name.startsWith('undo')) return undefined
    // Only work that reaches several sales is worth the time of a restore.
    const { sales } = await View.read(deployment, this.cast)
    const changed = sales.filter((sale) => !listDifferences(this.#view.findSale(sale.id), sale).next().done)
    if (changed.length < 2) return undefined
    let isRunning = true
    const repeat = async (): Promise<void> => {
      while (isRunning) await play(repeated)
    }
    const backup = deployment.takeBackup().finally(() => {
      isRunning = false
    })
    await Promise.all([backup, repeat(), repeat()])
    await deployment.restore()
    acts.splice(1)
    this.isOver = true
    return 'backup'
  }
}
