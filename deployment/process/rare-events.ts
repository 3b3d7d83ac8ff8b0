/**
 * Counts and logs a state node's rare events, such as elections, snapshots and stalls.
 *
 * Every metric series starts at zero and has a fixed set of labels. Every event is counted, but at most one
 * line per second is logged for each kind. The node logs link faults itself, because it knows the peer.
 * Source: docs/internals/spec.md RARE1, METRIC1, METRIC2, LOG4.
 */
import { NoteLimit } from '../../lib/runtime/note-limit.ts'
import { type NodeRareEvent, snapshotReasons, stallKinds } from '../../state-cluster/index.ts'
import type { RoleOptions } from './role.ts'

type Needs = Pick<RoleOptions<unknown>, 'metrics' | 'logger' | 'clock'>
type Metrics = Needs['metrics']

/** `answer_failed` is a fault of this node. */
const linkFaultCodes = ['answer_failed', 'malformed', 'corrupt_frame', 'silent'] as const

/** The minimum interval between log lines for one kind of event. */
const noteEveryMs = 1_000
const kindsMax = 100

export type OnRare = (event: NodeRareEvent, groupId?: number) => void

/** Returns a node's `onRare` callback, which counts and logs unusual events. */
export function rareEvents({ metrics, logger, clock }: Needs): OnRare {
  const count = rareCounters(metrics)
  const limit = new NoteLimit({ clock, everyMs: noteEveryMs, kindsMax })
  return (event, groupId) => {
    count(event)
    const { type, ...facts } = event
    // A fork or an incident is reported once, and its line is the evidence, so it is never rate-limited.
    if (type === 'ledger_fork') return logger.error(type, { groupId, ...facts })
    if (type === 'incident' || type === 'entry_stalled') return logger.error(type, { groupId, ...facts })
    const omitted = type === 'link_fault' ? undefined : limit.pass(`${type} ${groupId}`)
    if (omitted === undefined) return
    logger[type === 'ledger_mismatch' ? 'error' : 'info'](type, {
      ...(groupId !== undefined && { groupId }),
      ...facts,
      ...(omitted > 0 && { omitted }),
    })
  }
}

export function rareCounters(metrics: Metrics): (event: NodeRareEvent) => void {
  const counter = (name: string, help: string) =>
    metrics.counter({ name: `martillo_state_${name}_total`, help })
  const labelled = <const Name extends string>(
    name: string,
    help: string,
    labels: Readonly<Record<Name, readonly string[]>>,
  ) => metrics.counter({ name: `martillo_state_${name}_total`, help, labels })
  const sent = labelled('snapshots_sent', 'Snapshots that this node started to send, by reason.', {
    reason: snapshotReasons,
  })
  const broken = counter('snapshots_broken', 'Snapshot transfers that failed; each is retried.')
  const installed = labelled('snapshots_installed', 'Snapshots that replaced the state of this node.', {
    reason: snapshotReasons,
  })
  const campaigns = counter('campaigns', 'Elections that this node started.')
  const elected = counter('elections_won', 'Times that this node became leader of a group.')
  const handovers = counter('handovers', 'Leadership transfers that this node requested.')
  const slowdowns = counter(
    'slowdowns',
    'Times that applying entries waited for a checkpoint to be written to disk.',
  )
  const cuts = counter(
    'entries_cut',
    'Entries whose work exceeded the limit, so that some commands were deferred to the next entry.',
  )
  const unknown = counter('unknown_outcomes', 'Commands whose outcome is unknown.')
  const stalls = labelled('stalls', 'Times that the disk or the event loop stalled for 500 ms or more.', {
    kind: stallKinds,
  })
  const linkFaults = labelled('link_faults', 'Link client sessions that ended with an error.', {
    code: linkFaultCodes,
  })
  const alarms = labelled(
    'ledger_alarms',
    'Signed checkpoints of other nodes that contradict this ledger, or each other.',
    {
      kind: ['ledger_mismatch', 'ledger_fork'],
    },
  )
  const incidents = metrics.counter({
    name: 'martillo_incidents_total',
    help: 'Commands that the state machine failed on: set aside, transient if they succeeded on a clean replay, or stalled if the node needs an operator.',
    labels: { kind: ['command', 'transient', 'stalled'] },
  })
  return (event) => {
    switch (event.type) {
      case 'incident':
        return incidents.add(1, { kind: event.kind })
      case 'entry_stalled':
        return incidents.add(1, { kind: 'stalled' })
      case 'ledger_mismatch':
      case 'ledger_fork':
        return alarms.add(1, { kind: event.type })
      case 'snapshot_sent':
        return sent.add(1, { reason: event.reason })
      case 'snapshot_broken':
        return broken.add(1)
      case 'snapshot_installed':
        return installed.add(1, { reason: event.reason })
      case 'campaign':
        return campaigns.add(1)
      case 'elected':
        return elected.add(1)
      case 'handover':
        return handovers.add(1)
      case 'slowdown':
        return slowdowns.add(1)
      case 'entry_cut':
        return cuts.add(1)
      case 'unknown_outcomes':
        return unknown.add(event.count)
      case 'stall':
        return stalls.add(1, { kind: event.kind })
      case 'link_fault':
        return linkFaults.add(1, { code: event.code })
    }
  }
}
