/** The text that `martillo start` prints once the server is ready. */

import { resolve } from 'node:path'
import { describeProviders, type Providers } from '../../deployment/process/order-providers.ts'
import type { RoleFacts } from '../../deployment/process/role.ts'
import { demoCurrency } from '../../protocol/sales/demo.ts'
import { nameCommand, quoteForShell } from './command-name.ts'

/** The example commands name the URL and the data folder unless the command line finds them by default. */
export function formatBanner({
  dataDir,
  demo,
  drill,
  member,
  providers,
  publicUrl,
  signIn,
  url: ownUrl,
}: RoleFacts): string {
  const url = String(publicUrl ?? ownUrl)
  const martillo = nameCommand()
  const folder = String(dataDir)
  const target =
    (url === 'http://127.0.0.1:8080' ? '' : ` --url ${quoteForShell(url)}`) +
    (resolve(folder) === resolve('data') ? '' : ` --data ${quoteForShell(folder)}`)
  const currency = demo ? ` --currency ${demoCurrency}` : ''
  const backOffice =
    signIn === undefined
      ? `
  run it  ${martillo} sign-in${target}
          prints a link that opens the office`
      : `
  run it  ${signIn}
          opens the office; works once, on ${publicUrl === undefined ? 'this machine' : 'any computer'}, within 10 minutes
          for a new link, run ${martillo} sign-in${target}`
  const orders =
    providers === undefined
      ? ''
      : `${demo ? 'Orders outside the demo’s sales' : 'Orders'}: ${describeProviders(providers as Providers)}.\n`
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
  return `
Martillo is open at ${url}

  look    open that address in a browser${backOffice}
  sell    ${martillo} auction create --title "A ship's clock" --opening 10${currency}${target}
  bid     ${martillo} bid ID 12.50${target}
  watch   ${martillo} watch ID${target}

${drillMode}${members}${orders}${demo ? 'This is a demo. Its data' : 'Data'} is stored in ${folder}. Press Ctrl-C to stop.

`
}
