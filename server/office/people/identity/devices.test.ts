/**
 * Random evenings of a couple who share an address, a neighbour, and an impostor who types the couple's details but cannot read
 * their mail. The model knows only who each record belongs to, and who placed each bid. MARTILLO_CASES sets the number of evenings.
 */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { Random } from '../../../../lib/runtime/random.ts'
import type { PeopleBody } from '../../../../protocol/office/guests.ts'
import type { SignedInAccount } from '../../../../protocol/office/sign-in.ts'
import { type Gala, Venue } from './testing/venue.ts'

const evenings = Number(process.env['MARTILLO_CASES'] ?? 3)
const venue = new Venue()
beforeAll(() => venue.open(), 120_000)
afterAll(() => venue.close())

interface Human {
  readonly details: { readonly name: string; readonly email: string }
  readonly readsMail: boolean
  /** The tokens on this person's two devices. */
  readonly devices: (string | undefined)[]
  /** The lots on which each of the person's records has bid. An erased record has none. */
  readonly records: Map<string, Set<string>>
}

type Step = (human: Human, device: number) => Promise<boolean>

class Evening {
  readonly #random: Random
  readonly #sales: readonly Gala[]
  readonly #humans: readonly Human[]
  readonly #spentInvitations: object[] = []
  /** Codes mailed to each address since its last sign-in, which the server limits. */
  readonly #unusedCodes = new Map<string, number>()
  #amount = 1_000

