/**
 * What members share so that each can obtain its own certificate for the public name: one account at the authority,
 * and the responses to its challenges, which may arrive at any member.
 *
 * A member responds only to challenges that another member has announced. It could compute the response to any token from
 * the account's key, but then anybody who has learned that key could obtain certificates.
 *
 * Source: docs/reference/spec.md MEMBERS15.
 */
import { z } from 'zod'
import { scaleTimeout } from '../../lib/wire/timing.ts'
import { type AccountStore, type AcmeAccount, acmeAccount } from '../certificates/account.ts'
import type { CertificateSharing } from '../certificates/certificate-keeper.ts'
import { decodeJson, encodeJson } from './calls.ts'
import type { RunningMember } from './running-member.ts'

const announceTimeoutMs = 3_000
/** Longer than an order takes. */
const challengeLifeMs = 15 * 60_000

const challenge = z.object({ token: z.string(), response: z.string() })
/** By the authority's directory, so that a trial with a staging authority has an account of its own. */
const accounts = z.record(z.string(), z.object({ account: acmeAccount, removals: z.int() }))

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
    shareAccount: (directoryUrl, own) => shareAccount(member, directoryUrl, own),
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

/**
 * Keeps the account in the shared record. After a removal it counts as absent, so the next order registers one that
 * the removed member does not know. `own` has the account of a member that was a single server before.
 */
export function shareAccount(
  member: Pick<RunningMember, 'file' | 'share'>,
  directoryUrl: string,
  own: AccountStore,
): AccountStore {
  const part = member.share('acme', accounts)
  // Node ids start at 1, and are never reused.
  const countRemovals = (): number => member.file.nextNodeId - 1 - member.file.members.length

  function findCurrent(all: z.infer<typeof accounts> | undefined): AcmeAccount | undefined {
    const saved = all?.[directoryUrl]
    return saved !== undefined && saved.removals >= countRemovals() ? saved.account : undefined
  }

  async function save(account: AcmeAccount): Promise<AcmeAccount> {
    const entry = { account, removals: countRemovals() }
    const all = await part.change((old) => (findCurrent(old) ? old : { ...old, [directoryUrl]: entry }))
    return findCurrent(all) ?? account
  }

  return {
    save,
    async load() {
      // The last known value needs no majority.
      const shared = findCurrent(part.value) ?? findCurrent(await part.read())
      if (shared !== undefined || countRemovals() > 0) return shared

      const earlier = await own.load()
      return earlier && (await save(earlier))
    },
    async forget(account) {
      await own.forget(account)
      await part.change((all = {}) => {
        const kept = Object.entries(all).filter(
          ([, saved]) => saved.account.accountUrl !== account.accountUrl,
        )
        return Object.fromEntries(kept)
      })
    },
  }
}
