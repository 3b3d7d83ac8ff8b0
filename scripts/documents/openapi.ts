/**
 * Builds the OpenAPI document from `protocol/operations`, the same definitions that the server uses.
 *
 * Source: OpenAPI 3.1.1; RFC 9457; docs/internals/spec.md HTTP30.
 */

import type { z } from 'zod'
import { auctionView } from '../../protocol/auctions/auction-view.ts'
import { watchListBody } from '../../protocol/auctions/buyers.ts'
import {
  eventTypeOf,
  type NotificationKind,
  notificationKinds,
  notificationSchemas,
} from '../../protocol/auctions/notifications.ts'
import * as exchangeAnswers from '../../protocol/exchange/exchange-answers.ts'
import { staleHeader } from '../../protocol/http/consistency.ts'
import * as httpAnswers from '../../protocol/http/http-answers.ts'
import { type HttpBodyName, httpBodies } from '../../protocol/http/http-bodies.ts'
import { httpQueries } from '../../protocol/http/http-queries.ts'
import { ignoredFieldsHeader } from '../../protocol/http/ignored-fields.ts'
import { ignoredFields } from '../../protocol/http/ignored-fields-schema.ts'
import * as pageAnswers from '../../protocol/http/page-answers.ts'
import {
  type ProblemCode,
  problemBody,
  problemContentType,
  problems,
  statusesOf,
} from '../../protocol/http/problems.ts'
import { idShape } from '../../protocol/ids.ts'
import * as ledgerAnswers from '../../protocol/ledger/answers.ts'
import * as afterSale from '../../protocol/office/after-sale.ts'
import { saleTotalsBody } from '../../protocol/office/billing/accounts.ts'
import * as cardAnswers from '../../protocol/office/billing/cards.ts'
import * as consignorAnswers from '../../protocol/office/billing/consignors.ts'
import * as givingAnswers from '../../protocol/office/billing/giving.ts'
import * as invoiceAnswers from '../../protocol/office/billing/invoices.ts'
import * as paymentProblemAnswers from '../../protocol/office/billing/payment-problems.ts'
import * as purchaseAnswers from '../../protocol/office/billing/purchases.ts'
import * as resaleAnswers from '../../protocol/office/billing/resale.ts'
import { peopleBody, peopleImportedBody, personAddedBody } from '../../protocol/office/guests.ts'
import * as mailAnswers from '../../protocol/office/mail.ts'
import * as personalData from '../../protocol/office/personal-data.ts'
import * as signInAnswers from '../../protocol/office/sign-in.ts'
import * as textAnswers from '../../protocol/office/texts.ts'
import { incidentsBody, unfinishedWorkBody } from '../../protocol/operating/incidents.ts'
import * as reports from '../../protocol/operating/reports.ts'
import { operationGroups, operations } from '../../protocol/operations/index.ts'
import { listRoles, type Operation, problemsOf } from '../../protocol/operations/operation.ts'
import * as catalogueAnswers from '../../protocol/sales/catalogue-answers.ts'
import * as liveAnswers from '../../protocol/sales/live-sales.ts'
import { lotBatchBody } from '../../protocol/sales/lot-batch.ts'
import * as saleAnswers from '../../protocol/sales/sale-answers.ts'
import { streamEvent } from '../../protocol/socket/server-frames.ts'
import { exampleOfAnswer, exampleOfBody } from './examples.ts'
import { componentsOf, exportedSchemas, type Json, nameOf, type Openness, schemaOf } from './schemas.ts'

const answers: Record<string, z.ZodType> = {
  AuctionView: auctionView,
  StreamEvent: streamEvent,
  ...exportedSchemas(httpAnswers),
  ...exportedSchemas(saleAnswers),
  ...exportedSchemas(purchaseAnswers),
  ...exportedSchemas(resaleAnswers),
  SecondChance: resaleAnswers.secondChanceBody,
  ...exportedSchemas(invoiceAnswers),
  ...exportedSchemas({ incidentsBody, unfinishedWorkBody, saleTotalsBody }),
  ...exportedSchemas(catalogueAnswers),
  ...exportedSchemas(consignorAnswers),
  ...exportedSchemas(cardAnswers),
  ...exportedSchemas(givingAnswers),
  ...exportedSchemas(liveAnswers),
  ...exportedSchemas(paymentProblemAnswers),
  ...exportedSchemas(pageAnswers),
  ...exportedSchemas(personalData),
  ...exportedSchemas(signInAnswers),
  ...exportedSchemas({ lotBatchBody, peopleBody, peopleImportedBody, personAddedBody, watchListBody }),
  ...exportedSchemas(mailAnswers),
  ...exportedSchemas(textAnswers),
  ...exportedSchemas(afterSale),
  ...exportedSchemas(ledgerAnswers),
  ...exportedSchemas(reports),
  ...exportedSchemas(exchangeAnswers),
}
// Any other response is named after the first operation that returns it.
for (const [id, { answer }] of Object.entries(operations) as [string, Operation][])
  if (answer !== undefined && !Object.values(answers).includes(answer))
    answers[`${nameOf(id)}Response`] = answer

