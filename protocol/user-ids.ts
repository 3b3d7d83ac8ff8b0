/**
 * Converts between a site's own user ids, such as `auth0|123`, and the subjects under which they are stored.
 *
 *     shop:ada     shop:ada               a valid id is stored as it is
 *     auth0|123    ext:_.auth0_7C_123     each run of other characters becomes its UTF-8 in hex, between underscores
 *
 * Invariant: two users never share a subject. `POST /tokens` refuses ids that start with `ext:`, and in an identity
 * provider's subjects a hex digit follows every underscore. Source: docs/internals/spec.md AUTH30.
 */
import { idLengthMax, idShape, isId, type SubjectId } from './ids.ts'

const prefix = 'ext:_.'
const printable = /^[^\p{C}\p{Zl}\p{Zp}]+$/u

export const userIdRule =
  'printable text of 1 to 128 characters without spaces at its ends, and shorter if it has any but A-Z a-z 0-9 . _ : @ -'

export const isEncodedUserId = (subject: string): boolean => subject.startsWith(prefix)

/** Whether a subject belongs to an identity provider (server/engine/auth/outside.ts). */
export const isOutside = (subject: string): boolean => !isEncodedUserId(subject) && /^exth?:/.test(subject)

/** Returns text that breaks `userIdRule` unchanged, so that `isId` refuses it. */
export function encodeUserId(text: string): SubjectId {
  if (idShape.test(text)) return text
  if (text.length > idLengthMax || !printable.test(text) || text !== text.trim()) return text

  const subject = prefix + text.replace(/[^A-Za-z0-9.:@-]+/g, (run) => `_${toHex(run)}_`)
  return subject.length <= idLengthMax ? subject : text
}

export const isUserId = (text: string): boolean => isId(encodeUserId(text))

/** Returns the id that the site gave to `POST /tokens`, for a subject in any response. */
export function decodeUserId(subject: string): string {
  if (!isEncodedUserId(subject)) return subject
  try {
    const userId = subject
      .slice(prefix.length)
      .replace(/_([\dA-F]+)_/g, (_, hex: string) => decodeURIComponent(hex.replace(/../g, '%$&')))
    return encodeUserId(userId) === subject ? userId : subject
  } catch {
    // Staff can type any id, including one whose digits are not UTF-8.
    return subject
  }
}

/** `encodeURIComponent` leaves a few signs as they are. */
function toHex(text: string): string {
  return encodeURIComponent(text)
    .replace(/[_!~*'()]/g, (sign) => sign.charCodeAt(0).toString(16).toUpperCase())
    .replaceAll('%', '')
}
