/** Plays the moves of one story on a deployment, as its people would, and keeps their devices and codes. */

import type { Operation } from '../../../protocol/operations/operation.ts'
import type { ReceivedMail } from '../../support/mail-server.ts'
import type { ShownPush } from '../../support/push-service.ts'
import type { ReceivedText } from '../../support/twilio.ts'
import type { Deployment } from '../deployment.ts'
import type { Browser } from '../pages/browser.ts'
import { Pool } from '../pool.ts'
import { repairBody } from '../requests.ts'
import { type Json, operator, type Reply } from '../steps.ts'
import { type Cast, type Guest, guests, isGuest, isOperator, type Key, type Name } from './cast.ts'
import { hasField, type Move, registry } from './moves.ts'
import { StoryValues } from './story-values.ts'
import { isPractice, View } from './view.ts'

/** A request that succeeded. */
export interface Act {
  /** The operation. */
  readonly name: string
  /** The permission that the operation declares. A deed that takes no request has none. */
  readonly permission?: string | undefined
  readonly actor: Name | undefined
  readonly device: Key | undefined
  readonly path: string
  readonly body: Json
  readonly response: Json
  /** The response to the dry run that came first. */
  readonly preview?: Json
}

/** A write that the server refused. */
export interface Refusal extends Omit<Act, 'response'> {
  readonly status: number
  readonly code: string
}

export const formatAct = ({ actor, body, name, path }: Omit<Act, 'response'>): string =>
  `${actor ?? 'somebody'}: ${name} ${path} ${JSON.stringify(body)}`.slice(0, 300)

/** Plays a move that is not a single operation. */
export type Play = (stage: Stage, move: Move, view: View) => Promise<void>

export interface StoryMail extends ReceivedMail {
  /** The message says that it is about an independent seller's sale. */
  readonly isOfIndependentSeller?: true
}

const salesMax = 6

/** The house replaces the subject of an independent seller's mail, and moves it into the first paragraph. The laws know mail by that subject. */
function restoreSubject(mail: ReceivedMail): StoryMail {
  const [paragraph, subject] = /^This message is about a sale by .*\nTopic: (.*)\n\n/m.exec(mail.text) ?? []
  if (!paragraph || !subject) return mail
  return { ...mail, subject, text: mail.text.replace(paragraph, ''), isOfIndependentSeller: true }
}

export class Stage {
  readonly deployment: Deployment
  readonly cast: Cast
  /** Absent for a build that has no pages. */
  readonly browser: Browser | undefined
  /** What has happened since the observer last emptied these lists. */
  readonly acts: Act[] = []
  readonly refusals: Refusal[] = []
  readonly #seen = new Pool()
  #seed = 0
  #sent = 0
  #mailRead: number
  #textsRead = 0
  #pushesRead: number

  constructor(deployment: Deployment, cast: Cast, browser: Browser | undefined) {
    this.browser = browser
    this.deployment = deployment
    this.cast = cast
    this.#mailRead = deployment.services.mail.messages.length
    this.#pushesRead = deployment.services.push.received.length
  }

  /** The server derives ids from request keys, so the keys of a move must not depend on what was sent before it. */
  beginMove({ seed }: Move): void {
    this.#seed = seed
    this.#sent = 0
  }

  /** Olga's token comes from the deployment. Somebody without a device sends none. */
  send(as: Name | Key | undefined, method: string, path: string, body?: Json): Promise<Reply> {
    const token = (typeof as === 'string' ? this.cast.listDevices(as).at(-1) : as)?.secret
    const key = `story-${this.cast.serial}-${this.#seed}-${this.#sent++}`
    return this.deployment.send({
      method,
      path,
      body,
      key,
      token,
      caller: as === 'olga' ? operator : undefined,
    })
  }

  /** Sends a write and records it. Returns the response's body, or `undefined` for a refusal. */
  async act(actor: Name | undefined, name: string, path: string, body: Json, preview?: Json): Promise<Json> {
    const device = actor && this.cast.listDevices(actor).at(-1)
    const reply = await this.send(actor, registry[name]?.method ?? 'POST', path, body)
    const sent = {
      name,
      permission: registry[name]?.permission,
      actor,
      device,
      path,
      body: { ...body },
      preview,
    }
    if (reply.status >= 400) {
      this.refusals.push({ ...sent, status: reply.status, code: `${reply.body.code}: ${reply.body.detail}` })
      return undefined
    }
    this.acts.push({ ...sent, response: reply.body })
    return reply.body
  }

  /** Records something that took no HTTP request. */
  note(actor: Name | undefined, name: string, path: string, body: Json = {}): void {
    this.acts.push({ name, actor, device: undefined, path, body, response: {} })
  }

