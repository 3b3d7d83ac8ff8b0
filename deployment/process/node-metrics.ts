/** The metrics of a state node and of a link to it, whether they run as roles or in a member. */
import type { Metrics } from '../../lib/runtime/metrics.ts'
import type { CountLink, NodeGroupStatus, StateNode } from '../../state-cluster/index.ts'

export function measureNode(metrics: Metrics, node: () => StateNode | undefined): void {
  const sum = (figure: (group: NodeGroupStatus) => number) => () =>
    (node()?.groups() ?? []).reduce((total, group) => total + figure(group), 0)
  const gauges: readonly [name: string, help: string, read: () => number][] = [
    [
      'ready_ratio',
      '1 while this node leads, or knows the leader of, every group.',
      () => +(node()?.isReady() ?? false),
    ],
    ['leading_items', 'Groups that this node leads.', sum((group) => +group.isLeader)],
    ['unapplied_entries', 'Committed entries waiting to be applied.', sum((group) => group.unappliedEntries)],
    ['log_entries', 'Log entries on disk.', sum((group) => group.lastIndex - group.firstIndex + 1)],
    [
      'leader_house_offset_seconds',
      "Largest difference between auction time and the nodes' agreed time among the groups that this node leads; 0 if unknown.",
      () => (node()?.load().houseOffsetMs ?? 0) / 1_000,
    ],
    ['disk_bytes', 'Size of the data file.', () => node()?.load().disk.fileBytes ?? 0],
  ]
  metrics.gauge({
    name: 'martillo_clock_offset_seconds',
    help: "Offset of this machine's clock from the time agreed by a majority of nodes; 0 if unknown.",
    read: () => (node()?.load().clockOffsetMs ?? 0) / 1_000,
  })
  for (const [name, help, read] of gauges) metrics.gauge({ name: `martillo_state_${name}`, help, read })
}

/** Counts the commands that were resent to the state nodes, and those whose outcome is unknown. */
export function linkCounter(metrics: Metrics): CountLink {
  const repeats = metrics.counter({
    name: 'martillo_server_link_repeats_total',
    help: 'Commands that had to be sent to the state nodes again.',
  })
  const unknown = metrics.counter({
    name: 'martillo_server_link_unknown_outcomes_total',
    help: 'Commands whose outcome is unknown.',
  })
  return (what, count) => (what === 'repeat' ? repeats : unknown).add(count)
}
