/** One story: plays each move as an episode, lets mail and webhooks drain, and has the observer check the laws. */

import { setTimeout } from 'node:timers/promises'
import { isEmptyObject, isEqual, uniq } from 'es-toolkit'
import type { Deployment } from '../deployment.ts'
import { listDifferences } from '../differences.ts'
import { LiveTopics } from '../laws/live-topics.ts'
import { Observer, type Violation } from '../laws/observer.ts'
import { OpenPages } from '../laws/open-pages.ts'
import type { Browser } from '../pages/browser.ts'
import { Finding, type Json } from '../steps.ts'
import { Cast } from './cast.ts'
import { plays } from './deeds.ts'
import { type Deed, type Fault, featureByMove, type Move, type PageMove } from './moves.ts'
import { setScene } from './opening.ts'
import { type Act, type Refusal, Stage } from './stage.ts'
import { agreeToTexts } from './texting.ts'
import { isPractice, View } from './view.ts'

/** A violation, with the moves that led to it and the requests that they sent. */
export interface Report extends Violation {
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

const formatAct = ({ actor, body, name, path }: Omit<Act, 'response'>): string =>
  `${actor ?? 'somebody'}: ${name} ${path} ${JSON.stringify(body)}`.slice(0, 300)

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

const omitLots = ({ auctions, people, sales }: View): unknown => [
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

export class Story {
  readonly cast: Cast
  readonly topics: LiveTopics
  readonly pages: OpenPages | undefined
  readonly reports: Report[] = []
  /** After a restore, Stripe, the mailbox and the devices know more than the server, so the story cannot go on. */
  isOver = false
  readonly #stage: Stage
  readonly #observer: Observer
  readonly #moves: Move[] = []
  readonly #lines: string[] = []
  readonly #mail: Json[] = []
  #view: View
  #viewBefore: View | undefined

  private constructor(stage: Stage, view: View) {
    this.cast = stage.cast
    this.topics = new LiveTopics(stage.deployment, stage.cast)
    this.pages = stage.browser && new OpenPages(stage, stage.browser)
    this.#stage = stage
    this.#view = view
    this.#observer = new Observer(stage)
  }

  static async begin(deployment: Deployment, browser: Browser | undefined, serial: number): Promise<Story> {
    const stage = new Stage(deployment, new Cast(serial), browser)
    await setScene(stage)
    await deployment.drain()
    await agreeToTexts(stage)
    stage.collectMail()
    stage.collectTexts()
    return new Story(stage, await View.read(deployment, stage.cast))
  }

  get view(): View {
    return this.#view
  }

  /** Resolves with `undefined` if the move was refused, or had nothing to act on. */
  async play(move: Move): Promise<Played | undefined> {
    try {
      if (move.page !== undefined) return await this.#playOnPages(move, move.page)

      await this.topics.listen()
      const played = await this.#playEpisode(move)
      if (played === undefined) return undefined

      this.pages?.recover()
      this.#report(await this.topics.check())
      return played
    } catch (error) {
      if (!(error instanceof Finding)) throw error
      this.isOver = true
      this.#report([{ law: 0, rule: error.kind, detail: error.message }], move)
      await this.#stage.deployment.interrupt('crash')
      return undefined
    }
  }

  async #playOnPages(move: Move, page: PageMove): Promise<undefined> {
    this.#moves.push(move)
    if (page.act === 'disconnect') this.#lines.push(`(${page.reader} is offline during the next move)`)
    if (page.act === 'open') this.#lines.push(`(${page.reader} opens ${page.address})`)
    this.#report((await this.pages?.play(move, page, this.#view)) ?? [])
  }

  #report(violations: readonly Violation[], last?: Move, lastLines: readonly string[] = []): void {
    const moves = last === undefined || this.#moves.includes(last) ? [...this.#moves] : [...this.#moves, last]
    for (const violation of violations) {
      if (this.reports.some(({ law, rule }) => law === violation.law && rule === violation.rule)) continue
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
    const isInRealSale = acts.every(staysInSale) && struck === undefined && !isPractice(saleId)
    const untouched = isInRealSale
      ? before.sales.filter(({ id }) => id !== saleId && !JSON.stringify(acts).includes(id))
      : []
    this.#moves.push(move)
    const mail = []
    const texts = []
    for (let earlier: unknown; ; await setTimeout(200)) {
      await deployment.drain()
      mail.push(...stage.collectMail())
      texts.push(...stage.collectTexts())
      const after = await (isPractice(saleId)
        ? View.readWithLists(deployment, this.cast)
        : View.read(deployment, this.cast, untouched))
      const observed = { ...episode, after, mail, texts }
      const violations = (await this.#observer.judge(observed)).filter(
        (one) => !this.reports.some(({ law, rule }) => law === one.law && rule === one.rule),
      )
      // A violation counts only once no background work changes anything any more.
      const isQuiet = listDifferences(earlier, [after, mail.length, texts.length]).next().done
      earlier = [after, mail.length, texts.length]
      if ((violations.length > 0 || struck !== undefined) && !isQuiet) continue
      this.#view = after
      this.#mail.push(
        ...mail.map(({ subject, text, to }) => ({ afterLine: this.#lines.length, to, subject, text })),
        ...texts.map(({ body, to }) => ({ afterLine: this.#lines.length, to, text: body })),
      )
      this.#report(violations)
      this.#observer.remember(observed)
      const hasChanged =
        featureByMove.get(move.name) === 'access' ||
        keys.length !== this.cast.keys.length ||
        !listDifferences(omitLots(before), omitLots(after)).next().done
      return { records: listRecords(before, after, acts), hasChanged, struck, acts }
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
    const play = (played = move): Promise<void> =>
      Object.hasOwn(plays, move.name)
        ? plays[move.name as Deed](stage, played, this.#view)
        : stage.operate(played, this.#view)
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
