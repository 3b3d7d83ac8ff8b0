/**
 * Sign-in with a code sent by e-mail.
 *
 * The state machine limits each address and counts attempts, and ../identity/ chooses the account. This file
 * creates and mails the codes. Known and unknown addresses take the same path until the response has been sent.
 */

import { layOutMail } from '../../../../lib/mail/layout.ts'
import type { Mailer } from '../../../../lib/mail/mailer.ts'
import type { Logger } from '../../../../lib/runtime/logger.ts'
import type { HttpBodyOf } from '../../../../protocol/http/http-bodies.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { EmailSignInStartedBody, SignedInAccount } from '../../../../protocol/office/sign-in.ts'
import { findRehearsalOf } from '../../../../protocol/sales/practice.ts'
import { type Cluster, limits, type PersonView, type Reply, reads } from '../../../../state-cluster/index.ts'
import { endSessions, replaceOwnTokens } from '../../../engine/access/end-sessions.ts'
import { dateAfter, firstGroup, isRevoked, readRevoked } from '../../../engine/access/revoked.ts'
import { bearerToken, type Identity, isBuyerSession, type Tokens } from '../../../engine/auth/auth.ts'
import { actsAs, subjectOf } from '../../../engine/auth/caller.ts'
import { type CodeFailure, CodeMail } from '../../../engine/auth/code-mail.ts'
import { isOutside } from '../../../engine/auth/outside.ts'
import { jsonAnswer, problemAnswer } from '../../../engine/http/answers.ts'
import { newRequestId } from '../../../engine/http/derived-ids.ts'
import type { Call } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { closedAdvice, isClosedTo } from './closed-address.ts'
import { type CodeLimitContext, CodeLimits, codeDigits, createCode, wrongCodeAnswer } from './code-limits.ts'
import { staffSessionSeconds } from './sign-in-links.ts'
import { grantFor } from './staff-routes.ts'

interface EmailSignInContext extends CodeLimitContext {
  readonly cluster: Cluster
  readonly logger: Logger
  readonly mailer: Mailer | undefined
  readonly texts: { readonly isOn: boolean }
  readonly tokens: Tokens
  /** Applies the latest revocations to this server. */
  readonly revoked: () => Promise<void>
}

interface ProvenAddress {
  readonly buyerIds: readonly SubjectId[]
  readonly staff?: SignedInAccount
}

export class EmailSignIn {
  readonly #context: EmailSignInContext
  #mail: CodeMail | undefined
  readonly limits: CodeLimits

  constructor(context: EmailSignInContext) {
    const { mailer } = context
    this.#context = context
    this.#mail = mailer && new CodeMail(mailer, context)
    this.limits = new CodeLimits(context)
  }

  changeMailer(mailer: Mailer | undefined): void {
    this.#mail?.close()
    this.#mail = mailer && new CodeMail(mailer, this.#context)
  }

