/**
 * Keeps the members' accounts at certificate authorities in the shared record.
 *
 * An authority remembers for weeks that an account has proved a name. So an account that a removed member may know is
 * no longer used, and stays in the record until the authority has deactivated it.
 *
 * Source: docs/internals/spec.md MEMBERS15; RFC 8555, 7.3.6.
 */
import { z } from 'zod'
import { type AccountStore, type AcmeAccount, acmeAccount } from '../certificates/account.ts'
import type { Member, SharedPart } from './member.ts'
import { countRemovals, type Roster, rosterPart, rosterSchema } from './roster.ts'

/** An account, and the roster's counts when it was saved. */
const entrySchema = z.object({ account: acmeAccount, removals: z.int(), keyRemovals: z.int().optional() })
type Entry = z.infer<typeof entrySchema>

/** The account in use is under the URL of its authority's directory. Any other adds a space and its own URL. */
type Entries = Record<string, Entry>

export class SharedAccounts implements AccountStore {
  readonly #part: SharedPart<Entries>
  readonly #roster: SharedPart<Roster>
  readonly #directoryUrl: string
  readonly #own: AccountStore
  #isOwnShared = false

  /** `own` has the account of a member that was a single server before. */
  constructor(member: Pick<Member, 'share'>, directoryUrl: string, own: AccountStore) {
    this.#part = member.share('acme', z.record(z.string(), entrySchema))
    this.#roster = member.share(rosterPart, rosterSchema)
    this.#directoryUrl = directoryUrl
    this.#own = own
  }

  async load(): Promise<AcmeAccount | undefined> {
    // The last known value needs no majority.
    const known = this.#findCurrent(this.#part.value)
    if (known !== undefined) return known

    await this.shareOwn()
    return this.#findCurrent(await this.#part.read())
  }

  async save(account: AcmeAccount): Promise<AcmeAccount> {
    const all = await this.#part.change((before = {}) => {
      if (this.#findCurrent(before) !== undefined) return before
      const replaced = before[this.#directoryUrl]
      const kept = replaced === undefined ? before : this.#addUnused(before, replaced)
      return { ...kept, [this.#directoryUrl]: { account, ...this.#readCounts() } }
    })
    return this.#findCurrent(all) ?? account
  }

  async forget(account: AcmeAccount): Promise<void> {
    if ((await this.#own.load())?.accountUrl === account.accountUrl) await this.#own.forget(account)
    await this.#part.change((all = {}) =>
      Object.fromEntries(
        Object.entries(all).filter(([, one]) => one.account.accountUrl !== account.accountUrl),
      ),
    )
  }

  /** Hands this member's earlier account to the others, who must be able to deactivate it without this member. */
  async shareOwn(): Promise<void> {
    const account = this.#isOwnShared ? undefined : await this.#own.load()
    if (account !== undefined) {
      const entry = { account, removals: 0 }
      await this.#part.change((all = {}) => {
        if (Object.values(all).some((one) => one.account.accountUrl === account.accountUrl)) return all
        return this.#directoryUrl in all
          ? this.#addUnused(all, entry)
          : { ...all, [this.#directoryUrl]: entry }
      })
      if (this.#isExposed(entry)) await this.#own.forget(account)
    }
    this.#isOwnShared = true
  }

  /** Calls `deactivate` for each account that a removed member may know, and forgets the account if that succeeds. */
  async retire(deactivate: (directoryUrl: string, account: AcmeAccount) => Promise<boolean>): Promise<void> {
    for (const [name, entry] of Object.entries(this.#part.value ?? {})) {
      const [directoryUrl = ''] = name.split(' ')
      if (this.#isExposed(entry) && (await deactivate(directoryUrl, entry.account)))
        await this.forget(entry.account)
    }
  }

  #addUnused(all: Entries, entry: Entry): Entries {
    return { ...all, [`${this.#directoryUrl} ${entry.account.accountUrl}`]: entry }
  }

  #findCurrent(all: Entries | undefined): AcmeAccount | undefined {
    const entry = all?.[this.#directoryUrl]
    return entry === undefined || this.#isExposed(entry) ? undefined : entry.account
  }

  /** An account that was saved between a removal and the change of the key serves only until that change. */
  #isExposed({ keyRemovals = 0, removals }: Entry): boolean {
    const present = this.#readCounts()
    return removals < present.removals || keyRemovals < present.keyRemovals
  }

  #readCounts(): { readonly removals: number; readonly keyRemovals: number } {
    const roster = this.#roster.value
    return {
      removals: roster === undefined ? 0 : countRemovals(roster),
      keyRemovals: roster?.keyRemovals ?? 0,
    }
  }
}
