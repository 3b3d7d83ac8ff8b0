/**
 * Links that sign a browser in.
 *
 * Invariant: the token is in the fragment, which browsers send to no server, and the page takes it out of the address at once.
 * Source: docs/reference/spec.md CLIENT32.
 */
import { type Io, note } from './io.ts'
import { Target } from './target.ts'

/** Somebody who starts a house looks at it today. */
const operatorSeconds = 12 * 60 * 60

export const signInLink = (houseUrl: string, token: string): string =>
  `${houseUrl.replace(/\/+$/, '')}/#/sign-in/${token}`

/** One for the operator of a house on this machine; `undefined`, and said so, where the house gives none. */
export async function operatorLink(url: string, dataDir: string, io: Io): Promise<string | undefined> {
  const target = new Target({ url, data: dataDir }, io)
  try {
    const { token } = await target.http(await target.requireManagingToken()).issueToken({
      subject: 'operator' as never,
      roles: ['operator', 'seller'],
      ttlSeconds: operatorSeconds,
    })
    // Terminals are logged and shared, so the link carries a one-time code instead of the token.
    return signInLink(url, (await target.http(token).createSignInCode()).code)
  } catch (error) {
    note(io, `martillo: could not create a sign-in link: ${(error as Error).message}`)
    return undefined
  }
}
