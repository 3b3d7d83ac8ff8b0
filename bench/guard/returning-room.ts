/**
 * Lets the same room return to two servers that have just started. Each guest restores a board and nine live reads, and every
 * third opens a lot and bids. The frames are fixed, so that only the servers differ.
 */
import { spawnSync } from 'node:child_process'
import { cpSync, lstatSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { range } from 'es-toolkit'
import pLimit from 'p-limit'
import { houseHttp } from '../../tests/support/bidder.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../../tests/support/processes.ts'
import { RawSocket } from '../load/raw-socket.ts'
import { createGala, roomLimits } from '../room/gala.ts'
import type { Account } from '../room/replay.ts'
import { cpuMsOf } from '../usage.ts'
import { type Cost, type Pair, reportRound, runBoth } from './pair.ts'

const lotCount = 1_200
const cardsShown = 20
const returnsPerSecond = 800
const returnMsMax = 150_000
/** Enough for a response's type, id and status. */
const headBytes = 64

interface Room {
  readonly saleId: string
  readonly guests: readonly Account[]
}

/** `mains` are the paths of each build's `main.js`. Rejects if a request fails. */
export async function measureReturns(
  mains: Pair<string>,
  rounds: number,
  guestCount: number,
): Promise<readonly Pair<Cost>[]> {
  const folder = temporaryFolder()
  const seed = join(folder, 'seed')
  const running: House[] = []
  const stopAll = (signal: NodeJS.Signals): Promise<unknown> =>
    Promise.all(running.splice(0).map((house) => house.stop(signal)))

  async function start(main: string, dataDir: string): Promise<House> {
    const house = await startHouse({ dataDir, env: roomLimits, main })
    running.push(house)
    return house
  }

  try {
    const room = await seatRoom(await start(mains.before, seed), guestCount)
    await stopAll('SIGTERM')

    const costs: Pair<Cost>[] = []
    for (const round of range(rounds)) {
      const houses = await runBoth(mains, (main, side) => {
        const dataDir = join(folder, `${side}-${round}`)
        cpSync(seed, dataDir, { recursive: true, filter: (path) => !lstatSync(path).isSocket() })
        return start(main, dataDir)
      })
      running.forEach(pinToFirstCore)

      const cost = await runBoth(houses, (house) => bringBack(house, room))
      reportRound('returning room', cost)
      costs.push(cost)
      await stopAll('SIGKILL')
    }
    return costs
  } finally {
    await stopAll('SIGKILL')
    removeFolder(folder)
  }
}

/** The cores of a shared machine differ in speed from moment to moment. Without `taskset`, the figures are only noisier. */
function pinToFirstCore({ process: { pid } }: House): void {
  const [, core = '0'] = /Cpus_allowed_list:\s+(\d+)/.exec(readFileSync('/proc/self/status', 'utf8')) ?? []
  spawnSync('taskset', ['--all-tasks', '--cpu-list', '--pid', core, String(pid)])
}

async function seatRoom({ operatorToken, url }: House, guestCount: number): Promise<Room> {
  const saleId = await createGala(houseHttp(url, operatorToken(), 3), lotCount, 1)
  const http = houseHttp(url)
  const guests = await pLimit(50).map(range(guestCount), () =>
    http.send<Account>('POST', '/buyers', { name: 'Guest', sale: { id: saleId } }),
  )
  return { saleId, guests }
}

async function bringBack({ process: server, url }: House, { guests, saleId }: Room): Promise<Cost> {
  const readCpuMs = (): number => cpuMsOf([server.pid]) ?? Number.NaN
  const sinceMs = readCpuMs()
  await Promise.all(
    guests.map(async (guest, place) => {
      await sleep((1_000 * place) / returnsPerSecond)
      await reconnect(url, saleId, guest, place)
    }),
  )
  return { cpuMs: readCpuMs() - sinceMs, count: guests.length }
}

function listPaths(saleId: string, guestId: string): string[] {
  const ofSale = ['', '/evening', '/index', '/paddle?brief=true', '/giving', `/donations?bidderId=${guestId}`]
  return [
    '/sign-in',
    '/streams/account?type=won&from=1&after=0&limit=250',
    `/buyers/${guestId}/watching`,
    ...ofSale.map((end) => `/sales/${saleId}${end}`),
  ]
}

/** Resolves when every read and the bid have succeeded. The socket stays open until its server stops. */
function reconnect(url: string, saleId: string, guest: Account, place: number): Promise<void> {
  const firstLot = 1 + ((37 * place) % (lotCount - cardsShown))
  const lots = range(firstLot, firstLot + cardsShown).map((lot) => `${saleId}:${lot}`)
  const [auctionId] = lots
  const paths = listPaths(saleId, guest.id)
  const frames = [
    { type: 'board', lots },
    { type: 'subscribe_stream', stream: `sale/${saleId}`, brief: true },
    { type: 'listen', topic: `raised/${saleId}` },
    ...paths.map((path) => ({ type: 'read', path, live: true, version: 'a'.repeat(16) })),
  ].map((frame, id) => ({ ...frame, id }))

  const bids = place % 3 === 0
  const requestsAfter: Readonly<Record<string, object | undefined>> = {
    hello: { type: 'batch', id: 'return', frames },
    board_set: bids ? { type: 'subscribe', id: 'open', auctionId, wantsRecent: true } : undefined,
    subscribed: {
      type: 'place_bid',
      id: 'bid',
      requestId: 'bid',
      auctionId,
      amount: 100_000 + 10_000 * place,
    },
  }

  return new Promise((resolve, reject) => {
    let awaitedCount = paths.length + Number(bids)
    const heads: string[] = []
    const giveUp = setTimeout(() => {
      reject(new Error(`guest ${place} still lacks ${awaitedCount} responses after:\n${heads.join('\n')}`))
    }, returnMsMax).unref()

    const opening = RawSocket.open(new URL('/ws', url), guest.token, {
      closed: (code) => reject(new Error(`a guest's socket closed with ${code}`)),
      text(bytes, from, to) {
        const head = bytes.toString('latin1', from, Math.min(to, from + headBytes))
        const type = head.split('"')[3] ?? ''
        if (type !== 'tick') heads.push(head)
        const request = requestsAfter[type]
        if (request !== undefined) void opening.then((socket) => socket.send(JSON.stringify(request)))

        if (type === 'bid_accepted' || (type === 'read_result' && head.includes('"status":200')))
          awaitedCount -= 1
        else if (['error', 'bid_rejected', 'read_result'].includes(type))
          reject(new Error(`a guest's request failed: ${bytes.toString('utf8', from, to)}`))
        if (awaitedCount > 0) return
        clearTimeout(giveUp)
        resolve()
      },
    })
    opening.catch(reject)
  })
}
