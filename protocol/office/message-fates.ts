/** What became of a message to a person. The state machine stores these, so a released code keeps its meaning. */
export const messageFateCodes = {
  queued: 1,
  failed: 2,
  no_mail: 3,
  no_address: 4,
  unverified: 5,
  unsubscribed: 6,
  practice: 7,
  address_refused: 8,
  blocked: 9,
  /** The person has not chosen to hear from the sale's independent seller. */
  seller_not_chosen: 10,
  /** That seller had used their share. */
  seller_limit: 11,
} as const

export type MessageFate = keyof typeof messageFateCodes

export const messageFates = Object.keys(messageFateCodes) as MessageFate[]
