/**
 * Recognises the retry of a request that version 0.1.0 answered before its data was migrated.
 *
 * A remembered request holds only a digest of its content, so the migration cannot convert it. The content is encoded as
 * it was then, but the digest is seeded with the command's code, and the codes have changed.
 */
import type { Command } from './core/domain.ts'
import { hashPlain, type Lanes } from './core/plain.ts'
import { definitionOf } from './tables.ts'

const oldCodes: Readonly<Partial<Record<Command['type'], number>>> = {
  register_buyer: 1,
  create_auction: 2,
  place_bid: 3,
  buy_now: 4,
  close_auction: 5,
  cancel_auction: 6,
  pause_auction: 7,
  resume_auction: 8,
  extend_auction: 9,
}

/** The digest that version 0.1.0 computed for this command; `undefined` if it had no such command. */
export function computeMigratedDigest(command: Command): Lanes | undefined {
  const code = oldCodes[command.type]
  const rules = definitionOf(command.type)?.request
  if (code === undefined || rules === undefined) return undefined
  if (command.type !== 'create_auction') return hashPlain(code, rules.content(command))
  // Version 0.1.0 did not record whether the seller had left the increments to the default.
  const { usesHouseIncrements: _, ...terms } = command.terms
  return hashPlain(code, rules.content({ ...command, terms }))
}
