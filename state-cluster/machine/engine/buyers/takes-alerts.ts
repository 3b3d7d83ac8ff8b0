/**
 * The state machine's own rule for who takes alerts by e-mail. `apply` asks it, so its result must never change for old logs.
 * It only saves work: delivery decides by the rules in protocol/office/, which are free to change.
 *
 * Source: docs/internals/spec.md OUTBOX8.
 */
import type { Contact } from './contact.ts'

export function takesMailedAlerts(contact: Contact | undefined): boolean {
  if (contact?.emailStatus === undefined) return false
  return contact.emailStatus !== 'unverified' && contact.mailOptOut !== true
}
