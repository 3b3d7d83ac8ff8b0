/** Asks all members at once, for the files that they keep outside the log. Any two majorities share a member. */
import { type Clock, sleep } from '../../lib/runtime/clock.ts'
import { describeMembers } from './admin.ts'
import { CallError } from './calls.ts'
import type { KnownMember, Member } from './member.ts'

/** The part of a member that copying files needs. */
export type Peers = Pick<Member, 'name' | 'list' | 'call' | 'handle'> & {
  readonly cluster: Pick<Member['cluster'], 'survey'>
}

/** How long a majority waits for the remaining members, if it was asked to. */
const stragglersMs = 2_000

export interface Responses<Result> {
  /** By the member's name. */
  readonly results: ReadonlyMap<string, Result>
  readonly isMajority: boolean
}

export const listOthersUp = (member: Peers): readonly KnownMember[] =>
  member.list().filter(({ isUp, name }) => isUp && name !== member.name)

/**
 * Calls `ask` for every member, including this one. Resolves when a majority has succeeded, or when every member that
 * is up has responded. With `clock`, a majority also waits briefly for the other members that are up.
 */
export async function askMembers<Result>(
  member: Peers,
  ask: (name: string) => Promise<Result>,
  clock?: Clock,
): Promise<Responses<Result>> {
  const members = member.list()
  const results = new Map<string, Result>()
  const hasMajorityOf = (names: readonly string[]): boolean =>
    names.filter((name) => results.has(name)).length > names.length / 2
  const hasMajority = (): boolean => hasMajorityOf(members.map(({ name }) => name))

  const { promise: majority, resolve: onMajority } = Promise.withResolvers<void>()
  const calls = members.map(({ name }) =>
    ask(name).then(
      (result) => {
        results.set(name, result)
        if (hasMajority()) onMajority()
      },
      () => undefined,
    ),
  )

  // A member that seems to be down may have just returned, so it is asked too, but not waited for.
  const allUp = Promise.all(calls.filter((_, at) => members[at]?.isUp))
  const ended = new AbortController()
  await Promise.race([allUp, majority.then(() => clock && sleep(clock, stragglersMs, ended.signal))])
  ended.abort()
  if (hasMajority()) return { results, isMajority: true }

  // A member without a vote may be down without stopping bids, so it must not stop this either.
  const voters = describeMembers(members, await member.cluster.survey()).members.filter(({ votes }) => votes)
  return { results, isMajority: hasMajorityOf(voters.map(({ name }) => name)) }
}

export const lackMajority = (what: string): CallError =>
  new CallError('no_majority', `too few members are up to ${what}: try again when more are`)
