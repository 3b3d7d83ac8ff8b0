/** Orders one certificate from an ACME authority (RFC 8555) with the HTTP-01 challenge, and explains a failure. */

import { dirname } from 'node:path'
import acme from 'acme-client'
import { checkCertificates } from '../../lib/runtime/certificates.ts'
import { limitRequests } from '../../lib/runtime/request-deadline.ts'
import { ClusterError } from '../../state-cluster/index.ts'
import { createFolder, publishFile, streamOf } from '../backup/streams.ts'
import type { AccountStore, AcmeAccount } from './account.ts'
import { RetryAfter } from './retry-after.ts'

// The library's own retries wait silently, for days after a rate limit, and lose the cause of a network error.
acme.axios.interceptors.request.clear()
acme.axios.interceptors.response.clear()

/** RFC 8555 sets no limit. An authority does its slow work while the client polls, so each response is quick. */
const timeoutMs = 30_000
acme.axios.defaults.timeout = timeoutMs
// That timeout begins again with every byte of a response.
limitRequests((request) => String(request.getHeader('user-agent')).startsWith('node-acme-client/'), timeoutMs)

const accountGone = /account.*(not found|not exist|deactivated)/i
const backoff = { backoffMin: 500, backoffMax: 10_000, backoffAttempts: 15 }

export interface Order {
  readonly domain: string
  /** A second name, which points to this member alone. */
  readonly memberDomain: string | undefined
  readonly directoryUrl: string
  /** Receives the certificate and its key. */
  readonly file: string
  readonly accounts: AccountStore
  /** The responses that the HTTP port must give, by token. */
  readonly challenges: Map<string, string>
  /** Hands a response to the other members. Absent for a single server. */
  readonly announce: ((token: string, response: string) => Promise<void>) | undefined
}

/** Rejects with an error whose message says what to do, and whose `retryAfterMs` is the wait that the authority asked for. */
export async function orderCertificate(order: Order): Promise<void> {
  const { accounts, announce, challenges, directoryUrl, domain, file, memberDomain } = order
  const retryAfter = new RetryAfter()
  let account: AcmeAccount | undefined
  try {
    await createFolder(dirname(file))
    account = (await accounts.load()) ?? (await registerAccount(order))

    const client = new acme.Client({ ...backoff, directoryUrl, ...account })
    const [key, csr] = await acme.crypto.createCsr(
      { altNames: memberDomain === undefined ? [domain] : [domain, memberDomain] },
      await acme.crypto.createPrivateEcdsaKey(),
    )
    const cert = await client.auto({
      csr,
      challengePriority: ['http-01'],
      // Behind NAT, a machine often cannot reach its own public address.
      skipChallengeVerification: true,
      async challengeCreateFn(_, { token }, response) {
        challenges.set(token, response)
        await announce?.(token, response)
      },
      challengeRemoveFn: async (_, { token }) => challenges.delete(token),
    })
    checkCertificates({ cert, key: String(key) })
    await publishFile(file, streamOf(Buffer.from(`${cert}\n${key}`)), { replace: true })
  } catch (cause) {
    const reason = (cause as Error).message.replace(/\p{C}/gu, ' ').slice(0, 400)
    // The next attempt registers again.
    if (account !== undefined && accountGone.test(reason)) await accounts.forget(account)
    const error = new Error(`${advise(cause as Error, order)} (${reason})`, { cause })
    throw Object.assign(error, { retryAfterMs: retryAfter.remainingMs })
  } finally {
    retryAfter.end()
  }
}

/** Ends an account for good, with its authorisations. Its certificates stay valid. */
export async function deactivateAccount(directoryUrl: string, account: AcmeAccount): Promise<void> {
  const client = new acme.Client({ ...backoff, directoryUrl, ...account })
  await client.updateAccount({ status: 'deactivated' }).catch((error: Error) => {
    if (!accountGone.test(error.message)) throw error
  })
}

async function registerAccount({ accounts, directoryUrl }: Order): Promise<AcmeAccount> {
  const accountKey = String(await acme.crypto.createPrivateEcdsaKey())
  const client = new acme.Client({ ...backoff, directoryUrl, accountKey })
  await client.createAccount({ termsOfServiceAgreed: true })
  return await accounts.save({ accountKey, accountUrl: client.getAccountUrl() })
}

/** The library passes on only the text of the authority's problem, not its type. */
function advise(error: Error, order: Order): string {
  const { announce, directoryUrl, file, memberDomain } = order
  if (error instanceof ClusterError)
    return "The members' account at the certificate authority cannot be read without a majority. Start the other members."
  if ('isAxiosError' in error)
    return `The certificate authority at ${new URL(directoryUrl).host} cannot be reached. Check this machine's internet connection and clock.`
  if ('syscall' in error) return `Make sure that Martillo can write to ${dirname(file)}.`

  const isOwnName = memberDomain !== undefined && error.message.split(/[^\w.-]+/).includes(memberDomain)
  const domain = isOwnName ? memberDomain : order.domain
  const text = error.message.replaceAll(domain, '').replace(/acme-challenge\/\S+/g, '')
  if (/too many|rate.?limit/i.test(text))
    return 'The certificate authority limits requests for this name. Wait, or use another name.'
  if (/\bCAA\b/.test(text))
    return `A CAA record of ${domain} forbids this authority. Change that record at your DNS provider.`
  if (/DNS problem|NXDOMAIN|resolve|no valid A/i.test(text))
    return `${domain} is not in the DNS. At your DNS provider, add an A record with this machine's public address.`
  if (/connect|timeout|deadline/i.test(text) && announce !== undefined && !isOwnName)
    return `Port 80 of ${domain} cannot be reached. If a member is down, remove its address from that name. Otherwise open ports 80 and 443 on every member.`
  if (/connect|timeout|deadline/i.test(text))
    return `Port 80 of ${domain} cannot be reached. Open ports 80 and 443 in every firewall, and check that the name points to this machine.`
  if (/invalid response|non-200|key authorization/i.test(text))
    return `Another web server responds for ${domain}. Point its A and AAAA records to this machine.`
  return `The certificate authority refused ${domain}. Check the spelling, and use a public name that you own.`
}
