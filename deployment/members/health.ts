/**
 * The one verdict on each member's health. The list of members, the cluster view, the metrics and the operators' mail
 * all take it from here.
 *
 * Source: docs/internals/spec.md MEMBERS21.
 */
import type { Metrics } from '../../lib/runtime/metrics.ts'
import type { MemberProblem, MemberVerdict } from '../../protocol/operating/members.ts'
import type { KnownMember } from './member.ts'

/** A member with one of these problems could not stand in for another. Any other problem is a warning. */
const faults: readonly string[] = [
  'down',
  'other_key',
  'disk_full',
  'disk_slow',
  'replica_stopped',
  'not_serving',
]

export type JudgedMember = KnownMember & MemberVerdict

export function judgeMembers(
  known: readonly KnownMember[],
  settings?: { listDiffering(name: string): string[] },
): JudgedMember[] {
  return known.map((member) => {
    const found: MemberProblem[] = listCodes(member).map((code) => ({ code }))
    const differing = settings?.listDiffering(member.name) ?? []
    if (differing.length > 0) found.push({ code: 'settings_differ', settings: differing })

    const worst = found.filter(({ code }) => faults.includes(code))
    const problems = [...new Set([...worst, ...found])]
    const severity = worst.length > 0 ? 'fault' : 'warning'
    return { ...member, health: problems.length === 0 ? 'well' : severity, problems }
  })
}

function listCodes({ condition, hasOtherKey, isServing, isUp }: KnownMember): readonly string[] {
  if (!isUp) return [hasOtherKey ? 'other_key' : 'down']
  return [...(condition?.problems ?? []), ...(isServing ? [] : ['not_serving'])]
}

/** How many more voters can fail before the majority is lost. A voter without a verdict counts as failed. */
export function countSpare(voters: readonly (MemberVerdict | undefined)[]): number {
  const working = voters.filter((one) => one !== undefined && one.health !== 'fault')
  return Math.max(0, working.length - Math.floor(voters.length / 2) - 1)
}

export function measureHealth(metrics: Metrics, judge: () => readonly JudgedMember[]): void {
  const count = (wanted: MemberVerdict['health']) => () =>
    judge().filter(({ health }) => health === wanted).length
  metrics.gauge({
    name: 'martillo_members_spare_items',
    help: 'Members that can still fail while bidding goes on.',
    read: () => countSpare(judge().filter(({ condition }) => condition?.votes !== false)),
  })
  metrics.gauge({
    name: 'martillo_members_fault_items',
    help: 'Members that are down, do not serve or replicate, or have a full or slow disk.',
    read: count('fault'),
  })
  metrics.gauge({
    name: 'martillo_members_warning_items',
    help: 'Members that work, but have little disk space, a wrong clock or other settings, or are called by another cluster.',
    read: count('warning'),
  })
}
