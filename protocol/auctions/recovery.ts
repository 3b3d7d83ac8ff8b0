/** The default time for bidders to reconnect after their server has failed. No lot closes meanwhile. */
export const recoveryMsDefault = 30_000

/** Why a server is not serving: bidders who have reconnected still wait for their lots, or it refuses bids as too busy. */
export type WaitReason = 'returning' | 'busy'

export const dayMs = 86_400_000

/** An interruption of this length is long: its bidders have left. */
export const longInterruptionMs = 600_000

/** After a long interruption, a close moves by the fewest whole days that leave at least this long. */
export const postponedNoticeMs = 12 * 3_600_000

/** The guests' message about such a move waits this long, so that staff can choose another time first. */
export const postponedChoiceMs = 15 * 60_000
