/**
 * The state of cancel-on-disconnect sessions, indexed by account and by the server ("gateway") that holds the
 * connection. The commands are in sessions.ts.
 *
 * Invariant: an epoch of a session is given out once, and a session that is over has no orders and gets none.
 * Source: docs/internals/spec.md ORDER5, ORDER6.
 */

import { count, flag, type Plain, record, text } from '../../../../lib/wire/codec.ts'
import type { ServerId } from '../../../../protocol/ids.ts'
import { Stored } from '../../core/changes.ts'
import { keys, type TouchedKeys } from '../../core/keys.ts'
import type { Account } from './order.ts'

export const sessionKind = 101

/** key: ordinal of the account, `.`, number of the session */
export const sessionRow = record('session', {
  epoch: count,
  isOver: flag,
  /** Empty: no gateway holds it. */
  serverId: text<ServerId>(),
  serverEpoch: count,
})

export class Session extends Stored {
  readonly account: Account
  readonly number: number
  epoch = 0
  isOver = true
  serverId = '' as ServerId
  serverEpoch = 0

  constructor(account: Account, number: number) {
    super()
    this.account = account
    this.number = number
  }

  reportKeys(touched: TouchedKeys): void {
    touched.add(keys.exchange)
  }

  rowKind(): number {
    return sessionKind
  }

  rowKey(): string {
    return `${this.account.rowKey()}.${this.number}`
  }

  rowValue(): readonly Plain[] {
    return [this.epoch, this.isOver, this.serverId, this.serverEpoch]
  }
}

export class Sessions {
  private readonly byAccount = new Map<Account, (Session | undefined)[]>()
  /** The open sessions, by gateway and its epoch. */
  private readonly byName = new Map<string, Set<Session>>()

  get gatewayCount(): number {
    return this.byName.size
  }

  find(account: Account, number: number): Session | undefined {
    return this.byAccount.get(account)?.[number]
  }

  add(session: Session): void {
    const { account, number } = session
    const own = this.byAccount.get(account) ?? []
    own[number] = session
    this.byAccount.set(account, own)
  }

  /** In the order of their rows. */
  sorted(): Session[] {
    const all = [...this.byAccount.values()].flat()
    return inOrder(all.filter((session) => session !== undefined))
  }

  /** Reindexes a session after a change. `before` is its previous `gatewayOf`. */
  move(session: Session, before: string): void {
    const old = this.byName.get(before)
    old?.delete(session)
    if (old?.size === 0) this.byName.delete(before)
    if (session.isOver || session.serverId === '') return
    const name = gatewayOf(session)
    const sessions = this.byName.get(name)
    if (sessions === undefined) this.byName.set(name, new Set([session]))
    else sessions.add(session)
  }

  /** Returns the sessions whose gateway is gone, in row order. Costs O(gateways) if no gateway is gone. */
  lost(isThere: (serverId: ServerId, epoch: number) => boolean): readonly Session[] {
    const lost: Session[] = []
    for (const sessions of this.byName.values()) {
      const [first] = sessions
      if (first !== undefined && !isThere(first.serverId, first.serverEpoch)) lost.push(...sessions)
    }
    return inOrder(lost)
  }
}

const inOrder = (sessions: Session[]): Session[] =>
  sessions.sort((x, y) => x.account.ordinal - y.account.ordinal || x.number - y.number)

export const gatewayOf = ({ serverEpoch, serverId }: Session): string => `${serverEpoch} ${serverId}`
