/** The default time for bidders to reconnect after their server has failed. No lot closes meanwhile. */
export const recoveryMsDefault = 30_000

/** Why a server is not serving: bidders who have reconnected still wait for their lots, or it refuses bids as too busy. */
export type WaitReason = 'returning' | 'busy'
