/**
 * Keeps the office's settings in the shared record. Each member also writes them to its own file, for a start without a
 * majority and for a later single server.
 */
import { type SettingsStore, savedSettings } from '../settings/saved-settings.ts'
import type { Member } from './member.ts'

export const officePart = 'office'

/** How long a change waits for the other members to use it. One that takes longer catches up by itself. */
const spreadTimeoutMs = 2_000

export function shareOfficeSettings(member: Member): SettingsStore {
  const part = member.share(officePart, savedSettings)
  let take: () => Promise<void> = async () => undefined
  member.handle('office.changed', async () => {
    await part.read()
    await take()
    return new Uint8Array()
  })

  return {
    read: () => part.value,
    async save(name, settings) {
      await part.change((saved) => ({ ...saved, [name]: settings }))
      await tellOthers(member)
    },
    follow(onChange) {
      take = onChange
      const stop = part.follow(() => void onChange())
      void onChange()
      return stop
    },
  }
}

/** The operator's next request may reach any member. */
async function tellOthers(member: Member): Promise<void> {
  const others = member.list().filter(({ isServing, name }) => isServing && name !== member.name)
  const options = { timeoutMs: spreadTimeoutMs }
  await Promise.allSettled(
    others.map(({ name }) => member.call(name, 'office.changed', new Uint8Array(), options)),
  )
}
