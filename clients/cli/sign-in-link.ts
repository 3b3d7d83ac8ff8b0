/** Links that sign a browser in. The secret is in the fragment, which browsers do not send to servers. */
import type { Command } from 'commander'
import type { SubjectId } from '../../protocol/ids.ts'
import { apiOf } from '../core/api/index.ts'
import type { HouseHttp, HouseHttpOptions } from '../core/index.ts'
import { type Io, note, printJson, printLine } from './io.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'

/** The same as for invited staff: long enough for a timed sale of two weeks and its checkout. */
const operatorSeconds = 30 * 24 * 60 * 60

export const signInLink = (houseUrl: string, token: string): string =>
  `${houseUrl.replace(/\/+$/, '')}/#/sign-in/${token}`

export function registerSignInVerb(program: Command, io: Io): void {
  withTargetOptions(
    program
      .command('sign-in')
      .description('print a one-time link that signs you in to the office as the operator'),
  )
    .addHelpText('after', '\nExample:\n  $ martillo sign-in --data data')
    .action((options: TargetOptions) => printOperatorLink(new Target(options, io), io))
}

/** The operator's token in the data folder lacks the seller role, which the office needs. */
async function connectAsOperator(
  target: Target,
  options: Partial<HouseHttpOptions> = {},
): Promise<HouseHttp> {
  const { token } = await target.http(await target.requireManagingToken(), options).issueToken({
    subject: 'operator' as SubjectId,
    roles: ['operator', 'seller'],
    ttlSeconds: operatorSeconds,
  })
  return target.http(token, options)
}

async function printOperatorLink(target: Target, io: Io): Promise<void> {
  const http = await connectAsOperator(target)
  const { code, expiresAt, url } = await apiOf(http).createOwnSignInLink()
  // Without a public URL the server names the host that we called, and cannot know a proxy's path prefix.
  const isPublic = new URL(url).host !== new URL(target.url).host
  const link = isPublic ? url : signInLink(target.url, code)
  if (target.isJson) return printJson(io, { link, expiresAt })
  printLine(io, link)
  note(io, 'The link works once, within 10 minutes.')
}

/**
 * The link that `martillo start` prints. It works on this machine only, unless `fetch` is given, which a server with a domain needs to
 * reach itself. On failure, prints why and returns undefined.
 */
export async function operatorLink(
  url: string,
  dataDir: string,
  io: Io,
  fetch?: HouseHttpOptions['fetch'],
): Promise<string | undefined> {
  try {
    const http = await connectAsOperator(new Target({ url, data: dataDir }, io), fetch && { fetch })
    if (fetch !== undefined) return (await apiOf(http).createOwnSignInLink()).url
    // Terminals are logged and shared, so the link carries a one-time code instead of the token.
    return signInLink(url, (await apiOf(http).createSignInCode()).code)
  } catch (error) {
    note(io, `martillo: could not create a sign-in link: ${(error as Error).message}`)
    return undefined
  }
}
