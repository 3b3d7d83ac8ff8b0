/** Every outside service that Martillo calls. `callers.test.ts` fails for a file that uses the network and is in no row. */
import { generateKeyPairSync } from 'node:crypto'
import { text } from 'node:stream/consumers'
import { s3Destination } from '../../clients/reports/destinations/s3.ts'
import { type Feed, SourceCache } from '../../clients/reports/source-cache.ts'
import { houseLogs } from '../../cmd/wiring/house-logs.ts'
import { s3Store as openBackupBucket } from '../../deployment/backup/s3-store.ts'
import { withNodeState } from '../../deployment/backup/state-nodes.ts'
import { deactivateAccount } from '../../deployment/certificates/acme.ts'
import { createMailer, type Mailer } from '../../lib/mail/mailer.ts'
import type { MailConfig } from '../../lib/mail/settings.ts'
import { systemClock as clock } from '../../lib/runtime/clock.ts'
import { loadConfig } from '../../lib/runtime/config.ts'
import { silentLogger as logger } from '../../lib/runtime/logger.ts'
import { otlpLogs, otlpTraces } from '../../lib/runtime/otlp.ts'
import { StripeAdapter } from '../../lib/stripe/adapter.ts'
import type { TextAccount } from '../../lib/texts/settings.ts'
import { postText } from '../../lib/texts/twilio.ts'
import type { ReadinessCheck } from '../../protocol/operating/readiness.ts'
import { createAccessTokenVerifier } from '../../server/engine/auth/auth.ts'
import { fromUrl, KeySource } from '../../server/engine/auth/key-source.ts'
import { discover } from '../../server/engine/auth/oidc.ts'
import type { ServerConfig } from '../../server/engine/config.ts'
import type { PictureFile } from '../../server/office/pictures/picture.ts'
import { s3Store as openPictureBucket } from '../../server/office/pictures/s3-store.ts'
import { AmqpBus } from '../../services/after-sale/bus/amqp.ts'
import { declareSubscription } from '../../services/after-sale/bus/pulsar-api.ts'
import { Database } from '../../services/after-sale/kit/database.ts'
import { HttpClient } from '../../services/after-sale/kit/http-client.ts'
import { HostAddresses } from '../../services/notifier/addresses.ts'
import { notifierConfig } from '../../services/notifier/config.ts'
import { openQueue } from '../../services/notifier/sqs.ts'
import { webhookPoster } from '../../services/notifier/webhook.ts'
import { houseHttp } from '../support/bidder.ts'
import { smallPng } from '../support/pictures.ts'
import { amqp, http, postgres, smtp, webSocket } from './protocols.ts'
import type { Protocol, Slowness } from './stand-in.ts'

export interface ServiceClient {
  /** Does one piece of work. Rejects with the reason that the operator is given. */
  call(): Promise<unknown>
  close?(): unknown
}

/** How a running `martillo start` comes to call the service. */
interface ServerSetup {
  readonly env: (url: string) => NodeJS.ProcessEnv
  /** Absent if the server calls by itself. */
  readonly provoke?: (server: { url: string; token: string }, url: string) => Promise<unknown>
  /** Its settings would keep the server from calling another service. */
  readonly needsOwnServer?: true
}

export interface OutsideService {
  readonly name: string
  /** The source files that use the network for it. */
  readonly files: readonly string[]
  readonly protocol: Protocol
  /** A call ends within this long, with all its retries. */
  readonly deadlineS: number
  /** The slowest responses that must still count, and the document that allows them. */
  readonly slow: Slowness & { readonly source: string }
  /** The readiness check that reports its failures. */
  readonly check: ReadinessCheck['name']
  open(url: string, folder: string): ServiceClient | Promise<ServiceClient>
  readonly inServer?: ServerSetup
  /** Where a real server meets its faults, if that takes more setting up than `inServer` can describe. */
  readonly testedIn?: 'occasions.test.ts' | 'orders.test.ts'
}

export const awsEnv = {
  AWS_REGION: 'us-east-1',
  AWS_ACCESS_KEY_ID: 'test',
  AWS_SECRET_ACCESS_KEY: 'test',
  AWS_EC2_METADATA_DISABLED: 'true',
  AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED: 'true',
}

