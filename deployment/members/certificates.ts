/**
 * What members share so that each can obtain its own certificate for the public name: one account at the authority,
 * and the responses to its challenges, which may arrive at any member.
 *
 * A member responds only to challenges that another member has announced. It could compute the response to any token from
 * the account's key, but then anybody who has learned that key could obtain certificates.
 *
 * Source: docs/internals/spec.md MEMBERS15.
 */

import { z } from 'zod'
import type { StartService } from '../../lib/runtime/services.ts'
import { scaleTimeout } from '../../lib/wire/timing.ts'
import type { ServerConfig } from '../../server/index.ts'
import { type AcmeAccount, findAccountFile, keepAccountInFile } from '../certificates/account.ts'
import type { CertificateSharing } from '../certificates/certificate-keeper.ts'
import type { DomainConfig } from '../certificates/settings.ts'
import { decodeJson, encodeJson } from './calls.ts'
import { loopService } from './link.ts'
import type { RunningMember } from './running-member.ts'
import { SharedAccounts } from './shared-accounts.ts'

const retireEveryMs = 1_000
const announceTimeoutMs = 3_000
/** Longer than an order takes. */
const challengeLifeMs = 15 * 60_000

const challenge = z.object({ token: z.string(), response: z.string() })

export function shareCertificates(member: RunningMember): CertificateSharing {
  const { timing } = member.parts
  const announced = new Map<string, { readonly response: string; readonly untilMs: number }>()
  member.handle('acme.challenge', async (body) => {
    const nowMs = timing.clock.monotonicMs()
    for (const [old, { untilMs }] of announced) if (untilMs <= nowMs) announced.delete(old)

    const { response, token } = challenge.parse(decodeJson(body))
    announced.set(token, { response, untilMs: nowMs + challengeLifeMs })
    return new Uint8Array()
  })

  return {
    shareAccount: (directoryUrl, own) => new SharedAccounts(member, directoryUrl, own),
    findResponse: (token) => announced.get(token)?.response,
    async announce(token, response) {
      // A member that is down cannot be asked by the authority either.
      const others = member.list().filter(({ isUp, name }) => isUp && name !== member.name)
      const options = { timeoutMs: scaleTimeout(timing, announceTimeoutMs) }
      const body = encodeJson({ token, response })
      await Promise.allSettled(others.map(({ name }) => member.call(name, 'acme.challenge', body, options)))
    },
  }
}

/** Starts the job that deactivates the accounts that a removed member knows. */
export async function startAccountRetirement(
  start: StartService,
  member: RunningMember,
  { domain, server }: { readonly domain: DomainConfig; readonly server: ServerConfig },
): Promise<void> {
  if (domain.domain === undefined) return
  const { logger, timing } = member.parts
  const own = keepAccountInFile(findAccountFile(server.serverTlsCert as string))
  const accounts = new SharedAccounts(member, domain.acmeDirectory, own)

  let retryAtMs = 0
  async function deactivate(directoryUrl: string, account: AcmeAccount): Promise<boolean> {
    try {
      const { deactivateAccount } = await import('../certificates/acme.ts')
      await deactivateAccount(directoryUrl, account)
      logger.info('acme_account_deactivated', { account: account.accountUrl })
      return true
    } catch (error) {
      retryAtMs = timing.clock.monotonicMs() + domain.acmeRetryMs
      logger.error('acme_account_still_active', {
        account: account.accountUrl,
        reason: (error as Error).message,
      })
      return false
    }
  }

  await start(
    loopService('certificate accounts', member.parts, retireEveryMs, async () => {
      await accounts.shareOwn()
      if (member.isActing() && timing.clock.monotonicMs() >= retryAtMs) await accounts.retire(deactivate)
    }),
  )
}
