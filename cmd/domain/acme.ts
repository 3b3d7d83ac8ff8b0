/** Orders one certificate from an ACME authority (RFC 8555) with the HTTP-01 challenge, and explains a failure. */

import { readFile, rm } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import acme from 'acme-client'
import { z } from 'zod'
import { checkCertificates } from '../../lib/runtime/certificates.ts'
import { jsonOf } from '../../lib/runtime/log-search.ts'
import { unlessAbsent } from '../backup/snapshot.ts'
import { createFolder, publishFile, streamOf } from '../backup/streams.ts'
import { RetryAfter } from './retry-after.ts'

// The library's own retries wait silently, for days after a rate limit, and lose the cause of a network error.
acme.axios.interceptors.request.clear()
acme.axios.interceptors.response.clear()
acme.axios.defaults.timeout = 30_000

export interface Order {
  readonly domain: string
  readonly directoryUrl: string
  /** Receives the certificate and its key. The account's key is kept beside it. */
  readonly file: string
  /** The responses that the HTTP port must give, by token. */
  readonly challenges: Map<string, string>
}

/** Rejects with an error whose message says what to do, and whose `retryAfterMs` is the wait that the authority asked for. */
export async function orderCertificate(order: Order): Promise<void> {
  const { challenges, directoryUrl, domain, file } = order
  const accountFile = join(dirname(file), 'account.json')
  const retryAfter = new RetryAfter()
  try {
    const client = await openAccount(accountFile, directoryUrl)
    const [key, csr] = await acme.crypto.createCsr(
      { altNames: [domain] },
      await acme.crypto.createPrivateEcdsaKey(),
    )
    const cert = await client.auto({
      csr,
      challengePriority: ['http-01'],
      // Behind NAT, a machine often cannot reach its own public address.
      skipChallengeVerification: true,
      challengeCreateFn: async (_, { token }, response) => challenges.set(token, response),
      challengeRemoveFn: async (_, { token }) => challenges.delete(token),
    })
    checkCertificates({ cert, key: String(key) })
    await publishFile(file, streamOf(Buffer.from(`${cert}\n${key}`)), { replace: true })
  } catch (cause) {
    const reason = (cause as Error).message.replace(/\p{C}/gu, ' ').slice(0, 400)
    // The next attempt registers again.
    if (/account.*(not found|not exist|deactivated)/i.test(reason)) await rm(accountFile, { force: true })
    const error = new Error(`${advise(cause as Error, order)} (${reason})`, { cause })
    throw Object.assign(error, { retryAfterMs: retryAfter.remainingMs })
  } finally {
    retryAfter.end()
  }
}

const savedAccount = z.object({ accountKey: z.string(), accountUrl: z.string() })

/** The account's URL is kept with its key, because the library would look it up with a request that some authorities refuse. */
async function openAccount(path: string, directoryUrl: string): Promise<acme.Client> {
  const options = { directoryUrl, backoffMin: 500, backoffMax: 10_000, backoffAttempts: 15 }
  const { data: saved } = savedAccount.safeParse(
    jsonOf((await readFile(path, 'utf8').catch(unlessAbsent)) ?? ''),
  )
  if (saved !== undefined) return new acme.Client({ ...options, ...saved })
  await createFolder(dirname(path))
  const accountKey = String(await acme.crypto.createPrivateEcdsaKey())
  const client = new acme.Client({ ...options, accountKey })
  await client.createAccount({ termsOfServiceAgreed: true })
  const account = JSON.stringify({ accountKey, accountUrl: client.getAccountUrl() })
  await publishFile(path, streamOf(Buffer.from(account)), { replace: true })
  return client
}

/** The library passes on only the text of the authority's problem, not its type. */
function advise(error: Error, { directoryUrl, domain, file }: Order): string {
  if ('isAxiosError' in error)
    return `The certificate authority at ${new URL(directoryUrl).host} cannot be reached. Check this machine's internet connection and clock.`
  if ('syscall' in error) return `Make sure that Martillo can write to ${dirname(file)}.`
  const text = error.message.replaceAll(domain, '').replace(/acme-challenge\/\S+/g, '')
  if (/too many|rate.?limit/i.test(text))
    return 'The certificate authority limits requests for this name. Wait, or use another name.'
  if (/\bCAA\b/.test(text))
    return `A CAA record of ${domain} forbids this authority. Change that record at your DNS provider.`
  if (/DNS problem|NXDOMAIN|resolve|no valid A/i.test(text))
    return `${domain} is not in the DNS. At your DNS provider, add an A record with this machine's public address.`
  if (/connect|timeout|deadline/i.test(text))
    return `Port 80 of ${domain} cannot be reached. Open ports 80 and 443 in every firewall, and check that the name points to this machine.`
  if (/invalid response|non-200|key authorization/i.test(text))
    return `Another web server responds for ${domain}. Point its A and AAAA records to this machine.`
  return `The certificate authority refused ${domain}. Check the spelling, and use a public name that you own.`
}
