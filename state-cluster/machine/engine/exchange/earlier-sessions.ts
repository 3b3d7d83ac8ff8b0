/** The sessions of an account before the feature `client_sessions`. */
export const earlierSessionsMax = 16
