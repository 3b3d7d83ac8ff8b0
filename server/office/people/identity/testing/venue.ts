/** A server on three Raft groups, with a mail server, and the steps that guests and staff take there. */
import { systemClock } from '../../../../../lib/runtime/clock.ts'
import type { SaleId } from '../../../../../protocol/ids.ts'
import type { EmailCodeCheckedBody } from '../../../../../protocol/office/identity.ts'
import type { MailMessage } from '../../../../../protocol/office/mail.ts'
import type { SignedInAccount } from '../../../../../protocol/office/sign-in.ts'
import { type Cluster, openSingleNode } from '../../../../../state-cluster/index.ts'
import { type MailServer, startMailServer } from '../../../../../tests/support/mail-server.ts'
import { removeFolder, temporaryFolder, until } from '../../../../../tests/support/processes.ts'
import { sinkInto } from '../../../../testing/sink.ts'
import { type Answer, TestHouse } from '../../../../testing/test-server.ts'

export interface Gala {
  readonly id: SaleId
  readonly lots: readonly string[]
}

interface Details {
  readonly name: string
  readonly email?: string
  readonly phone?: string
}

export class Venue {
  readonly #dataDir = temporaryFolder()
  readonly #published: string[] = []
  #mail!: MailServer
  house!: TestHouse<Cluster>

  async open(): Promise<void> {
    this.#mail ??= await startMailServer(0, { hideSTARTTLS: true })
    const onFatal = (error: Error): never => {
      throw error
    }
    const cluster = await openSingleNode({
      dataDir: this.#dataDir,
      groupCount: 3,
      clock: systemClock,
      onFatal,
    })
    const settings = {
      jwtSecret: Buffer.alloc(32, 7).toString('base64url'),
      smtpUrl: this.#mail.url,
      mailFrom: 'bids@auction.example',
    }
    this.house = await TestHouse.openOn(cluster, { settings, sink: sinkInto(this.#published) })
  }

  async stop(): Promise<void> {
    await this.house.close()
    await this.house.cluster.close()
  }

  async close(): Promise<void> {
    await this.stop()
    await this.#mail.close()
    removeFolder(this.#dataDir)
  }

  ask(token: string | undefined, path: string, body?: object, method?: string): Promise<Answer> {
    return this.house.ask(path, { token, body, ...(method && { method }) })
  }

  /** Throws if the request is refused. */
  async must<Body = Answer['body']>(...request: Parameters<Venue['ask']>): Promise<Body> {
    const { body, status, text } = await this.ask(...request)
    if (status >= 300) throw new Error(`${request[1]}: ${text}`)
    return body as Body
  }

  operate<Body = Answer['body']>(path: string, body?: object, method?: string): Promise<Body> {
    return this.must(this.house.operatorToken, path, body, method)
  }

  async createSale(groupId?: number): Promise<Gala> {
    const { id } = await this.operate<Gala>('/sales', {
      title: 'A gala',
      mode: 'silent',
      closesAt: Date.now() + 3_600_000,
    })
    if (groupId !== undefined && this.house.cluster.groupOf(id as never) !== groupId)
      return this.createSale(groupId)
    const lots: string[] = []
    for (const lot of ['1', '2'])
      lots.push(
        (await this.operate<Gala>(`/sales/${id}/lots`, { lot, title: 'A basket', openingBid: 1_000 })).id,
      )
    return { id, lots }
  }

  async list(sale: Gala, details: Details & { readonly paddle?: number }): Promise<string> {
    return (await this.operate<Gala>('/people', { ...details, saleId: sale.id, allowDuplicate: true })).id
  }

  async register(details: Details, ...sales: readonly Gala[]): Promise<SignedInAccount> {
    const account = await this.must<SignedInAccount>(undefined, '/buyers', details)
    if (details.email !== undefined) await this.#mail.next(details.email, /code/)
    for (const { id } of sales) await this.must(account.token, `/sales/${id}/paddle`, {})
    return account
  }

  async enterCode<Body = EmailCodeCheckedBody>(
    email: string,
    token?: string,
    route = 'check',
    more = {},
  ): Promise<Body> {
    await this.must(undefined, '/sign-in/email/start', { email })
    const [code] = /\b\d{8}\b/.exec((await this.#mail.next(email, /code/)).text) ?? []
    return this.must(token, `/sign-in/email/${route}`, { email, code, ...more })
  }

  /** Returns the body that uses the invitation. */
  async invite(id: string): Promise<{ readonly invitation: string | undefined }> {
    this.#published.length = 0
    await this.operate(`/buyers/${id}/invitation`, {})
    const find = () => this.#published.find((text) => text.includes('invitationKey'))
    await until('the invitation is published', () => find() !== undefined)
    return { invitation: (JSON.parse(find() ?? '') as MailMessage).event.data.invitationKey }
  }

  bid(token: string | undefined, auctionId: string | undefined, amount: number): Promise<Answer> {
    return this.ask(token, '/bids', { auctionId, amount })
  }

  async readBids(token: string | undefined): Promise<string[]> {
    return (await this.must<{ auctions: Gala[] }>(token, '/bids')).auctions.map(({ id }) => id)
  }

  async readPaddles({ id }: Gala): Promise<number[]> {
    const { paddles } = await this.operate<{ paddles: { paddle: number; status: string }[] }>(
      `/sales/${id}/paddles`,
    )
    return paddles.flatMap(({ paddle, status }) => (status === 'approved' ? paddle : []))
  }
}
