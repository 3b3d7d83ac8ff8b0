/**
 * Changes a person's details, and has their address warned of the change. The command that makes the change also queues the
 * warning, so neither a crash nor the mail server can lose it.
 *
 * Source: docs/internals/spec.md WARN1, PERMIT13.
 */
import type { MailerStatus } from '../../../lib/mail/mailer.ts'
import type { ServerId } from '../../../protocol/ids.ts'
import type { AccountChange } from '../../../protocol/office/account-warnings.ts'
import { findRehearsalOf } from '../../../protocol/sales/practice.ts'
import { type Command, type PersonView, type Reply, reads } from '../../../state-cluster/index.ts'
import { firstGroup } from '../../engine/access/revoked.ts'
import { owns } from '../../engine/auth/caller.ts'
import type { ServerConfig } from '../../engine/config.ts'
import { propose } from '../../engine/http/call-parts.ts'
import type { Call } from '../../engine/http/route.ts'
import { listOpenBooks } from './open-orders.ts'

type ContactCommand = Extract<Command, { readonly type: 'change_buyer' | 'register_buyer' }>
export type WarningRequest = NonNullable<ContactCommand['warns']>

interface WarningParts {
  readonly config: Pick<ServerConfig, 'serverId'>
  /** Returns `undefined` while no mail server is configured. */
  readonly findMailer: () => MailerStatus | undefined
  /** Counts a warning to an address that nobody has verified. `topic` names both. */
  readonly allowNotice: (call: Call, topic: string) => boolean
}

/** `to` holds the address, which is not always the one that the person has now. */
interface Planned {
  readonly change: AccountChange
  readonly to: PersonView
}

/** Any visitor or independent seller can enter an address, so the warnings to those are rate-limited until it is verified. */
const isTrusted = ({ emailStatus, isSellersEntry }: PersonView): boolean =>
  emailStatus === 'verified' || (emailStatus === 'vouched' && !isSellersEntry)

export class AccountWarnings {
  readonly #parts: WarningParts

  constructor(parts: WarningParts) {
    this.#parts = parts
  }

  /** Proposes a command that may replace an e-mail address or a postal address. Rejects with `ClusterError`. */
  async change(call: Call, command: ContactCommand): Promise<Reply> {
    const { buyerId, email, postalAddress } = command
    const isAddressGiven = (email ?? postalAddress) !== undefined
    const to = isAddressGiven ? await call.cluster.read(reads.person, { buyerId }) : undefined

    const planned: Planned[] = []
    if (to?.email !== undefined) {
      if ((email ?? to.email) !== to.email) planned.push({ change: 'replaced', to })
      const moves = postalAddress !== undefined && postalAddress !== (to.postalAddress ?? '')
      if (moves && (await listOpenBooks(call.cluster, to.id)).length > 0)
        planned.push({ change: 'postal', to })
    }
    return await this.#propose(call, command, planned)
  }

  /** Proposes a command that gives a person their earlier address back, and tells that address. Rejects with `ClusterError`. */
  restore(call: Call, command: ContactCommand, person: PersonView): Promise<Reply> {
    const { email } = command
    return this.#propose(call, command, email ? [{ change: 'restored', to: { ...person, email } }] : [])
  }

  /** `merge` must pass its argument on to `merge_records`. Rejects with `ClusterError`. */
  merge<Outcome>(
    [one, other]: readonly [PersonView, PersonView],
    merge: (warns: WarningRequest | undefined) => Promise<Outcome>,
  ): Promise<Outcome> {
    const people = one.email === other.email ? [] : [one, other]
    const planned = people.map((to) => ({ change: 'merged', to }) as const)
    return merge(this.#requestWarnings(planned))
  }

  #propose(call: Call, command: ContactCommand, planned: readonly Planned[]): Promise<Reply> {
    const { cluster, identity } = call
    const isOwn = owns(identity, command.buyerId)

    const allowed = planned.filter(
      ({ change, to }) => isTrusted(to) || this.#parts.allowNotice(call, `${change} ${to.email}`),
    )
    const warns = this.#requestWarnings(allowed)
    return propose(
      cluster,
      firstGroup(cluster),
      warns ? { ...command, warns: { ...warns, ...(isOwn && { isOwn }) } } : command,
    )
  }

  /** Returns `undefined` if nobody can be warned. */
  #requestWarnings(planned: readonly Planned[]): WarningRequest | undefined {
    const { config, findMailer } = this.#parts
    // A practice guest's address is that of a real person, whose account has not changed.
    const due = planned.filter(({ to }) => findRehearsalOf(to.id) === undefined)
    if (findMailer() === undefined || due.length === 0) return undefined

    return { serverId: config.serverId as ServerId, changes: due.map(({ change }) => change) }
  }
}
