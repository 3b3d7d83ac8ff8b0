/**
 * Hides e-mail addresses that are subjects of audit events.
 *
 * Up to release 0.12.0, an act that named a person by address wrote that address into the ledger, whose entries cannot change.
 * Source: docs/internals/spec.md AUDIT7.
 */

/** Turns `carla@example.org` into `c…@example.org`, and leaves any other id as it is. */
export const maskSubject = (id: string): string => id.replace(/^([^@])[^@]*(?=@[^@]+\.[^@]+$)/, '$1…')

/** Masks whom an audit event concerns. Its actor stays, because that id comes from a token and not from typing. */
export function maskEvent<Event extends { readonly type: string }>(event: Event): Event {
  if (event.type !== 'act_done') return event

  const masked = ['object', 'person'].flatMap((name) => {
    const id: unknown = Reflect.get(event, name)
    return typeof id === 'string' ? [[name, maskSubject(id)]] : []
  })
  return { ...event, ...Object.fromEntries(masked) }
}
