/**
 * Codes by text, which either sign in or confirm the caller's own number. A code serves only the purpose for which it was requested.
 *
 * For a sign-in, known and unknown numbers take the same path until the response has been sent.
 * Source: docs/internals/spec.md SMS1, SMS2.
 */
import type { Logger } from '../../../../lib/runtime/logger.ts'
import { KeyedBuckets } from '../../../../lib/runtime/token-bucket.ts'
import { parseMobile } from '../../../../lib/texts/numbers.ts'
import type { TextAccount } from '../../../../lib/texts/settings.ts'
import type { HttpBodyOf } from '../../../../protocol/http/http-bodies.ts'
import type { TextCause } from '../../../../protocol/office/text-kinds.ts'
import type { TextSignInStartedBody } from '../../../../protocol/office/texts.ts'
import { findRehearsalOf } from '../../../../protocol/sales/practice.ts'
import { type PersonView, reads } from '../../../../state-cluster/index.ts'
import { firstGroup, revokedAnswer } from '../../../engine/access/revoked.ts'
import { subjectOf } from '../../../engine/auth/caller.ts'
import type { ServerConfig } from '../../../engine/config.ts'
import { jsonAnswer, problemAnswer } from '../../../engine/http/answers.ts'
import { newRequestId } from '../../../engine/http/derived-ids.ts'
import type { Call } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { hasActivity } from '../../directory/account-use.ts'
import { noPracticeTexts } from '../../texts/consent.ts'
import { textsNotSetUp } from '../../texts/texts.ts'
import { guardByToken } from '../buyers/buyer-contact.ts'
import { codeDigits, createCode, wrongCodeAnswer } from '../sign-in/code-limits.ts'
import { type ChoiceContext, signInOwner } from './account-choice.ts'

/** Codes that one account can have sent to numbers of its choice. */
const codesPerAccount = { burst: 6, perSecond: 1 / 3_600 }

const words = {
  en: {
    signIn: (code: string) => `${code} is your sign-in code. Do not share it.`,
    alerts: (code: string) => `${code} is your code for texts about your bids. Reply STOP to end texts.`,
    useEmail:
      'This number is not confirmed for signing in. Sign in by e-mail, or ask the staff for a QR code.',
    askStaff: 'This number is not confirmed for signing in. Ask the staff for a QR code.',
  },
  es: {
    signIn: (code: string) => `${code} es tu clave de acceso. No la compartas.`,
    alerts: (code: string) =>
      `${code} es tu clave para recibir avisos de tus pujas. Responde STOP para darte de baja.`,
    useEmail: 'Este teléfono no se ha confirmado para entrar. Entra con tu correo o pide un QR al personal.',
    askStaff: 'Este teléfono no se ha confirmado para entrar. Pide un QR al personal.',
  },
}

export interface TextCodeContext extends ChoiceContext {
  readonly config: Pick<ServerConfig, 'ratedKeysMax' | 'smtpUrl'>
  readonly logger: Logger
}

interface CodeRequest {
  readonly account: TextAccount
  readonly number: string
  /** The caller, if the code confirms their number. */
  readonly own: PersonView | undefined
}

const refuse = (detail: string): HttpAnswer => problemAnswer('terms_invalid', { detail })

export class TextCodes {
  readonly #context: TextCodeContext
  readonly #byAccount: KeyedBuckets

  constructor(context: TextCodeContext) {
    this.#context = context
    this.#byAccount = new KeyedBuckets(codesPerAccount, context.config.ratedKeysMax)
  }

  async start(call: Call, body: HttpBodyOf<'startTextSignIn'>): Promise<HttpAnswer> {
    const { clock, cluster, emailSignIn, logger } = this.#context
    const { limits } = emailSignIn
    const request = await this.#readRequest(call, body)
    if ('status' in request) return request
    const { number, own } = request

    const accountMs = own === undefined ? 0 : this.#byAccount.take(own.id, clock.monotonicMs())
    const limited = accountMs > 0 ? limits.refuseAddress(accountMs) : limits.limitRequest(call, number)
    if (limited !== undefined) return limited

    const code = createCode()
    const reply = await cluster.propose(firstGroup(cluster), {
      type: 'set_text_code',
      ...this.#hash(request, code),
    })
    if (!reply.ok) return limits.refuseAddress((reply.closesAt ?? 0) - clock.nowMs())

    const send = (): Promise<TextCause | undefined> => this.#send(request, code, body.language)
    if (own === undefined)
      setImmediate(() =>
        send().catch((error: Error) => logger.warn('sign_in_code_not_sent', { reason: error.message })),
      )
    const failure = own && (await send())
    return jsonAnswer(200, {
      digits: codeDigits,
      phone: number,
      ...(failure && { failure }),
    } satisfies TextSignInStartedBody)
  }

