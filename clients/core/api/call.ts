/**
 * The types of every HTTP call, which follow from `protocol/operations`, and calls that name their route.
 *
 * `index.ts` finds an operation's route in a generated table. Code that bidders load spells the route out instead, so that
 * their pages carry no table. The compiler checks both against the same operation.
 */
import type { z } from 'zod'
import type { HttpBodyName, HttpRequestOf } from '../../../protocol/http/http-bodies.ts'
import type { HttpQueryName, HttpQueryOf } from '../../../protocol/http/http-queries.ts'
import type { RequestId, SubjectId } from '../../../protocol/ids.ts'
import type { OperationId, OperationOf } from '../../../protocol/operations/index.ts'
import type { HttpRequester, SendOptions } from '../http/http-requester.ts'

type ParameterNames<Path> = Path extends `${string}:${infer Rest}`
  ? Rest extends `${infer Name}/${infer Tail}`
    ? Name | ParameterNames<Tail>
    : Rest
  : never

type PathParameters<Path> = { readonly [Name in ParameterNames<Path>]: string | number }

export interface WriteOptions extends SendOptions {
  /** To retry a write whose outcome is unknown, pass the same key. Default: a new key. */
  readonly idempotencyKey?: string | undefined
}

export interface Upload {
  readonly file: Uint8Array<ArrayBuffer>
  /** The file's media type, such as `image/jpeg`. */
  readonly type: string
}

/** A caller may pass plain strings for ids, and read-only lists. */
type Given<Value> = Value extends SubjectId ? string : Value extends (infer Item)[] ? readonly Item[] : Value

/** An optional field that is `undefined` is not sent. */
type Fields<Schema> = {
  readonly [Name in keyof Schema]:
    | Given<Schema[Name]>
    | (object extends Pick<Schema, Name> ? undefined : never)
}

type Body<Schema> =
  Record<string, never> extends Schema
    ? { readonly body?: Fields<Schema> }
    : { readonly body: Fields<Schema> }

/** `after` takes the `next` of any page, which may be a number written as a string. */
type Query<Schema> = {
  readonly query?: {
    readonly [Name in keyof Schema]?:
      | Given<Schema[Name]>
      | (Name extends 'after' ? string : never)
      | undefined
  }
}

/** The argument of a call: its path parameters by name, and its `query` or `body`. */
export type Input<Id extends OperationId, Entry = OperationOf<Id>> = PathParameters<OperationOf<Id>['path']> &
  (Entry extends { query: infer Name extends HttpQueryName } ? Query<HttpQueryOf<Name>> : unknown) &
  (Entry extends { body: infer Name extends HttpBodyName } ? Body<HttpRequestOf<Name>> : unknown) &
  (Entry extends { upload: unknown } ? Upload : unknown) &
  (Entry extends { method: 'GET' } ? unknown : WriteOptions)

/** The arguments of a call. An input without required fields may be left out. */
export type Arguments<Id extends OperationId> =
  object extends Input<Id> ? [input?: Input<Id>] : [input: Input<Id>]

/** The result of a call: parsed JSON, the bytes of a file, plain text, or nothing. */
export type Output<Id extends OperationId, Entry = OperationOf<Id>> = Entry extends { answer: infer Schema }
  ? z.output<Schema>
  : Entry extends { mediaTypes: unknown } | { isBinary: true }
    ? Uint8Array<ArrayBuffer>
    : Entry extends { status: 204 }
      ? undefined
      : string

/** The operations that take and return JSON or nothing, by route, such as `GET /sales/:id`. */
type JsonRoutes = {
  [Id in OperationId as OperationOf<Id> extends { upload: unknown }
    ? never
    : OperationOf<Id> extends { answer: unknown } | { status: 204 }
      ? `${OperationOf<Id>['method']} ${OperationOf<Id>['path']}`
      : never]: Id
}

type Reads = {
  [Id in OperationId as OperationOf<Id>['method'] extends 'GET' ? OperationOf<Id>['path'] : never]: Id
}

export type AnyInput = Record<string, unknown> &
  WriteOptions &
  Partial<Upload> & { query?: object; body?: object }

/** Calls the operation at a route, such as `callRoute(http, 'GET /sales/:id', { id })`. */
export function callRoute<Route extends keyof JsonRoutes>(
  http: Pick<HttpRequester, Route extends `GET ${string}` ? 'get' : 'send'>,
  route: Route,
  ...input: Arguments<JsonRoutes[Route]>
): Promise<Output<JsonRoutes[Route]>>
export async function callRoute(http: object, route: string, given: unknown = {}): Promise<unknown> {
  const [method, pattern] = route.split(' ') as ['GET' | 'POST', string]
  const requester = http as HttpRequester
  const input = given as AnyInput
  const path = fillPath(pattern, input)
  return method === 'GET'
    ? requester.get(path, input.query)
    : requester.send(method, path, input.body, input.idempotencyKey as RequestId | undefined, input)
}

/** The path of a GET operation, with its parameters filled in. */
export type ReadPath = string & { readonly isReadPath: true }

/** Builds the path of a file to download, such as `buildPath('/invoices/:id/pdf', { id })`. */
export const buildPath = <Pattern extends keyof Reads>(
  pattern: Pattern,
  parameters: PathParameters<Pattern>,
): ReadPath => fillPath(pattern, parameters) as ReadPath

export function fillPath(pattern: string, input: Readonly<Record<string, unknown>>): string {
  return pattern.replace(/:(\w+)/g, (_match, name: string) => {
    const value = String(input[name] ?? '')
    const encoded =
      name === 'rest' ? value.split('/').map(encodeURIComponent).join('/') : encodeURIComponent(value)
    // A URL drops an empty segment, `.` and `..`, so the request would reach another operation.
    if (/\/\.{0,2}\//.test(`/${encoded}/`)) throw new TypeError(`${pattern} needs a valid "${name}"`)
    return encoded
  })
}