const kinds = Object.keys(notificationKinds) as NotificationKind[]
/** The event schema of each notification kind. */
const notifications = Object.fromEntries(
  kinds.map((kind) => [notificationNameOf(kind), notificationSchemas(kind).event]),
)

function notificationNameOf(kind: NotificationKind): string {
  return `${nameOf(kind.toLowerCase())}Notification`
}

const requestNameOf = (body: HttpBodyName): string => `${nameOf(body)}Request`

const refTo = (name: string): Json => ({ $ref: `#/components/schemas/${name}` })

const text = `HTTP interface of a Martillo auction house. Amounts are integers in the minor unit of the currency, times are epoch
milliseconds. The frames of its WebSocket are in [asyncapi.json](asyncapi.json).

Any release may add to the API, so ignore fields, codes and kinds that you do not know. The server does the same with a write,
and names the fields in \`ignoredFields\` and in the header \`Ignored-Fields\`. Every error is a problem (RFC 9457) with a stable
\`code\`.`

export function openApi(openness: Openness = 'open'): Json {
  const responses: Json = {}
  const paths: Record<string, Json> = {}
  for (const [tag, group] of Object.entries(operationGroups))
    for (const [id, operation] of Object.entries(group) as [string, Operation][]) {
      const path = operation.path.replace(/:(\w+)/g, '{$1}')
      const entry = { operationId: id, tags: [tag], ...described(operation, responses) }
      paths[path] = { ...paths[path], [operation.method.toLowerCase()]: entry }
    }
  const requests = Object.entries(httpBodies).map(
    ([name, schema]) => [requestNameOf(name as HttpBodyName), schema] as const,
  )
  return {
    openapi: '3.1.1',
    info: {
      title: 'Martillo',
      version: '',
      description: text,
      license: { name: 'Apache-2.0', identifier: 'Apache-2.0' },
    },
    servers: [{ url: './', description: 'The house that serves this document' }],
    tags: [...Object.keys(operationGroups), 'notifications'].map((name) => ({ name })),
    paths,
    webhooks: Object.fromEntries(kinds.map((kind) => [eventTypeOf(kind), { post: webhookOf(kind) }])),
    components: {
      securitySchemes: {
        bearer: {
          type: 'http',
          scheme: 'bearer',
          bearerFormat: 'JWT',
          description:
            'A token of the house, or of the outside authority that it accepts. The words beside it are roles',
        },
      },
      schemas: {
        Problem: schemaOf(problemBody(Object.keys(problems) as ProblemCode[]), 'output', openness),
        ...componentsOf(Object.fromEntries(requests), 'input', 'open'),
        ...withIgnoredFields(componentsOf({ ...answers, ...notifications }, 'output', openness)),
      },
      responses,
    },
  }
}

/** Adds `ignoredFields` to the schema of every response to a write. The server adds it outside the handlers. */
function withIgnoredFields(schemas: Record<string, Json>): Record<string, Json> {
  const property = schemaOf(ignoredFields, 'output', 'open')
  for (const { answer, body } of Object.values(operations) as Operation[]) {
    if (answer === undefined || body === undefined) continue
    const schema = schemas[nameOfAnswer(answer)] as Json
    schema['properties'] = { ...(schema['properties'] as Json), ignoredFields: property }
  }
  return schemas
}

const staleMark = {
  description: 'No leader has confirmed the response, so it may lack acknowledged changes',
  schema: { type: 'string', enum: ['true'] },
}

const ignoredHeader = {
  description:
    'Fields of the request that the server does not know: percent-encoded paths, separated by commas',
  schema: { type: 'string' },
}

function described(operation: Operation, responses: Json): Json {
  const { body, isDeprecated, upload } = operation
  const allow = listRoles(operation)
  const summary = operation.summary.replaceAll('`', '')
  const parameters = parametersOf(operation)
  return {
    summary,
    ...(isDeprecated && { deprecated: true }),
    security: allow === undefined ? [{}, { bearer: [] }] : allow.map((role) => ({ bearer: [role] })),
    'x-permission': operation.permission,
    ...(parameters.length > 0 && { parameters }),
    ...(body !== undefined && { requestBody: requestOf(body) }),
    ...(upload !== undefined && { requestBody: { required: true, content: filesOf(upload) } }),
    responses: { [operation.status]: answerOf(operation), ...refusalsOf(operation, responses) },
  }
}

function parametersOf({ body, isConditional, parts, path, query }: Operation): Json[] {
  const named = [...path.matchAll(/:(\w+)/g)].map(([, name = '']) => {
    const words = parts?.[name]
    const schema =
      words === undefined ? { pattern: name === 'rest' ? '^[0-9px./]+$' : idShape.source } : { enum: words }
    return { name, in: 'path', required: true, schema: { type: 'string', ...schema } }
  })
  const asked = query === undefined ? {} : schemaOf(httpQueries[query], 'output', 'open')
  const fields = Object.entries((asked['properties'] ?? {}) as Record<string, Json>)
  const needed =
    (query && httpQueries[query].safeParse({}).error?.issues.map(({ path: [name] }) => name)) ?? []
  const given = fields.map(([name, { description, ...schema }]) => ({
    name,
    in: 'query',
    ...(needed.includes(name) && { required: true }),
    ...(description !== undefined && { description }),
    schema,
  }))
  const ofRequest = body === undefined ? [] : retryHeaders
  return [...named, ...given, ...ofRequest, ...(isConditional === true ? [ifMatch] : [])]
}

