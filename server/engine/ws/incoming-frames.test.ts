import { range } from 'es-toolkit'
import { pack } from 'msgpackr'
import { describe, expect, test } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import { Scheduler } from '../../../lib/runtime/scheduler.ts'
import { jsonSubprotocol, msgpackSubprotocol } from '../../../protocol/socket/subprotocols.ts'
import { unlimitedMemory } from '../limits/socket-memory.ts'
import { type IncomingContext, IncomingFrames } from './incoming-frames.ts'
import type { SocketSession } from './socket-session.ts'

const crowdSize = 100
const watch = { type: 'subscribe', id: 1, auctionId: 'wantsRecent' }
const openLot = { ...watch, wantsRecent: true }

describe.each([jsonSubprotocol, msgpackSubprotocol])(
  'LOAD7 behind a returning crowd, in %s',
  (subprotocol) => {
    /** Sends each list of frames on a new socket of each guest. Returns their places among all frames that were handled. */
    async function findPlacesOf(guests: string[], ...sockets: object[][]): Promise<number[]> {
      const clock = new ManualClock()
      const scheduler = new Scheduler({ clock })
      const served: string[] = []
      const subscribe = ({ holder }: SocketSession): void => {
        served.push(holder.key)
        clock.advance(1)
      }
      const incoming = new IncomingFrames({
        clock,
        scheduler,
        config: {},
        clientLimits: { received: () => 0 },
        backlog: { isFullFor: () => false },
        handlers: { subscribe, batch: () => undefined },
      } as unknown as IncomingContext)

      function connect(key: string, frames: object[]): void {
        const session = {
          subprotocol,
          isOpen: true,
          holder: { key },
          memory: unlimitedMemory,
          frames: { take: () => 0 },
        }
        const isBinary = subprotocol === msgpackSubprotocol
        for (const frame of frames) {
          const bytes = isBinary ? pack(frame) : Buffer.from(JSON.stringify(frame))
          incoming.receive(session as unknown as SocketSession, bytes, isBinary, clock.monotonicMs())
        }
      }

      scheduler.openQueue().add('other work', () => undefined)
      for (const at of range(crowdSize)) connect(`guest-${at}`, [watch])
      for (const guest of guests) for (const frames of sockets) connect(guest, frames)

      await expect.poll(() => served.length).toBe(crowdSize + guests.length * sockets.flat().length)
      return served.flatMap((key, place) => (guests.includes(key) ? place : []))
    }

    const findPlaces = (...sockets: object[][]) => findPlacesOf(['ann'], ...sockets)

    test('a guest who opens a lot goes first, with their earlier frames', async () => {
      expect(await findPlaces([watch])).toEqual([crowdSize])
      expect(await findPlaces([watch, openLot])).toEqual([1, 2])
      expect(await findPlaces([{ type: 'batch', id: 2, frames: [openLot] }])).toEqual([1])
    })

    test('many guests who open lots slow the crowd, but do not stop it', async () => {
      const bidders = range(40).map((at) => `bidder-${at}`)
      const places = await findPlacesOf(bidders, [openLot])
      expect(places.at(-1)).toBe(41)
    })

    test('further sockets gain nothing by opening lots', async () => {
      expect(await findPlaces([openLot], [openLot], [openLot])).toEqual([1, crowdSize + 1, crowdSize + 2])
    })
  },
)
