/** The text that `martillo start` prints once the server is ready. */

import { resolve } from 'node:path'
import { describeProviders, type Providers } from '../../deployment/process/order-providers.ts'
import type { RoleFacts } from '../../deployment/process/role.ts'
import { nameCommand, quoteForShell } from './command-name.ts'

interface Commands {
  /** The command that runs this program. */
  readonly martillo: string
  /** The options that reach this server, after a space. */
  readonly target: string
  /** The one-time link. Output that may be logged has none. */
  readonly signIn: unknown
  /** Where the link works. */
  readonly place: string
}

function listFirstSteps({ martillo, place, signIn, target }: Commands): string {
  const backOffice =
    signIn === undefined
      ? `${martillo} sign-in${target}
          prints a link that opens the office`
      : `${signIn}
          opens the office; works once, on ${place}, within 10 minutes
          for a new link, run ${martillo} sign-in${target}`
  return `  look    open that address in a browser
  run it  ${backOffice}
  sell    ${martillo} auction create --title "A ship's clock" --opening 10${target}
  bid     ${martillo} bid ID 12.50${target}
  watch   ${martillo} watch ID${target}`
}

function inviteToTour({ martillo, place, signIn, target }: Commands): string {
  const link =
    signIn === undefined
      ? `For its link, run ${martillo} sign-in${target}`
      : `${signIn}
  It works once, on ${place}, within 10 minutes.
  For a new link, run ${martillo} sign-in${target}`
  return `Take the tour, as bidder, auctioneer and organiser:
  ${link}`
}

/** A demo mentions orders only if a setting has changed what happens to real ones. */
function describeOrders(providers: Providers | undefined, isDemo: boolean): string {
  if (providers === undefined) return ''
  if (!isDemo) return `Orders: ${describeProviders(providers)}.\n`

  const isDefault = Object.values(providers).every((provider) => provider === 'staff')
  return isDefault ? '' : `Orders outside the demo’s sales: ${describeProviders(providers)}.\n`
}

/** The example commands name the URL and the data folder unless the command line finds them by default. */
export function formatBanner({
  dataDir,
  demo,
  drill,
  member,
  providers,
  publicUrl,
  signIn,
  transport,
  url: ownUrl,
}: RoleFacts): string {
  const url = String(publicUrl ?? ownUrl)
  const martillo = nameCommand()
  const folder = String(dataDir)
  const target =
    (url === 'http://127.0.0.1:8080' ? '' : ` --url ${quoteForShell(url)}`) +
    (resolve(folder) === resolve('data') ? '' : ` --data ${quoteForShell(folder)}`)
  const commands = {
    martillo,
    target,
    signIn,
    place: publicUrl === undefined ? 'this machine' : 'any computer',
  }
  const orders = describeOrders(providers as Providers | undefined, demo === true)
  const endDrill = `run ${martillo} house end-drill${target}`
  const toEnd =
    drill === 'setting'
      ? 'To end it, restart without --drill or MARTILLO_DRILL.'
      : `If this copy replaces the original, stop the original and ${endDrill}`
  const notice =
    drill === 'replaced'
      ? `REPLACED: a restored copy has taken over, so this server takes no bid and sends nothing.\nTo overrule that, stop the copy and ${endDrill}`
      : `DRILL MODE: nothing is sent, charged, shipped or backed up.\n${toEnd}`
  const drillMode = drill === undefined ? '' : `${notice}\n\n`
  const members =
    member === undefined ? '' : `This is ${member}. See the others with ${martillo} member list${target}\n`
  const slowTransport = transport === undefined ? '' : `Transport: ${transport}.\n`
  return `
Martillo is open at ${url}

${demo ? inviteToTour(commands) : listFirstSteps(commands)}

${drillMode}${members}${orders}${slowTransport}${demo ? 'This is a demo. Its data' : 'Data'} is stored in ${folder}. Press Ctrl-C to stop.

`
}