  constructor(seed: number, sales: readonly Gala[]) {
    this.#random = new Random(seed)
    this.#sales = sales
    const create = (name: string, home: string, readsMail = true): Human => ({
      details: { name, email: `${home}@evening${seed}.example.org` },
      readsMail,
      devices: [],
      records: new Map(),
    })
    this.#humans = [
      create('Ann', 'home'),
      create('Bob', 'home'),
      create('Cy', 'cy'),
      create('Ann', 'home', false),
    ]
  }

  /** Each returns whether it happened. */
  readonly steps: Readonly<Record<string, Step>> = {
    register: async ({ details, devices, records }, device) => {
      const unused = this.#unusedCodes.get(details.email) ?? 0
      if (unused === 4) return false
      this.#unusedCodes.set(details.email, unused + 1)
      const { id, token } = await venue.register(details, ...this.#sales)
      records.set(id, new Set())
      devices[device] = token
      return true
    },
    invitation: async ({ details, devices, readsMail, records }, device) => {
      if (!readsMail) {
        for (const forwarded of this.#spentInvitations)
          expect((await venue.ask(devices[device], '/sign-in/invitation', forwarded)).status).toBe(401)
        return false
      }
      const id = await venue.list(this.#random.pick(this.#sales), details)
      records.set(id, new Set())
      if (this.#random.chance(0.3)) return false
      const link = await venue.invite(id)
      devices[device] = (
        await venue.must<SignedInAccount>(devices[device], '/sign-in/invitation', link)
      ).token
      this.#spentInvitations.push(link)
      return true
    },
    code: async (human, device) => {
      const present = human.readsMail ? await this.#listPresent(human) : []
      if (present.length === 0) return false
      const { account, choices = [], proof } = await this.#enterCode(human, human.devices[device])
      const [id, ...more] = choices.flatMap((one) => (human.records.has(one.id) ? one.id : []))
      const body = { proof, id, alsoMine: more.filter(() => this.#random.chance(0.5)) }
      const keeps = id === undefined || (account !== undefined && this.#random.chance(0.5))
      human.devices[device] = (
        keeps ? account : await venue.must<SignedInAccount>(undefined, '/sign-in/email/choose', body)
      )?.token
      return true
    },
    bid: async (human, device) => {
      const token = human.devices[device]
      const id = await this.#whoIs(token)
      if (id === undefined) return false
      const { id: saleId, lots } = this.#random.pick(this.#sales)
      const lot = this.#random.pick(lots)
      const isPresent = (await this.#listPresent(human)).includes(id)
      await venue.ask(token, `/sales/${saleId}/paddle`, {})
      this.#amount += 2_000
      expect((await venue.bid(token, lot, this.#amount)).status).toBe(isPresent ? 201 : 403)
      if (isPresent) human.records.get(id)?.add(lot)
      return isPresent
    },
    merge: async (human) => {
      const [id, duplicateId] = await this.#listPresent(human)
      return duplicateId !== undefined && Boolean(await venue.operate(`/buyers/${id}/merge`, { duplicateId }))
    },
    link: async () => {
      const [[bidderId] = [], [withId] = []] = await Promise.all(
        this.#humans.slice(0, 2).map((one) => this.#listPresent(one)),
      )
      const path = `/sales/${this.#random.pick(this.#sales).id}/links`
      const { operatorToken } = venue.house
      const request = this.#random.chance(0.7)
        ? venue.ask(operatorToken, path, { bidderId, withId })
        : venue.ask(operatorToken, `${path}/${bidderId}`, undefined, 'DELETE')
      return (await request).status < 300
    },
    erase: async ({ devices, records }, device) => {
      const own = await this.#whoIs(devices[device])
      if (own === undefined) return false
      for (const [id, lots] of records) if ((await this.#resolve(id)) === own) lots.clear()
      await venue.must(devices[device], `/buyers/${own}`, undefined, 'DELETE')
      return true
    },
  }

  async play(happened: Set<string>): Promise<void> {
    for (let step = 0; step < 50; step++) {
      const name = this.#random.pick([...Object.keys(this.steps), 'bid', 'bid', 'bid', 'register', 'code'])
      if (await this.steps[name]?.(this.#random.pick(this.#humans), this.#random.below(2))) happened.add(name)
      if (name !== 'bid') await this.#checkDevices()
    }
    for (const human of this.#humans) if (human.readsMail) await this.#checkBids(human)
  }

  async #checkDevices(): Promise<void> {
    for (const { devices, records } of this.#humans)
      for (const [at, token] of devices.entries()) {
        const id = await this.#whoIs(token)
        if (id === undefined) devices[at] = undefined
        else expect([...records.keys()], 'a device has an account of its owner').toContain(id)
      }
  }

  /** A new device and one code lead to every bid. */
  async #checkBids(human: Human): Promise<void> {
    const used = [...human.records].filter(([, lots]) => lots.size > 0)
    if (used.length === 0) return
    const { account, proof } = await this.#enterCode(human, undefined)
    for (const [record, lots] of used) {
      const id = (await this.#resolve(record)) ?? ''
      expect(human.records.has(id), 'a record was merged only with its own person').toBe(true)
      const { token } =
        account ?? (await venue.must<SignedInAccount>(undefined, '/sign-in/email/choose', { proof, id }))
      expect(await venue.readBids(token)).toEqual(expect.arrayContaining([...lots]))
    }
  }

  #enterCode({ details: { email } }: Human, token: string | undefined) {
    this.#unusedCodes.delete(email)
    return venue.enterCode(email, token)
  }

  async #whoIs(token: string | undefined): Promise<string | undefined> {
    if (token === undefined) return undefined
    const { body, status } = await venue.ask(token, '/tokens/renew', {})
    expect([201, 401]).toContain(status)
    return body['subject'] as string | undefined
  }

  async #resolve(id: string): Promise<string | undefined> {
    return (await venue.ask(venue.house.operatorToken, `/buyers/${id}`)).body['id'] as string | undefined
  }

  async #listPresent({ details, records }: Human): Promise<string[]> {
    const { people } = await venue.operate<PeopleBody>(`/people?q=${details.email}`)
    return [...records.keys()].filter((id) => people.some((person) => person.id === id))
  }
}

test(
  "PERSON1, PERSON2, PERSON4 no device gains somebody else's account, and every bid stays within its bidder's reach",
  async () => {
    const happened = new Set<string>()
    for (let seed = 1; seed <= evenings; seed++) {
      const evening = new Evening(seed, [await venue.createSale(0), await venue.createSale(2)])
      await evening.play(happened).catch((cause: unknown) => {
        throw new Error(`seed ${seed} failed`, { cause })
      })
    }
    expect([...happened].sort()).toEqual(['bid', 'code', 'erase', 'invitation', 'link', 'merge', 'register'])
  },
  evenings * 90_000,
)
