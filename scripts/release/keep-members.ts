/**
 * Records the fixtures that tests/support/kept-members.ts describes, with the build of a release from 0.7.0 on.
 *
 *   node scripts/release/keep-members.ts 0.7.0
 */
import { join } from 'node:path'
import { createLot, placeBid, registerBidder } from '../../tests/support/backups.ts'
import {
  createKeptMachines,
  type KeptMembers,
  keptMailPort,
  reserveKeptPorts,
} from '../../tests/support/kept-members.ts'
import { exchange, type KeptRequest } from '../../tests/support/kept-start.ts'
import { startMailServer } from '../../tests/support/mail-server.ts'
import { type Machine, Members, untilSafe } from '../../tests/support/members.ts'
import { removeFolder } from '../../tests/support/processes.ts'
import { keptReleases, packFolder, unpackRelease, writePart } from '../../tests/support/releases.ts'

const release = keptReleases().find(({ version }) => version === process.argv[2])
if (release === undefined) {
  process.stderr.write('Usage: node scripts/release/keep-members.ts VERSION\n')
  process.exit(2)
}

async function post(machine: Machine, path: string, body: object): Promise<void> {
  const response = await machine.ask('POST', path, body)
  if (response.status !== 200) throw new Error(`${path}: ${JSON.stringify(response.body)}`)
}

await reserveKeptPorts()
const members = new Members()
const mail = await startMailServer(keptMailPort)
try {
  const main = unpackRelease(release, join(members.folder, 'build'))
  const [first, second, third] = await createKeptMachines(members)
  await first.start({ main })
  for (const machine of [second, third]) await machine.start({ main, args: ['--join', await first.invite()] })
  await untilSafe(first)

  // Members share the office's settings encrypted.
  await post(second, '/house/setup/mail', {
    host: '127.0.0.1',
    port: keptMailPort,
    user: 'house',
    password: 'a password for tests',
    from: 'sales@example.org',
    testTo: 'staff@example.org',
  })

  const bidders = [await registerBidder(first.url), await registerBidder(third.url)] as const
  const sold = await createLot(first.url, first.house.operatorToken())
  const open = await createLot(second.url, first.house.operatorToken())
  for (const { id } of [sold, open]) await placeBid(third.url, bidders[0], id, 1_000)
  await third.stop('SIGKILL')
  for (const { id } of [sold, open]) await placeBid(second.url, bidders[1], id, 2_000)
  await post(first, `/auctions/${sold.id}/close`, {})

  const exchanges: KeptMembers['exchanges'][number][] = []
  for (const path of [`/auctions/${sold.id}`, `/auctions/${sold.id}/bids`, `/auctions/${open.id}/bids`])
    for (const token of bidders) {
      const request: KeptRequest = { method: 'GET', path, token }
      exchanges.push([request, await exchange(first.url, request)])
    }
  await Promise.all([first.stop('SIGKILL'), second.stop('SIGKILL')])

  const picture = { path: open.picture.url, base64: open.picture.bytes.toString('base64') }
  const kept: KeptMembers = { killedAtMs: Date.now(), exchanges, auctionId: open.id, bidders, picture }
  removeFolder(join(members.folder, 'build'))
  writePart(
    release.version,
    'members-killed',
    packFolder(members.folder, (name) => !/\/(lock|logs)/.test(name)),
  )
  writePart(release.version, 'members-answers', Buffer.from(JSON.stringify(kept)))
} finally {
  await members.close()
  await mail.close()
}
