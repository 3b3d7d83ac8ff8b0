/** The account at a certificate authority, and how a single server keeps it. */

import { readFile, rm } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { z } from 'zod'
import { jsonOf } from '../../lib/runtime/log-search.ts'
import { publishFile, streamOf, unlessAbsent } from '../backup/streams.ts'

/** The account's URL is kept with its key, because the library would look it up with a request that some authorities refuse. */
export const acmeAccount = z.object({ accountKey: z.string(), accountUrl: z.string() })
export type AcmeAccount = z.infer<typeof acmeAccount>

export interface AccountStore {
  load(): Promise<AcmeAccount | undefined>
  /** Resolves with the account to use, which is another one if somebody else saved theirs first. */
  save(account: AcmeAccount): Promise<AcmeAccount>
  /** Forgets an account that the authority no longer accepts. */
  forget(account: AcmeAccount): Promise<void>
}

export const findAccountFile = (certificateFile: string): string =>
  join(dirname(certificateFile), 'account.json')

export function keepAccountInFile(path: string): AccountStore {
  return {
    async load() {
      const text = await readFile(path, 'utf8').catch(unlessAbsent)
      return acmeAccount.safeParse(jsonOf(text ?? '')).data
    },
    async save(account) {
      await publishFile(path, streamOf(Buffer.from(JSON.stringify(account))), { replace: true })
      return account
    },
    forget: () => rm(path, { force: true }),
  }
}
