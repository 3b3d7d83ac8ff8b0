/** Calls the application's listeners, so that one that fails disturbs neither the session nor another listener. */

/** Calls `listener`, if there is one, and reports whatever it throws or rejects with. */
export type Notify = <Event>(listener: ((event: Event) => unknown) | undefined, event: Event) => void

/** A standard global, which the types of the language alone do not have. */
declare const console: { error(...parts: unknown[]): void }

const logError = (error: unknown): void => console.error('martillo: a listener failed', error)

export function createNotify(onError: (error: unknown) => void = logError): Notify {
  const report = (error: unknown): void => {
    try {
      onError(error)
    } catch {
      logError(error)
    }
  }
  return (listener, event) => {
    try {
      const result = listener?.(event)
      if (result instanceof Promise) result.catch(report)
    } catch (error) {
      report(error)
    }
  }
}

/** Visits the present members. One that an earlier visit removes is skipped, and one that it adds is not visited. */
export function visitEach<Member>(members: ReadonlySet<Member>, visit: (member: Member) => void): void {
  for (const member of [...members]) if (members.has(member)) visit(member)
}