  drawValues(move: Move, view: View): StoryValues {
    return new StoryValues(move, this.cast, view, this.#seen, move.fixed === undefined ? undefined : 0)
  }

  /** Plays a move that is one operation of the registry. */
  async operate(move: Move, view: View): Promise<void> {
    const operation = registry[move.name]
    // Every further sale makes each episode slower.
    if (operation === undefined || (move.name === 'copySale' && this.cast.sales.length >= salesMax)) return
    const values = this.drawValues(move, view)
    const { allow = ['bidder'] } = operation
    const isForStaff = allow.includes('operator') || allow.includes('seller')
    // The observer reads with Olga's token, so she leaves her own sessions alone.
    const member = operation.permission === 'token' ? move.colleague : move.staff
    const actor = allow.includes('bidder') && (values.random.chance(0.7) || !isForStaff) ? move.guest : member
    const { body, path } = values.drawRequest(operation)
    for (let isWorthSending = true; isWorthSending;) {
      const preview = await this.#preview(actor, operation, path, body)
      const response = await this.act(actor, move.name, path, body, preview)
      if (response !== undefined && move.name === 'mergePaddles') {
        const { id, paddles = [] } = view.findSale(this.cast.findId(move.sale)) ?? {}
        const findHolder = (number: number): string =>
          view.resolve(paddles.find(({ linkedTo, paddle }) => paddle === number && !linkedTo)?.bidderId)
        this.cast.joinedPaddles.set(`${id} ${findHolder(body.from)}`, findHolder(body.into))
      }
      if (response !== undefined) return await this.#followUp(move, actor, path, response)
      isWorthSending = repairBody(operation, body, this.refusals.at(-1)?.code ?? '', values, move.fixed)
    }
  }

  /** A request without a body has its preview at another address. */
  async #preview(actor: Name, operation: Operation, path: string, body: Json): Promise<Json> {
    if (hasField(operation, 'dryRun'))
      return (await this.send(actor, operation.method, path, { ...body, dryRun: true })).body
    if (operation !== registry['undoCheckIn']) return undefined
    return (
      await this.send(actor, 'GET', `${path.replace('/arrivals/', '/paddles/')}/preview?act=undo_check_in`)
    ).body
  }

  /** Does what a person does with a response: pays on Stripe's page, keeps a code or a token, or publishes a copy. */
  async #followUp(move: Move, actor: Name, path: string, response: Json): Promise<void> {
    const { cast } = this
    const { stripe } = this.deployment.services
    this.#seen.learn(path.split('/').at(-1) ?? '', response)
    if (String(response.url).startsWith(stripe.url)) {
      stripe.submitPage(response.url, cast.listSecrets(move.guest).card)
      const body = isGuest(actor) ? {} : { bidderId: cast.findId(move.guest) }
      await this.send(actor, 'POST', path.replace(/[^/]+$/, 'card-check'), body)
    }
    const named = move.name === 'createDeviceLink' ? undefined : decodeURIComponent(path.split('/')[2] ?? '')
    if (response.code && response.expiresAt) this.keep('code', response.code, named, actor)
    if (response.token) this.keep('device', response.token, this.acts.at(-1)?.body.subject, actor)
    if (
      move.name === 'relistAuction' &&
      cast.singleItems.has(named ?? '') &&
      !cast.singleItems.has(response.auctionId)
    )
      cast.addSingleItem(`relisted${cast.sales.length}`, response.auctionId)
    if (move.name !== 'copySale') return
    const id = response.sale?.id ?? response.id
    cast.addSale(`${isPractice(id) ? 'practice' : 'copy'}${cast.sales.length}`, id)
    await this.act(actor, 'publishSale', `/sales/${id}/publish`, {})
  }

  /** A lot that was copied, moved or relisted since `before` has the title of its original, so Olga gives it its own. */
  async retitleCopies(before: View): Promise<void> {
    const { lots } = await View.read(this.deployment, this.cast)
    for (const { id, title } of lots.filter((lot) => before.findLot(lot.id) === undefined))
      await this.send('olga', 'PATCH', `/auctions/${id}`, {
        title: this.cast.createTitle(title.split(' ')[0]),
      })
  }

  /** Hands a key to the person whose record it opens. A key for no named record is the actor's own. */
  keep(kind: Key['kind'], secret: string, subject: string | undefined, actor: Name): void {
    const { cast } = this
    const holder = (subject === undefined ? actor : cast.findName(subject)) as Name | undefined
    if (holder === undefined) return
    // A renewed token descends from whatever signed the device in.
    const setUpBy = holder === actor ? this.acts.at(-1)?.device?.setUpBy : actor
    const key = { kind, secret, holder, setUpBy, subject: cast.findId(holder) }
    // Staff keep working with the token that has their role.
    if (kind === 'device' && !isGuest(holder) && isOperator(actor) && holder !== actor) cast.keys.unshift(key)
    else cast.keys.push(key)
  }

  /** Turns a code or an invitation into a device. Resolves with whether that worked. */
  async redeem(key: Key): Promise<boolean> {
    const response = await (key.kind === 'code'
      ? this.act(undefined, 'redeemSignInCode', '/sign-in/redeem', { code: key.secret })
      : this.act(undefined, 'acceptInvitation', '/sign-in/invitation', { invitation: key.secret }))
    this.cast.keys = this.cast.keys.filter((other) => other !== key)
    const secret = response?.token ?? response?.account?.token
    if (secret !== undefined) this.cast.keys.push({ ...key, kind: 'device', secret })
    return secret !== undefined
  }

  /** Returns the texts that have arrived since the last call. */
  collectTexts(): ReceivedText[] {
    const arrived = this.deployment.services.twilio.texts.slice(this.#textsRead)
    this.#textsRead += arrived.length
    return arrived
  }

  /** Returns the push messages that have arrived since the last call. */
  collectPushes(): ShownPush[] {
    const arrived = this.deployment.services.push.received.slice(this.#pushesRead)
    this.#pushesRead += arrived.length
    return arrived
  }

  /** Returns the messages that have arrived since the last call, and keeps their invitations. */
  collectMail() {
    const { messages } = this.deployment.services.mail
    const arrived = messages.slice(this.#mailRead).map(restoreSubject)
    this.#mailRead = messages.length
    for (const { text, to } of arrived) {
      const [, secret] = /\?invitation=([\w.-]+)/.exec(text) ?? []
      const holder = guests.find((guest: Guest) => to.startsWith(`${guest}.`))
      if (secret && holder)
        this.cast.keys.push({ kind: 'invitation', secret, holder, subject: this.cast.findId(holder) })
    }
    return arrived
  }
}
