/**
 * What members share so that each can obtain its own certificate for the public name: one account at the authority,
 * and the responses to its challenges, which may arrive at any member.
 *
 * A member responds only to challenges that another member has announced. It could compute the response to any token from
 * the account's key, but then a removed member, which knows that key, could go on obtaining certificates.
 *
 * Source: docs/reference/spec.md MEMBERS15.
 */
import { z } from 'zod'
import { scaleTimeout } from '../../lib/wire/timing.ts'
import { type AccountStore, type AcmeAccount, acmeAccount } from '../domain/account.ts'
import type { CertificateSharing } from '../domain/certificate-keeper.ts'
import { decodeJson, encodeJson } from './calls.ts'
import type { SharedPart } from './member.ts'
import type { RunningMember } from './running-member.ts'

const announceTimeoutMs = 3_000
/** Longer than an order takes. */
const challengeLifeMs = 15 * 60_000

const challenge = z.object({ token: z.string(), response: z.string() })
/** By the authority's directory, so that a trial with a staging authority has an account of its own. */
const accounts = z.record(z.string(), acmeAccount)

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
    shareAccount: (directoryUrl, own) => shareAccount(member.share('acme', accounts), directoryUrl, own),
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

/** `own` has the account of a member that was a single server before. It becomes the shared one if there is none yet. */
function shareAccount(
  part: SharedPart<z.infer<typeof accounts>>,
  directoryUrl: string,
  own: AccountStore,
): AccountStore {
  async function save(account: AcmeAccount): Promise<AcmeAccount> {
    const saved = await part.change((all) => ({ [directoryUrl]: account, ...all }))
    return saved?.[directoryUrl] ?? account
  }

  return {
    save,
    async load() {
      // The last known value needs no majority.
      const shared = part.value?.[directoryUrl] ?? (await part.read())?.[directoryUrl]
      if (shared !== undefined) return shared

      const earlier = await own.load()
      return earlier && (await save(earlier))
    },
    async forget(account) {
      await own.forget(account)
      await part.change((all = {}) => {
        const kept = Object.entries(all).filter(([, { accountUrl }]) => accountUrl !== account.accountUrl)
        return Object.fromEntries(kept)
      })
    },
  }
}
