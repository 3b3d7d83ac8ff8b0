/** The people of one story, the private values that are planted on them, and everything that lets them in. */
import { once } from 'node:events'
import { WebSocket } from 'ws'
import type { Json } from '../steps.ts'
import type { SetUp } from './set-ups.ts'

/** Ann has a second record, `ann2`. Dee is only on the guest list, and has never signed in. */
export const guests = ['ann', 'bob', 'cy', 'dee', 'ann2'] as const
export type Guest = (typeof guests)[number]

/** Olga and Omar are operators, Vera and Carl have jobs in sales, and Sol is an independent seller. Only some set-ups have Lena. */
export const staff = ['olga', 'omar', 'vera', 'carl', 'sol', 'lena'] as const
export type Name = Guest | (typeof staff)[number]

export const isGuest = (name: string): name is Guest => guests.some((guest) => guest === name)
export const isOperator = (name: Name): boolean => name === 'olga' || name === 'omar'
export const toHuman = (name: Name): Name => (name === 'ann2' ? 'ann' : name)

/** Only staff with the right to read reserves may learn this amount. */
export const plantedReserve = 7_654_321

/** The subject of every letter and announcement that staff write. */
export const staffWords = 'A word from the office'

/** A signed-in device, or a code or invitation that nobody has used yet. */
export interface Key {
  readonly kind: 'device' | 'code' | 'invitation'
  readonly secret: string
  /** The record that it opens. */
  readonly subject: string
  readonly holder: Name
  /** The member of staff who created it for somebody else. */
  readonly setUpBy?: Name | undefined
  socket?: WebSocket
}

const spellDigits = (number: number): string =>
  [...String(number)].map((digit) => 'abcdefghij'.charAt(Number(digit))).join('')

export class Cast {
  /** Makes names, addresses and request keys differ from those of other stories on the same server. */
  readonly serial: number
  readonly setUp: SetUp
  /** The id of each person, sale and consignor. */
  readonly ids = new Map<string, string>([['olga', 'olga']])
  /** By the name of each sale that has one: the id of its lots' consignor. */
  readonly consignorIds = new Map<string, string>()
  /** A single item counts as a sale of one lot, so that every move and every law applies to it. */
  readonly sales: string[] = []
  readonly singleItems = new Set<string>()
  /** Auctions of several units. A sale cannot have such lots. */
  readonly auctions: string[] = []
  /** By sale and person: the person to whose paddle staff have joined theirs. No list shows it afterwards. */
  readonly joinedPaddles = new Map<string, string>()
  /** By the id of a merged record: the id that was kept. No read shows it once the person is erased. */
  readonly keptIds = new Map<string, string>()
  keys: Key[] = []
  #titles = 0

  constructor(serial: number, setUp: SetUp) {
    this.serial = serial
    this.setUp = setUp
  }

  /** Manages the gala without an operator's rights, and only reads pages. */
  get manager(): { readonly subject: string; readonly role: 'seller' } {
    return { subject: `manager-${this.serial}`, role: 'seller' }
  }

  /** Texts and statements name a lot or a sale by its title, so no two are the same. Digits would read as a number of units. */
  createTitle(kind: string): string {
    return `${kind} ${spellDigits(++this.#titles)}`
  }

  /** The code by which the lots of a sale name their consignor. */
  createConsignorCode(sale: string): string {
    return `${sale}${this.serial}`
  }

  /** Each story has its own, so that its guests hear of no other story's lots. */
  get interestWords(): { readonly maker: string; readonly category: string } {
    const letters = spellDigits(this.serial)
    return { maker: `Rolex${letters}`, category: `Wine${letters}` }
  }

  findId(name: string): string {
    return this.ids.get(name) ?? 'nobody'
  }

  findName(id: string): string | undefined {
    return [...this.ids].find(([, known]) => known === id)?.[0]
  }

  listDevices(name: Name): Key[] {
    return this.keys.filter(({ holder, kind }) => kind === 'device' && holder === name)
  }

  addSale(name: string, id: string): void {
    this.ids.set(name, id)
    this.sales.push(id)
  }

  addSingleItem(name: string, id: string): void {
    this.addSale(name, id)
    this.singleItems.add(id)
  }

  describe(name: Name): { name: string; email: string } {
    return {
      name: `${toHuman(name)} of story ${this.serial}`,
      email: `${name}.${this.serial}@example.invalid`,
    }
  }

  /** No request of anybody else ever contains these values. */
  listSecrets(guest: Guest): { phone: string; postalAddress: string; card: string } {
    const at = guests.indexOf(guest)
    return {
      phone: `+1202${5_000_000 + this.serial * 10 + at}`,
      postalAddress: `${this.serial} Secret-of-${guest} Road`,
      card: `400000000000900${at}`,
    }
  }

  /** Writes names in the place of ids. */
  translate(text: string): string {
    let plain = text.replaceAll('%3A', ':').replaceAll(`.${this.serial}@`, '@')
    for (const [name, id] of this.ids) plain = plain.replaceAll(id, name)
    return plain.replaceAll(` of story ${this.serial}`, '')
  }

  closeSockets(): void {
    for (const { socket } of this.keys) socket?.terminate()
  }
}

/** Resolves with the next frame that fits, or with `undefined` if the socket closes first. */
async function receive(socket: WebSocket, fits: (frame: Json) => boolean): Promise<Json> {
  const done = new AbortController()
  const framed = new Promise((resolve) => {
    const listen = (data: unknown): void => {
      const frame = JSON.parse(String(data))
      if (fits(frame)) resolve(frame)
    }
    socket.on('message', listen)
    done.signal.addEventListener('abort', () => socket.off('message', listen))
  })
  const closed = once(socket, 'close', { signal: done.signal }).then(
    () => undefined,
    () => undefined,
  )
  return await Promise.race([framed, closed]).finally(() => done.abort())
}

/** Sends a frame on the device's socket, which then stays open. Resolves with the reply, if there is one. */
export async function sendFrame(device: Key, url: string, frame: Json): Promise<Json> {
  if (device.socket?.readyState !== WebSocket.OPEN) {
    const headers = { authorization: `Bearer ${device.secret}` }
    device.socket = new WebSocket(`${url.replace('http', 'ws')}/ws`, 'martillo.v1.json', { headers })
    device.socket.on('error', () => {})
    if ((await receive(device.socket, ({ type }) => type === 'hello')) === undefined) return undefined
  }
  device.socket.send(JSON.stringify({ ...frame, id: 1 }))
  return await receive(device.socket, ({ replyTo }) => replyTo === 1)
}
