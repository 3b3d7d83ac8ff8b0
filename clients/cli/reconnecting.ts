/** The options of each command that can end an open live lot. Without either, the server chooses. */

export const unlessReconnecting = [
  '--unless-reconnecting',
  'refuse while online bidders are reconnecting after a failure; the default for a live lot, except in a room-only section',
] as const

export const whileReconnecting = [
  '--no-unless-reconnecting',
  'end the lot even while they are reconnecting',
] as const
