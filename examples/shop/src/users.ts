/** The shop's own sign-in, of which Martillo knows nothing. Replace it with yours. */
import { randomUUID } from 'node:crypto'
import type { IncomingMessage } from 'node:http'

export interface User {
  readonly id: string
  readonly name: string
  readonly password: string
}

const users: readonly User[] = [
  { id: 'ada', name: 'Ada', password: 'engine' },
  { id: 'ben', name: 'Ben', password: 'kite' },
]
const sessions = new Map<string, User>()

/** Returns the cookie of a new session, or `undefined` if the user or the password is wrong. */
export function signIn(form: URLSearchParams): string | undefined {
  const user = users.find(({ id, password }) => id === form.get('user') && password === form.get('password'))
  if (user === undefined) return undefined

  const key = randomUUID()
  sessions.set(key, user)
  return `session=${key}; HttpOnly; SameSite=Strict; Path=/`
}

export function findUser(request: IncomingMessage): User | undefined {
  const key = /(?:^|; )session=([\w-]+)/.exec(request.headers.cookie ?? '')?.[1]
  return sessions.get(key ?? '')
}