const { webhookTimeoutMs } = loadConfig({ notifier: notifierConfig }, { env: {} }).notifier
const never = new AbortController().signal
/** For the services whose 2xx counts as soon as it arrives, because the work is then done. */
const failing = 500
/** Five attempts of a minute each. */
const bucketDeadlineS = 305
const ownLimit = 'our own limit: the service names none, and the call is safe to retry'
const twilioSid = `AC${'0'.repeat(32)}`

function failIf(trouble: unknown): void {
  if (trouble) throw new Error(String(trouble))
}

function request(method: string, path: string, body?: object): NonNullable<ServerSetup['provoke']> {
  return ({ token, url }) =>
    fetch(url + path, {
      method,
      headers: {
        authorization: `Bearer ${token}`,
        'content-type': body instanceof Uint8Array ? 'image/png' : 'application/json',
      },
      body: body instanceof Uint8Array ? new Uint8Array(body) : JSON.stringify(body),
    })
}

export const outsideServices: readonly OutsideService[] = [
  {
    name: 'the queue',
    files: ['services/notifier/sqs.ts'],
    protocol: http(),
    deadlineS: 30,
    slow: { steps: [{ seconds: 20 }], source: 'SQS holds a long poll for 20 s' },
    check: 'queue',
    async open(url) {
      const queue = await openQueue({ queueUrl: `${url}/0/events.fifo`, endpoint: url })
      return { call: () => queue.receive({ waitS: 20, holdS: 30 }, never), close: queue.close }
    },
    inServer: {
      env: (url) => ({ SQS_QUEUE_URL: `${url}/0/events.fifo`, AWS_ENDPOINT_URL_SQS: url }),
      needsOwnServer: true,
    },
  },
  {
    name: 'a webhook or a push service',
    files: ['services/notifier/webhook.ts', 'services/notifier/addresses.ts', 'services/notifier/push.ts'],
    protocol: http(undefined, failing),
    deadlineS: 15,
    slow: { steps: [{ seconds: 14 }], source: 'Standard Webhooks recommends at least 15 s' },
    check: 'webhooks',
    open(endpoint) {
      const addresses = new HostAddresses(clock)
      const limits = { timeoutMs: webhookTimeoutMs, socketsMax: 1 }
      const poster = webhookPoster({ ...limits, privateAllowed: true, now: Date.now, addresses })
      return {
        async call() {
          const result = await poster.post({ endpoint, id: 'event', body: '{}', secrets: [] }, never)
          failIf(!result.ok && result.detail)
        },
        close: poster.close,
      }
    },
    inServer: {
      env: () => ({}),
      async provoke({ token, url }, endpoint) {
        const operator = houseHttp(url, token)
        await operator.registerBuyer({ name: 'Hook', interests: ['clocks'], endpoint })
        await operator.createAuction({
          title: 'A clock',
          tags: ['clocks'],
          openingBid: 100,
          durationMs: 60_000,
        })
      },
    },
  },
  {
    name: 'the mail server',
    files: ['lib/mail/mailer.ts'],
    protocol: smtp,
    deadlineS: 1200,
    slow: {
      steps: [{ seconds: 299 }, { after: 'RCPT TO', seconds: 299 }, { after: '\r\n.\r\n', seconds: 599 }],
      source: 'RFC 5321, 4.5.3.2',
    },
    check: 'mail',
    open(smtpUrl, dataFolder) {
      const config = { smtpUrl, mailFrom: 'bids@auction.example' } as MailConfig
      const mailer = createMailer(config, { clock, logger, dataFolder }) as Mailer
      const mail = {
        to: 'ann@example.org',
        language: 'en',
        subject: 'Hello',
        text: 'Hello',
        html: 'Hello',
      } as const
      return {
        call: () => mailer.send(mail).catch(() => Promise.reject(new Error(mailer.problem))),
        close: mailer.close,
      }
    },
    inServer: {
      env: (url) => ({ MARTILLO_SMTP_URL: url, MARTILLO_MAIL_FROM: 'bids@auction.example' }),
      provoke: request('POST', '/mail/test', { to: 'ann@example.org' }),
    },
  },
  {
    name: 'Twilio',
    files: ['lib/texts/twilio.ts'],
    protocol: http(() => ({ sid: 'SM1' }), failing),
    deadlineS: 25,
    slow: {
      steps: [{ seconds: 24 }],
      source: "Twilio's libraries wait 30 s, and we must respond to our client before that",
    },
    check: 'texts',
    open(url) {
      const account = { url, accountSid: twilioSid, authToken: 'test', from: '+12025550143' } as TextAccount
      const message = { to: '+12025550144', body: 'Hello', validSeconds: 60 }
      return { call: async () => failIf((await postText(account, message)).failure?.cause) }
    },
    inServer: {
      env: (url) => ({
        MARTILLO_TWILIO_URL: url,
        MARTILLO_TWILIO_ACCOUNT_SID: twilioSid,
        MARTILLO_TWILIO_AUTH_TOKEN: 'test',
        MARTILLO_TEXTS_FROM: '+12025550143',
        MARTILLO_TEXTS_COUNTRIES: 'US',
      }),
      async provoke({ url }) {
        const { token } = await houseHttp(url).registerBuyer({ name: 'Ann', interests: [] })
        const askForCode = request('POST', '/sign-in/text/start', { phone: '+12025550144', alerts: true })
        await askForCode({ token, url }, url)
      },
    },
  },
  {
    name: 'Stripe',
    files: ['lib/stripe/adapter.ts'],
    protocol: http(() => ({ id: 'cus_1' })),
    deadlineS: 80,
    slow: { steps: [{ seconds: 79 }], source: "Stripe's libraries wait 80 s" },
    check: 'Stripe',
    open(url) {
      const stripe = new StripeAdapter({ key: 'sk_test_1', url })
      return { call: () => stripe.createCustomer({ key: 'once', metadata: {} }), close: () => stripe.close() }
    },
    inServer: {
      env: (url) => ({
        MARTILLO_STRIPE_KEY: 'sk_test_1',
        MARTILLO_PAYMENTS_URL: url,
        MARTILLO_STRIPE_RECONCILE_MS: '100',
      }),
    },
  },
  {
    name: 'the bucket of the backup',
    files: ['lib/runtime/s3.ts', 'deployment/backup/s3-store.ts'],
    protocol: http(() => '<ListBucketResult></ListBucketResult>'),
    deadlineS: bucketDeadlineS,
    slow: { steps: [{ seconds: 59 }], source: 'the AWS CLI waits 60 s' },
    check: 'backup',
    open(url) {
      const store = openBackupBucket('s3://backup', url)
      return { call: () => store.list('log', never) }
    },
    inServer: { env: (url) => ({ MARTILLO_BACKUP_TO: 's3://backup', MARTILLO_BACKUP_S3_ENDPOINT: url }) },
  },
  {
    name: 'the bucket of the pictures',
    files: ['server/office/pictures/s3-store.ts'],
    protocol: http(),
    deadlineS: 20,
    slow: { steps: [{ seconds: 19 }], source: ownLimit },
    check: 'pictures',
    open(url) {
      const store = openPictureBucket('s3://pictures', url)
      return { call: () => store.get({ name: 'clock.png' } as PictureFile) }
    },
    inServer: {
      env: (url) => ({ MARTILLO_PICTURES: 's3://pictures', MARTILLO_PICTURES_S3_ENDPOINT: url }),
      provoke: request('POST', '/pictures', smallPng),
    },
  },
  {
    name: 'the bucket of a report',
    files: ['clients/reports/destinations/s3.ts'],
    protocol: http(),
    deadlineS: bucketDeadlineS,
    slow: { steps: [{ seconds: 59 }], source: 'the AWS CLI waits 60 s' },
    check: 'reports',
    open: (url) => ({ call: s3Destination('s3://reports/sales.csv', url).readManifest }),
  },
  {
    name: 'a bucket that assembles an upload',
    files: ['clients/reports/destinations/s3.ts'],
    protocol: http(() => '<CompleteMultipartUploadResult></CompleteMultipartUploadResult>'),
    deadlineS: 5 * 1_805,
    slow: { steps: [{ seconds: 900 }], source: 'CompleteMultipartUpload may take several minutes' },
    check: 'reports',
    open(url) {
      const { complete } = s3Destination('s3://reports/sales.csv', url)
      return { call: () => complete('upload', []) }
    },
  },
  {
    name: 'a source of a report',
    files: ['clients/reports/source-cache.ts'],
    protocol: http(),
    deadlineS: 30,
    slow: { steps: [{ seconds: 29 }], source: ownLimit },
    check: 'reports',
    open(address, folder) {
      const cache = new SourceCache(folder, clock)
      const feed = { address, source: { name: 'rates', refreshMs: 0, parse: () => [] } } as unknown as Feed
      return { call: async () => failIf((await cache.refresh(feed, Number.POSITIVE_INFINITY, never)).error) }
    },
  },
  {
    name: "the identity provider's keys",
    files: ['server/engine/auth/key-source.ts'],
    protocol: http(),
    deadlineS: 10,
    slow: { steps: [{ seconds: 4 }], source: 'jose waits 5 s' },
    check: 'identity provider',
    open(url) {
      let warning: unknown
      const source = new KeySource({
        load: fromUrl(url),
        read: String,
        changed() {},
        failed() {},
        clock,
        logger: { ...logger, warn: (event) => (warning = event) },
      })
      return { call: async () => failIf('retryAfterMs' in (await source.after(source.fetches)) && warning) }
    },
    inServer: { env: (url) => ({ MARTILLO_JWKS_URL: url }) },
  },
  {
    name: "the identity provider's sign-in",
    files: ['server/engine/auth/oidc.ts'],
    protocol: http((issuer) => ({ issuer })),
    deadlineS: 10,
    slow: { steps: [{ seconds: 9 }], source: 'our own limit, because a person waits' },
    check: 'identity provider',
    open: (tokenIssuer) => ({
      call: () => discover({ tokenIssuer, oidcClientId: 'martillo' } as ServerConfig, logger),
    }),
    inServer: {
      env: (url) => ({
        MARTILLO_TOKEN_ISSUER: url,
        MARTILLO_OIDC_CLIENT_ID: 'martillo',
        MARTILLO_PUBLIC_URL: 'http://127.0.0.1:8080',
      }),
      provoke: request('POST', '/sign-in/oidc/start', {}),
    },
  },
  {
    name: "the keys of the identity provider's access tokens",
    testedIn: 'occasions.test.ts',
    files: ['server/engine/auth/auth.ts'],
    protocol: http(() => ({ keys: [] })),
    deadlineS: 5,
    slow: { steps: [{ seconds: 4 }], source: 'jose waits 5 s' },
    check: 'identity provider',
    open(url) {
      const verify = createAccessTokenVerifier(url, url, 0)
      const token = `${Buffer.from('{"alg":"RS256"}').toString('base64url')}.e30.AA`
      // Only keys that have arrived can show that none matches.
      return {
        call: () => verify(token).catch((error) => failIf(error.name !== 'JWKSNoMatchingKey' && error)),
      }
    },
  },
  {
    name: 'the certificate authority',
    testedIn: 'occasions.test.ts',
    files: ['deployment/certificates/acme.ts', 'deployment/certificates/retry-after.ts'],
    protocol: http((url) => ({ newNonce: url })),
    deadlineS: 30,
    slow: { steps: [{ seconds: 29 }], source: ownLimit },
    check: 'certificate',
    open(url) {
      const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
      const accountKey = String(privateKey.export({ type: 'pkcs8', format: 'pem' }))
      return { call: () => deactivateAccount(url, { accountKey, accountUrl: url }) }
    },
  },
  {
    name: 'the collector of logs',
    files: ['lib/runtime/otlp.ts'],
    protocol: http(undefined, failing),
    deadlineS: 22,
    slow: { steps: [{ seconds: 9 }], source: 'OTLP exporters wait 10 s' },
    check: 'log collector',
    open: (url) => ({
      call: () =>
        new Promise((resolve, onLost) => {
          const onSent = () => resolve(undefined)
          const logs = otlpLogs({
            url,
            protocol: 'http/json',
            service: 'test',
            process: 'test',
            onLost,
            onSent,
          })
          logs.write(JSON.stringify({ level: 'info', time: 0, event: 'tried' }))
          void logs.close()
        }),
    }),
    inServer: { env: (url) => ({ OTEL_EXPORTER_OTLP_LOGS_ENDPOINT: url }) },
  },
  {
    name: 'the collector of traces',
    files: ['lib/runtime/otlp.ts'],
    protocol: http(undefined, failing),
    deadlineS: 22,
    slow: { steps: [{ seconds: 9 }], source: 'OTLP exporters wait 10 s' },
    check: 'trace collector',
    open: (endpoint) => ({
      call: () =>
        new Promise((resolve, reject) => {
          const onLost = (_: number, error: unknown) => reject(error)
          const onSent = () => resolve(undefined)
          const traces = otlpTraces({ endpoint, service: 'test', every: 1, random: () => 0, onLost, onSent })
          traces.begin('tried', { kind: 'server' })?.end()
          void traces.close()
        }),
    }),
    inServer: {
      env: (url) => ({ OTEL_EXPORTER_OTLP_ENDPOINT: url, MARTILLO_TRACE_EVERY: '1' }),
      provoke: request('POST', '/buyers', { name: 'Traced' }),
    },
  },
  {
    name: "a peer's logs",
    files: ['cmd/wiring/house-logs.ts'],
    protocol: http(() => []),
    deadlineS: 5,
    slow: { steps: [{ seconds: 4 }], source: ownLimit },
    check: 'log peers',
    open(url, folder) {
      const search = houseLogs({ folder, peers: [url] }, () => 'token')
      return { call: async () => failIf((await search({ limit: 1 })).unreachable[0]?.reason) }
    },
    inServer: { env: (url) => ({ MARTILLO_LOG_PEERS: url }), provoke: request('GET', '/log-lines') },
  },
  {
    name: "a state node's backup",
    testedIn: 'occasions.test.ts',
    files: ['deployment/backup/state-nodes.ts'],
    protocol: http(),
    deadlineS: 120,
    slow: { steps: [{ seconds: 14 }], source: ownLimit },
    check: 'backup download',
    open: (url) => ({ call: () => withNodeState({ urls: [url], token: undefined }, text) }),
  },
  {
    name: 'a payment provider, a warehouse or a carrier',
    testedIn: 'orders.test.ts',
    files: ['services/after-sale/kit/http-client.ts'],
    protocol: http(),
    deadlineS: 4,
    slow: {
      steps: [{ seconds: 3 }],
      source: 'our own protocol for providers, which repeats a call with its key',
    },
    check: 'after-sale',
    open(url) {
      const client = new HttpClient({ url })
      return { call: () => client.call({ method: 'GET' }), close: () => client.close() }
    },
  },
  {
    name: 'PostgreSQL',
    testedIn: 'orders.test.ts',
    files: ['services/after-sale/kit/database.ts', 'services/after-sale/kit/cdc.ts'],
    protocol: postgres,
    deadlineS: 65,
    slow: { steps: [{ after: 'values', seconds: 60 }], source: 'the statement_timeout that we set' },
    check: 'after-sale',
    open(url) {
      const database = new Database({ url: `${url}/orders?user=test&password=test` })
      return { call: () => database.rows('values'), close: () => database.close() }
    },
  },
  {
    name: 'RabbitMQ',
    testedIn: 'orders.test.ts',
    files: ['services/after-sale/bus/amqp.ts'],
    protocol: amqp,
    deadlineS: 15,
    slow: { steps: [{ seconds: 4 }], source: 'RabbitMQ expects a few hundred milliseconds under load' },
    check: 'after-sale',
    open(url) {
      const bus = new AmqpBus({ url, subscriptions: {}, clock, random: Math.random, logger })
      return { call: () => bus.countDeadLetters(), close: () => bus.close() }
    },
  },
  {
    name: 'Pulsar',
    testedIn: 'orders.test.ts',
    files: ['services/after-sale/bus/pulsar-api.ts'],
    protocol: webSocket,
    deadlineS: 15,
    slow: { steps: [{ seconds: 14 }], source: ownLimit },
    check: 'after-sale',
    open: (url) => ({
      call: () => declareSubscription({ url, clock }, { topic: 'events', name: 'orders', type: 'Shared' }),
    }),
  },
]
