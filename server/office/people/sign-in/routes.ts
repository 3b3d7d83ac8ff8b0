/**
 * Handlers that sign a browser in: one-time codes and OpenID Connect.
 *
 * The code that `martillo start` prints lives in the memory of one server, because it works only on that machine. For
 * links that work anywhere, see sign-in-links.ts.
 * Invariant: a code gives its token at most once; roles of a single sign-on come only from `tokenRoles`.
 * Source: docs/internals/spec.md SIGNIN1, SIGNIN2.
 */

import { randomBytes } from 'node:crypto'
import type { Clock } from '../../../../lib/runtime/clock.ts'
import type { Drill } from '../../../../lib/runtime/drill.ts'
import type { Logger } from '../../../../lib/runtime/logger.ts'
import type { OutsideCalls } from '../../../../lib/runtime/outside-calls.ts'
import type { SignInMethodsBody } from '../../../../protocol/http/page-answers.ts'
import { nameLengthMax } from '../../../../protocol/limits.ts'
import { type Cluster, featureNameOf, knownFeatures, reads } from '../../../../state-cluster/index.ts'
import { awaitRevoked, firstGroup, isRevoked } from '../../../engine/access/revoked.ts'
import { bearerToken, type Tokens } from '../../../engine/auth/auth.ts'
import { type ClientLimits, isLocal } from '../../../engine/auth/client-limits.ts'
import type { Provider } from '../../../engine/auth/oidc.ts'
import { outsideRoles, outsideSubject, roleMapping } from '../../../engine/auth/outside.ts'
import type { ServerConfig } from '../../../engine/config.ts'
import { jsonAnswer, problemAnswer, rateAnswer } from '../../../engine/http/answers.ts'
import type { Call, Handlers } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import type { Texts } from '../../texts/texts.ts'
import type { EmailSignIn } from './email-sign-in.ts'
import { linkHandlers, redeemLink, signInCodeMsMax } from './sign-in-links.ts'

/** One-time codes for operators that a server keeps in memory. The oldest is dropped. */
const signInCodesMax = 100

interface SignInContext {
  /** Present if the after-sale services are on. */
  readonly orderDesk?: unknown
  readonly isDemo?: boolean
  readonly config: ServerConfig
  readonly clientLimits: ClientLimits
  readonly clock: Clock
  readonly cluster: Cluster
  readonly drill?: Drill | undefined
  readonly emailSignIn: EmailSignIn
  readonly logger: Logger
  readonly texts: Texts
  readonly tokens: Tokens
  readonly outside?: OutsideCalls | undefined
}

const listTextLinks = ({ textsPrivacyUrl, textsTermsUrl }: ServerConfig) => ({
  ...(textsPrivacyUrl && { textsPrivacyUrl }),
  ...(textsTermsUrl && { textsTermsUrl }),
})

export function signInHandlers(context: SignInContext) {
  const { oidcClientId } = context.config
  return {
    showSignInMethods: async ({ cluster }) => {
      const { features, settings } = await cluster.read(reads.house, { groupId: firstGroup(cluster) })
      const { organisationName: name, timeZone = 'UTC', requiredContact: required = [] } = settings
      return jsonAnswer(200, {
        registration: context.config.registrationOpen,
        oidc: oidcClientId !== undefined,
        email: context.config.smtpUrl !== undefined,
        ...(context.texts.isOn && { texts: true }),
        ...listTextLinks(context.config),
        ...(context.config.stripeKey !== undefined && { cards: true }),
        ...(context.orderDesk !== undefined && { orders: true }),
        ...(context.isDemo && { demo: true }),
        required,
        ...(context.config.publicUrl !== undefined && { publicUrl: context.config.publicUrl }),
        organisation: {
          ...(name !== undefined && { name }),
          timeZone,
          ...(settings.publicContact && { contact: settings.publicContact }),
          ...(settings.organisationKind && { kind: settings.organisationKind }),
          ...(settings.logo && { logo: settings.logo }),
          ...(settings.colour && { colour: settings.colour }),
          currency: settings.currency ?? context.config.defaultCurrency,
        },
        ...(context.drill?.isOn === true && { drill: true }),
        ...(context.drill?.reason === 'replaced' && { replaced: true }),
        ...(knownFeatures.some((one) => !features.includes(one)) && { upgradeWaits: true }),
        // During an upgrade, a page of the previous release asks about that release's features too.
        featuresOn: features.map(featureNameOf),
      } satisfies SignInMethodsBody)
    },
    startEmailSignIn: (call, body) => context.emailSignIn.start(call, body),
    ...linkHandlers(context),
    ...codeHandlers(context),
    ...oidcHandlers(context),
  } satisfies Partial<Handlers>
}

