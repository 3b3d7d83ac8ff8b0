/**
 * resolve_incident: admits the commands that an incident refused, and resumes the lots that it paused. With `closes`, forgets the incident too.
 *
 * Input: the incident, and who resolves it; the server has checked the permission. Replies: done, also if there is no such
 * incident. Events: auction_resumed, those of deferred absentee bids, act_done.
 *
 * Source: docs/internals/spec.md INCIDENT4.
 */

import { flag, id, word } from '../../../../lib/wire/codec.ts'
import { declareCommand } from '../../core/command.ts'
import type { Reply } from '../../core/domain.ts'
import { resume } from '../auctions/lifecycle.ts'
import { placeAbsenteeBids } from '../auctions/sales/opening-bids.ts'
import { publishAct, sender } from '../house/acts.ts'
import { isHeld } from './record.ts'

const done: Reply = { ok: true, type: 'done' }

/** Lets a lot or sale continue after an incident. It is safe to repeat. */
export const resolveIncidentCommand = declareCommand('resolve_incident', 353, {
  id: id(),
  /** Also forgets the incident, so that the failed command can be tried again. */
  closes: flag,
  by: sender,
  role: word({ operator: 1, seller: 2 }),
}).as({
  mayRepeat: true,
  run(context, { by, closes, id, role }) {
    const { state } = context
    const { auctions, changes, incidents } = state
    const records = incidents.open.filter((one) => one.id === id)
    const held = records.filter((one) => isHeld(state, one))
    if ((closes ? records : held).length === 0) return done
    for (const { auctionId, defersBids, pausedAtMs } of held) {
      const auction = pausedAtMs !== undefined && auctionId ? auctions.get(auctionId) : undefined
      // Two records can name one lot.
      if (auction?.pausedAtMs === undefined) continue
      resume(context, auction)
      if (defersBids) placeAbsenteeBids(context, auction)
    }
    incidents.open = incidents.open.flatMap((one) => {
      if (one.id !== id) return [one]
      // A lot that was paused as a precaution has no request to keep refusing.
      return closes || (one !== records[0] && one.digestA === 0 && one.digestB === 0)
        ? []
        : [{ ...one, isHeld: false }]
    })
    changes.touch(incidents)
    const { subject: actor, ...rest } = by
    const act = closes ? 'close_incident' : 'resume_incident'
    publishAct(context, { act, object: id, actor, role, ...rest })
    return done
  },
})
