/**
 * Message handling for followers, which accept appends, heartbeats and snapshots, and forward requests.
 *
 * An append is accepted only if the preceding entry is in the log. The log then equals the leader's up to the
 * end of the append (log matching).
 *
 * Source: Raft dissertation §3.5, §7; etcd-io/raft.
 */
import { hup } from './campaign.ts'
import { DROPPED_FORWARDING_DISABLED, DROPPED_NO_LEADER, type StepError } from './errors.ts'
import { NOT_APPENDED } from './log.ts'
import type { Raft } from './raft.ts'
import { EMPTY_SNAPSHOT, type Entry, type Message, NONE, newMessage } from './types.ts'

export function stepFollower(r: Raft, m: Message): StepError | null {
  switch (m.type) {
    case 'MsgApp':
      hearLeader(r, m.from)
      handleAppendEntries(r, m)
      return null
    case 'MsgHeartbeat':
      hearLeader(r, m.from)
      handleHeartbeat(r, m)
      return null
    case 'MsgSnap':
      hearLeader(r, m.from)
      handleSnapshot(r, m)
      return null
    case 'MsgProp':
      if (r.lead === NONE) return DROPPED_NO_LEADER
      if (r.settings.disableProposalForwarding) return DROPPED_FORWARDING_DISABLED
      forward(r, m)
      return null
    case 'MsgReadIndex':
    case 'MsgTransferLeader':
      // Without a leader there is nobody to ask; the caller tries again.
      if (r.lead !== NONE) forward(r, m)
      return null
    case 'MsgReadIndexResp':
      if (m.entries.length === 1) {
        r.readStates.push({ index: m.index, requestCtx: (m.entries[0] as Entry).data })
      }
      return null
    case 'MsgForgetLeader':
      // A lease is safe only while the voters remember which leader holds it.
      if (r.settings.readOnlyOption !== 'ReadOnlyLeaseBased') r.lead = NONE
      return null
    case 'MsgTimeoutNow':
      // The leader requested this election, so no pre-vote is needed.
      hup(r, 'CampaignTransfer')
      return null
    default:
      return null
  }
}

export function handleAppendEntries(r: Raft, m: Message): void {
  const { log } = r
  const answer = newMessage('MsgAppResp', m.from)
  if (m.index < log.committed) {
    answer.index = log.committed
    r.send(answer)
    return
  }
  const lastNew = log.maybeAppend(m.index, m.logTerm, m.entries, m.commit)
  if (lastNew !== NOT_APPENDED) {
    answer.index = lastNew
    // See `Raft.sendCommit`.
    if (m.context.length === 0) r.send(answer)
    return
  }
  // The hint skips what cannot agree: entries here with a higher term than the leader has at m.index, or at
  // any index before it. See the leader's half in leader.ts.
  const hint = log.findConflictByTerm(Math.min(m.index, log.lastIndex()), m.logTerm)
  answer.index = m.index
  answer.reject = true
  answer.rejectHint = hint
  answer.logTerm = Math.max(log.term(hint), 0)
  r.send(answer)
}

export function handleHeartbeat(r: Raft, m: Message): void {
  r.log.commitTo(m.commit)
  const answer = newMessage('MsgHeartbeatResp', m.from)
  answer.context = m.context
  r.send(answer)
}

export function handleSnapshot(r: Raft, m: Message): void {
  const isInstalled = r.restore(m.snapshot ?? EMPTY_SNAPSHOT)
  const answer = newMessage('MsgAppResp', m.from)
  answer.index = isInstalled ? r.log.lastIndex() : r.log.committed
  r.send(answer)
}

function hearLeader(r: Raft, lead: number): void {
  r.electionElapsed = 0
  r.lead = lead
}

/** Forwards a copy of a request to the leader, keeping its original sender. */
function forward(r: Raft, m: Message): void {
  r.send({ ...m, to: r.lead, term: 0 })
}