const retryHeaders = [
  {
    name: 'Idempotency-Key',
    in: 'header',
    description: 'The same for every repeat of a request, which then has its effect once',
    schema: { type: 'string', pattern: '^[!-~]{1,255}$' },
  },
  {
    name: 'Idempotency-Age',
    in: 'header',
    description: 'Of a repeat: milliseconds since the first one was sent',
    schema: { type: 'integer', minimum: 0, maximum: 999_999_999_999_999 },
  },
]
const ifMatch = {
  name: 'If-Match',
  in: 'header',
  description: 'The `ETag` of the settings that the change is meant for',
  schema: { type: 'string' },
}

function requestOf(body: HttpBodyName): Json {
  const example = exampleOfBody(body, httpBodies[body])
  const isNeeded = !httpBodies[body].safeParse({}).success
  const content = { schema: refTo(requestNameOf(body)), ...(example !== undefined && { example }) }
  return { required: isNeeded, content: { 'application/json': content } }
}

const filesOf = (types: readonly string[]): Json =>
  Object.fromEntries(types.map((type) => [type, { schema: { type: 'string', format: 'binary' } }]))

function answerOf(operation: Operation): Json {
  const {
    answer,
    body,
    headers = [],
    isBinary,
    isProbe,
    mediaTypes,
    method,
    skipsBarrier,
    status,
    summary,
  } = operation
  const description = status === 101 ? 'The connection is a WebSocket from now on' : summary
  const all = {
    ...Object.fromEntries(headers.map((name) => [name, { schema: { type: 'string' } }])),
    ...(body !== undefined && { [ignoredFieldsHeader]: ignoredHeader }),
    ...(method === 'GET' && !isProbe && !skipsBarrier && { [staleHeader]: staleMark }),
  }
  const given = Object.keys(all).length > 0 && { headers: all }
  if (mediaTypes !== undefined) return { description, ...given, content: filesOf(mediaTypes) }
  if (isBinary) return { description, content: { 'application/octet-stream': {} } }
  if (answer === undefined) {
    const isText = status === 200
    return {
      description,
      ...given,
      ...(isText && { content: { 'text/plain': { schema: { type: 'string' } } } }),
    }
  }
  const example = exampleOfAnswer(answer)
  const content = { schema: refTo(nameOfAnswer(answer)), ...(example !== undefined && { example }) }
  return { description, ...given, content: { 'application/json': content } }
}

function nameOfAnswer(answer: z.ZodType): string {
  const [name] = Object.entries(answers).find(([, schema]) => schema === answer) ?? []
  if (name === undefined) throw new Error('the schema is not the response of any operation')
  return name
}

/**
 * Returns an operation's error responses by status. Operations with the same error codes share a response
 * object.
 */
function refusalsOf(operation: Operation, responses: Json): Json {
  const byStatus = new Map<number, ProblemCode[]>()
  for (const code of problemsOf(operation))
    for (const status of statusesOf(code)) byStatus.getOrInsert(status, []).push(code)
  const entries = [...byStatus].map(([status, codes]) => {
    const name = [status, ...codes.toSorted()].join('.')
    responses[name] ??= refusalOf(status, codes.toSorted())
    return [status, { $ref: `#/components/responses/${name}` }] as const
  })
  return Object.fromEntries(entries)
}

function refusalOf(status: number, codes: readonly ProblemCode[]): Json {
  const waits = status === 429 || status === 503
  const schema = { allOf: [refTo('Problem'), { properties: { code: { enum: codes } } }] }
  return {
    description: codes.map((code) => `\`${code}\`: ${problems[code].title}`).join('\n\n'),
    ...(waits && {
      headers: {
        'Retry-After': { description: 'Seconds', schema: { type: 'integer', minimum: 0 } },
      },
    }),
    content: { [problemContentType]: { schema } },
  }
}

function webhookOf(kind: NotificationKind): Json {
  const signed = ['webhook-id', 'webhook-timestamp', 'webhook-signature'].map((name) => ({
    name,
    in: 'header',
    required: true,
    description: 'Standard Webhooks',
    schema: { type: 'string' },
  }))
  return {
    operationId: eventTypeOf(kind),
    tags: ['notifications'],
    summary: notificationKinds[kind],
    parameters: signed,
    requestBody: {
      required: true,
      content: { 'application/cloudevents+json': { schema: refTo(notificationNameOf(kind)) } },
    },
    responses: { '2XX': { description: 'It is delivered; anything else is tried again' } },
  }
}