  async start(call: Call, { email }: HttpBodyOf<'startEmailSignIn'>): Promise<HttpAnswer> {
    if (this.#mail === undefined) return noMailAnswer()
    const { clock } = this.#context
    const limited = this.limits.limitRequest(call, email)
    if (limited !== undefined) return limited
    const reply = await this.#issueCode(call, email)
    if (reply.ok) return jsonAnswer(200, { digits: codeDigits } satisfies EmailSignInStartedBody)
    if (reply.closesAt === undefined)
      return problemAnswer('field_invalid', { detail: 'email is not a valid address' })
    return this.limits.refuseAddress(reply.closesAt - clock.nowMs())
  }

  /** Mails a code to an address that was just given. It returns immediately, and a limit or failure only loses the mail. */
  confirmNewAddress(call: Call, before: PersonView | undefined, after: PersonView | undefined): void {
    const { logger } = this.#context
    const email = after?.emailStatus === 'unverified' && !findRehearsalOf(after.id) ? after.email : undefined
    if (this.#mail === undefined || email === undefined || email === before?.email) return
    if (this.limits.allowConfirmation(call))
      this.#issueCode(call, email).catch((error: Error) =>
        logger.warn('sign_in_code_not_sent', { reason: error.message }),
      )
  }

  /** Uses a code up, and returns everybody who has the address. */
  async proveAddress(
    call: Call,
    { email, code, signOutOthers = false }: HttpBodyOf<'checkEmailCode'>,
  ): Promise<ProvenAddress | HttpAnswer> {
    if (this.#mail === undefined) return noMailAnswer()
    const { clock, cluster } = this.#context
    const limited = this.limits.limitAttempt(call)
    if (limited !== undefined) return limited
    const startedMs = clock.nowMs()
    const reply = await cluster.propose(firstGroup(cluster), {
      type: 'prove_address',
      email,
      codeHash: this.#hashCode(email, code),
      attemptId: newRequestId(),
      ...(call.identity !== undefined && { callerId: subjectOf(call.identity) }),
    })
    if (!reply.ok || reply.type !== 'address_proved') return wrongCodeAnswer()
    const { buyerIds } = reply
    const staff = await this.#signInStaff(call, reply.staffId, startedMs, signOutOthers)
    if (staff !== undefined && 'status' in staff) return staff
    if (buyerIds.length === 0 && staff === undefined) return wrongCodeAnswer()
    this.limits.refund(call, email)
    return { buyerIds, ...(staff && { staff }) }
  }

  listFailures(): readonly CodeFailure[] {
    return this.#mail?.listFailures() ?? []
  }

  close(): void {
    this.#mail?.close()
  }

  async #signInStaff(
    { cluster }: Call,
    id: SubjectId | undefined,
    startedMs: number,
    signsOutOthers: boolean,
  ): Promise<SignedInAccount | HttpAnswer | undefined> {
    if (id === undefined) return undefined
    const { revoked, tokens } = this.#context
    let issuedAtMs = startedMs
    if (signsOutOthers) {
      const refusal = await endSessions(cluster, id, { subject: id })
      if (refusal !== undefined) return refusal
      await revoked()
      const ended = await readRevoked(cluster)
      // A removal that came in between must end the new token too.
      if (isRevoked({ ...ended, signOuts: [] }, { subject: id, issuedAtMs })) return undefined
      issuedAtMs = dateAfter(ended, id, startedMs)
    }
    const member = (await cluster.read(reads.invitedStaff, {})).find((one) => one.id === id)
    if (member === undefined) return undefined
    const { roles } = grantFor(id, member.role)
    const jobsOnly = member.role === 'volunteer' || undefined
    const { token } = await tokens.issue(id, roles, staffSessionSeconds, issuedAtMs, { jobsOnly })
    return { token, id, name: member.name }
  }

  /**
   * Signs out the other devices of a caller who has a role besides `bidder`, and puts a new token for them into `account`.
   * It does nothing if `account` has another id, because the caller would be left without a token for that role.
   * It skips plain bidders, because the list of sign-outs is limited and anybody can become one.
   */
  async endOtherSessions(call: Call, account: SignedInAccount): Promise<SignedInAccount | HttpAnswer> {
    const { identity } = call
    if (!identity?.isOwn || !actsAs(identity, account.id)) return account
    if (identity.roles.every((role) => role === 'bidder')) return account

    const issued = await replaceOwnTokens(this.#context, call)
    return 'status' in issued ? issued : { ...account, token: issued.token }
  }

  /** For the proven owner of a record. `startedMs` is a time before the command that proved it (revoked.ts). */
  async issueSession(
    { cluster, identity, request }: Call,
    id: SubjectId,
    startedMs: number,
    validAfterMs: number,
    way?: Identity['way'],
  ): Promise<SignedInAccount | HttpAnswer> {
    // Two milliseconds, because a token's time is stored as fractional seconds and may be read back one lower.
    const issuedAtMs = Math.max(startedMs, validAfterMs + 2)
    const { config, revoked, tokens } = this.#context
    const [buyer] = await Promise.all([cluster.read(reads.buyer, { buyerId: id }), revoked()])
    if (buyer === undefined) return wrongCodeAnswer()
    const respond = (token: string): SignedInAccount => ({ token, id, name: buyer.name })
    // Staff and users of an identity provider only confirm their address, and keep the token that they have.
    if (identity && actsAs(identity, id) && !isBuyerSession(identity))
      return respond(bearerToken(request.header('authorization')) ?? '')
    if (isOutside(id))
      return problemAnswer('token_invalid', { detail: 'this account signs in at its identity provider' })
    // A practice guest comes here through an invitation.
    const saleId = findRehearsalOf(id)
    const link = saleId && { saleId, issuer: id, sinceMs: issuedAtMs }
    return respond(
      (await tokens.issue(id, ['bidder'], config.tokenTtlSeconds, issuedAtMs, { link, way })).token,
    )
  }

  async #issueCode(call: Call, email: string): Promise<Reply> {
    const { cluster, logger } = this.#context
    const code = createCode()
    const codeHash = this.#hashCode(email, code)
    const reply = await cluster.propose(firstGroup(cluster), {
      type: 'set_sign_in_code',
      email,
      codeHash,
      forStaff: true,
    })
    const isSet = reply.ok && reply.type === 'code_set'
    const recipient = isSet ? (reply.buyerId ?? reply.staffId) : undefined
    // After the response, so that its timing does not show whether the address is known.
    if (recipient !== undefined)
      setImmediate(() =>
        this.#mailCode(call, recipient, email, code, isSet && reply.staffId !== undefined).catch(
          (error: Error) => logger.warn('sign_in_code_not_sent', { reason: error.message }),
        ),
      )
    return reply
  }

  /** An address whose code would be refused is told how to sign in instead. */
  async #mailCode(
    call: Call,
    recipient: SubjectId,
    to: string,
    code: string,
    isStaff: boolean,
  ): Promise<void> {
    const { cluster, mailer } = this.#context
    const [person, holders, { settings }] = await Promise.all([
      cluster.read(reads.person, { buyerId: recipient }),
      cluster.read(reads.peopleByEmail, { email: to }),
      cluster.read(reads.house, { groupId: firstGroup(cluster) }),
    ])
    if (person === undefined && !isStaff) return
    const language = person?.language ?? 'en'

    if (!isStaff && holders.length > 0 && holders.every((one) => isClosedTo(this.#context, call, one, to))) {
      const { organisationName: organisation } = settings
      const advice = layOutMail({ language, organisation, ...closedAdvice[language] })
      await mailer?.send({ ...advice, to, fromName: organisation })
      return
    }
    await this.#mail?.send({
      recipient,
      to,
      code,
      lifeMs: limits.codeLifeMs,
      language,
      organisation: settings.organisationName,
    })
  }

  #hashCode(email: string, code: string): string {
    return this.#context.tokens.hashWithKey(`sign-in code\n${email}\n${code}`)
  }
}

const noMailAnswer = (): HttpAnswer =>
  problemAnswer('not_found', {
    detail:
      'sign-in by e-mail is off because no mail server is set (MARTILLO_SMTP_URL): ask the staff for a sign-in link',
  })
