/** The queues of notices before the feature `recorded_messages`, when corrections and news shared one for mail. */
export const earlierLanes = ['both', 'mail', 'push'] as const