function codeHandlers(context: SignInContext) {
  const { clientLimits, clock, tokens } = context
  const codes = new Map<string, { readonly token: string | undefined; readonly expiresAt: number }>()
  return {
    createSignInCode: ({ request }) => {
      const [oldest = ''] = codes.keys()
      if (codes.size >= signInCodesMax) codes.delete(oldest)
      const code = randomBytes(32).toString('base64url')
      const expiresAt = clock.nowMs() + signInCodeMsMax
      codes.set(code, { token: bearerToken(request.header('authorization')), expiresAt })
      return jsonAnswer(201, { code, expiresAt })
    },
    redeemSignInCode: async ({ address, request }, { code }) => {
      if (!codes.has(code)) {
        // Each attempt costs a command.
        const waitMs = clientLimits.registration(undefined, address, clock.monotonicMs())
        if (waitMs > 0) return rateAnswer(waitMs)
        const signedIn = await redeemLink(context, code)
        if (signedIn !== undefined) return jsonAnswer(200, signedIn)
      }
      const found = isLocal(request) ? codes.get(code) : undefined
      if (found === undefined || clock.nowMs() >= found.expiresAt)
        return problemAnswer('token_invalid', {
          detail:
            'this sign-in link was already used, has expired, or was opened on another machine: ask the staff for a new one, or run `martillo sign-in`',
        })
      codes.delete(code)
      const check = await tokens.verify(found.token ?? '')
      if (!check.ok)
        return problemAnswer('token_invalid', {
          detail: `the link no longer works, because ${check.message}: get a new one with \`martillo sign-in\``,
        })
      return jsonAnswer(200, { token: found.token })
    },
  } satisfies Partial<Handlers>
}

function oidcHandlers({ clientLimits, clock, cluster, config, logger, outside, tokens }: SignInContext) {
  let discovered: Promise<Provider> | undefined

  /** Only code and message are logged: the cause of such an error can hold tokens. */
  function failed(error: Error & { readonly error?: unknown }): undefined {
    logger.warn('oidc_failed', { reason: error.message, code: String(error.error ?? '').slice(0, 64) })
  }

  async function withProvider(
    call: Call,
    use: (provider: Provider) => Promise<HttpAnswer>,
  ): Promise<HttpAnswer> {
    if (config.oidcClientId === undefined)
      return problemAnswer('not_found', { detail: 'single sign-on is off: set MARTILLO_OIDC_CLIENT_ID' })
    // Each call can cost the provider a request.
    const waitMs = clientLimits.registration(undefined, call.address, clock.monotonicMs())
    if (waitMs > 0) return rateAnswer(waitMs)
    discovered ??= import('../../../engine/auth/oidc.ts').then(({ discover }) =>
      discover(config, logger, outside),
    )
    const provider = await discovered.catch(failed)
    if (provider !== undefined) return await use(provider)
    discovered = undefined
    return problemAnswer('unavailable', {
      detail: 'the identity provider cannot be reached: try again later',
    })
  }

  return {
    startOidc: (call) => withProvider(call, async (provider) => jsonAnswer(200, await provider.start())),
    finishOidc: (call, response) =>
      withProvider(call, async (provider) => {
        const claims = (await provider.finish(response).catch(failed)) ?? {}
        const subject = outsideSubject(claims['sub'])
        if (subject === undefined)
          return problemAnswer('token_invalid', {
            detail: 'the identity provider did not confirm the sign-in: please sign in again',
          })
        const startedMs = clock.nowMs()
        // `auth_time` is when the person last logged in at the provider. Not every provider reports it.
        const { auth_time: loggedIn } = claims
        const issuedAtMs = typeof loggedIn === 'number' ? loggedIn * 1000 : startedMs
        if (isRevoked(await awaitRevoked(cluster), { subject, issuedAtMs }))
          return problemAnswer('token_invalid', {
            detail:
              'access was revoked after your last login: sign out at the identity provider, then sign in again',
          })
        const roles = outsideRoles(claims, config.tokenRolesClaim, roleMapping(config.tokenRoles))
        const { token } = await tokens.issue(subject, roles, config.oidcSessionSeconds, startedMs)
        logger.info('oidc_signed_in', { subject, roles })
        const { name } = claims
        return jsonAnswer(200, {
          token,
          ...(typeof name === 'string' && { name: name.slice(0, nameLengthMax) }),
        })
      }),
  } satisfies Partial<Handlers>
}
