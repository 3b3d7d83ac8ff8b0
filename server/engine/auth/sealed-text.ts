/** Values that a client carries and brings back unchanged. Clients can read them, but cannot forge them. */
import { timingSafeEqual } from 'node:crypto'

/** A keyed hash in base64url that all servers compute alike. */
type Sign = (text: string) => string

/** The result is safe in a URL. */
export function seal(sign: Sign, purpose: string, value: unknown): string {
  const content = Buffer.from(JSON.stringify(value)).toString('base64url')
  return `${content}.${sign(`${purpose}\n${content}`)}`
}

/** Returns `undefined` unless `seal` wrote the text for this purpose. */
export function unseal<Value>(sign: Sign, purpose: string, text: string): Value | undefined {
  const [content = ''] = text.split('.', 1)
  const given = Buffer.from(text)
  const expected = Buffer.from(`${content}.${sign(`${purpose}\n${content}`)}`)
  if (given.length !== expected.length || !timingSafeEqual(given, expected)) return undefined
  return JSON.parse(Buffer.from(content, 'base64url').toString())
}