  async check(call: Call, body: HttpBodyOf<'checkTextCode'>): Promise<HttpAnswer> {
    const { clock, cluster, emailSignIn, texts } = this.#context
    const request = await this.#readRequest(call, body)
    if ('status' in request) return request
    const { number, own } = request
    const limited = emailSignIn.limits.limitAttempt(call)
    if (limited !== undefined) return limited

    const atMs = clock.nowMs()
    const reply = await cluster.propose(firstGroup(cluster), {
      type: 'use_text_code',
      ...this.#hash(request, body.code),
      attemptId: newRequestId(),
    })
    if (!reply.ok) return wrongCodeAnswer()
    emailSignIn.limits.refund(call, number)

    if (own !== undefined && !(await this.#confirm(call, own, number))) return revokedAnswer()
    const ids = [...(await texts.findOwners(number)).keys()]
    // The caller keeps their session, unless another record with the number may be theirs too.
    if (own !== undefined && (ids.length === 1 || !ids.includes(own.id))) return jsonAnswer(200, {})

    const proof = { email: number, atMs, ids, signsOutOthers: body.signOutOthers === true }
    const result = (await signInOwner(this.#context, call, proof, false)) ?? wrongCodeAnswer()
    return 'status' in result ? result : jsonAnswer(200, result)
  }

  async #readRequest(
    { cluster, identity }: Call,
    { alerts, phone }: HttpBodyOf<'startTextSignIn'>,
  ): Promise<CodeRequest | HttpAnswer> {
    const account = await this.#context.texts.readAccount()
    if (account === undefined) return problemAnswer('not_found', { detail: textsNotSetUp })
    const { number } = await parseMobile(phone, account.countries)
    if (number === undefined)
      return problemAnswer('field_invalid', {
        detail: `phone must be a mobile number in one of these countries: ${account.countries.join(', ')}`,
      })
    if (!alerts) return { account, number, own: undefined }

    const own = identity && (await cluster.read(reads.person, { buyerId: subjectOf(identity) }))
    if (own === undefined) return refuse('Register or sign in before you turn on texts.')
    if (findRehearsalOf(own.id) !== undefined) return refuse(noPracticeTexts)
    if (identity?.link !== undefined && own.mobile?.status === 'verified' && own.mobile.number !== number)
      return refuse('To replace a confirmed number, sign in with a code first, or ask the staff.')
    return { account, number, own }
  }

  /** Resolves with false if the caller's session has ended meanwhile. */
  async #confirm({ identity }: Call, own: PersonView, number: string): Promise<boolean> {
    const { cluster, texts } = this.#context
    // A clerk may have kept a copy of a link, and a new key would outlast it.
    const isKey = identity?.link === undefined || (await texts.findOwners(number)).has(own.id)
    const reply = await cluster.propose(firstGroup(cluster), {
      type: 'allow_texts',
      buyerId: own.id,
      number,
      status: isKey ? 'verified' : 'alerts_only',
      ...guardByToken(identity, own),
    })
    return reply.ok
  }

  /** A known number that signs nobody in is told what does. A number that nobody has gets nothing, unless the caller wants to confirm it. */
  async #send(
    { account, number, own }: CodeRequest,
    code: string,
    language: keyof typeof words | undefined,
  ): Promise<TextCause | undefined> {
    const { cluster, config, texts } = this.#context
    const [ownerId] = own === undefined ? (await texts.findOwners(number)).keys() : [own.id]
    const buyerId = ownerId ?? (await texts.listHolders(number))[0]
    const person = buyerId && (await cluster.read(reads.person, { buyerId }))
    if (!person) return undefined

    // Anybody can register, so that alone does not make a guest.
    const isGuest = person.addedBy !== undefined || (await hasActivity(cluster, person))
    const { settings } = await cluster.read(reads.house, { groupId: firstGroup(cluster) })
    const said = words[language ?? person.language ?? 'en']
    const advice = person.email !== undefined && config.smtpUrl !== undefined ? said.useEmail : said.askStaff
    const sentence = ownerId === undefined ? advice : said[own === undefined ? 'signIn' : 'alerts'](code)
    const body = settings.organisationName ? `${settings.organisationName}: ${sentence}` : sentence
    return await texts.send(account, {
      kind: isGuest ? 'code' : 'new_code',
      to: number,
      body,
      buyerId: person.id,
    })
  }

  #hash(
    { number, own }: CodeRequest,
    code: string,
  ): { readonly numberHash: string; readonly codeHash: string } {
    const { tokens } = this.#context
    return {
      numberHash: tokens.hashWithKey(`texted number\n${number}`),
      codeHash: tokens.hashWithKey(`texted code\n${number}\n${own?.id ?? ''}\n${code}`),
    }
  }
}
