/**
 * Sets up a server's token handling from its settings and data folder.
 *
 * The signing key comes from the settings, or else from a file in the data folder that is watched for
 * changes. The operator's token in that folder is kept valid for this server. Rejects with `SecretFileError`.
 * Source: docs/internals/spec.md AUTH.
 */

import { join } from 'node:path'
import { followChanges } from '../../../lib/runtime/changes.ts'
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { Logger } from '../../../lib/runtime/logger.ts'
import type { OutsideCalls } from '../../../lib/runtime/outside-calls.ts'
import { momentOf, type ServerConfig } from '../config.ts'
import { type Authority, type HouseSecrets, Tokens } from './auth.ts'
import { fromFile, fromUrl } from './key-source.ts'
import { roleMapping } from './outside.ts'
import { keepOperatorToken, keepSecret, operatorFile, readSecrets, secretFile } from './secrets.ts'

export interface TokenOptions {
  readonly config: ServerConfig
  readonly clock: Clock
  readonly logger: Logger
  readonly outside?: OutsideCalls | undefined
}

export interface OpenedTokens {
  readonly tokens: Tokens
  /**
   * Watches the key file, and calls `changed` after loading a new key. Returns the function that stops
   * watching.
   */
  readonly follow: (changed: () => void) => () => void
}

export async function openTokens(options: TokenOptions): Promise<OpenedTokens> {
  const { config, clock, logger } = options
  const secrets = givenSecrets(config) ?? (await keepSecret(join(config.dataDir, secretFile), logger))
  const { other } = secrets
  if (other !== undefined) {
    const until = new Date(other.untilMs).toISOString()
    const event = other.untilMs > clock.nowMs() ? 'token_secret_other_counts' : 'token_secret_other_over'
    logger.info(event, { until })
  }
  const authority = authorityOf(config, options.outside)
  if (config.jwksUrl !== undefined && isExposed(config.jwksUrl))
    logger.warn('authority_keys_unprotected', { url: config.jwksUrl })
  if (authority?.isAudienceRequired === false)
    logger.warn('authority_audience_unchecked', {
      reason:
        'tokens that the identity provider issued for other applications may be accepted; set MARTILLO_AUTHORITY_AUDIENCE (for Cognito, to the app client id) and remove MARTILLO_TOKEN_AUDIENCE_REQUIRED=false',
    })
  const tokens = new Tokens({
    ...secrets,
    audience: config.tokenAudience,
    ...(authority === undefined ? {} : { authority }),
    providerSellersAreStaff: config.tokenSellersAreStaff,
    toleranceSeconds: config.tokenToleranceSeconds,
    cacheMax: config.tokensCachedMax,
    clock,
    logger,
  })
  await tokens.start()
  await keepOperatorToken(join(config.dataDir, operatorFile), tokens, clock.nowMs())
  return { tokens, follow: (changed) => followSecrets(options, { tokens, secrets, changed }) }
}

function followSecrets(
  { config, clock, logger }: TokenOptions,
  opened: { readonly tokens: Tokens; readonly secrets: HouseSecrets; readonly changed: () => void },
): () => void {
  const { tokens, secrets, changed } = opened
  if (config.jwtSecret !== undefined) return () => undefined
  return followChanges(secrets, {
    clock,
    read: () => readSecrets(join(config.dataDir, secretFile)),
    async take(next) {
      tokens.useSecrets(next)
      changed()
      logger.info('token_secret_changed')
      // The new key is already in use, so failing to write the operator's token is only a warning.
      await keepOperatorToken(join(config.dataDir, operatorFile), tokens, clock.nowMs()).catch((error) =>
        logger.warn('operator_token_unusable', { error }),
      )
    },
    refused: (error) => logger.warn('token_secret_unusable', { error }),
  })
}

/** Returns the keys from the settings, or undefined if none is configured. */
function givenSecrets(config: ServerConfig): HouseSecrets | undefined {
  const { jwtSecret, jwtSecretOther, jwtSecretOtherUntil } = config
  if (jwtSecret === undefined) return undefined
  const secret = Buffer.from(jwtSecret, 'base64url')
  if (jwtSecretOther === undefined || jwtSecretOtherUntil === undefined) return { secret }
  const untilMs = momentOf(jwtSecretOtherUntil) ?? 0
  return { secret, other: { secret: Buffer.from(jwtSecretOther, 'base64url'), untilMs } }
}

/**
 * Whether the keys are fetched over plain HTTP from another machine, so that an attacker could replace them.
 */
function isExposed(url: string): boolean {
  const { protocol, hostname } = new URL(url)
  return protocol === 'http:' && !/^(localhost|127\.\d+\.\d+\.\d+|\[::1\])$/.test(hostname)
}

/** Returns the identity provider from the settings, or undefined if none is configured. */
function authorityOf(config: ServerConfig, outside: OutsideCalls | undefined): Authority | undefined {
  const { jwksUrl, jwksFile, tokenIssuer } = config
  if (tokenIssuer === undefined || (jwksUrl === undefined && jwksFile === undefined)) return undefined
  const load = jwksUrl === undefined ? fromFile(jwksFile as string) : fromUrl(jwksUrl)
  return {
    load: (signal) => outside?.watch('identity provider', load(signal), 'keys') ?? load(signal),
    isAtHand: jwksUrl === undefined,
    issuer: tokenIssuer,
    audience: config.authorityAudience ?? config.tokenAudience,
    isAudienceRequired: config.tokenAudienceRequired,
    isAudienceExplicit: config.authorityAudience !== undefined,
    rolesClaim: config.tokenRolesClaim,
    roles: roleMapping(config.tokenRoles),
  }
}
