/** The default time for bidders to reconnect after their server has failed. No lot closes meanwhile. */
export const recoveryMsDefault = 30_000
