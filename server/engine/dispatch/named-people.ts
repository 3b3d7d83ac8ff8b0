/**
 * Finds the people whom a request names: it looks up the person of an act, and replaces the ids of merged records.
 * HTTP requests, live reads and topics all pass here, so no handler has to.
 *
 * Source: docs/internals/spec.md PERSON4, NAMED1 to NAMED3.
 */
import { httpQueries } from '../../../protocol/http/http-queries.ts'
import { isId, type SubjectId } from '../../../protocol/ids.ts'
import type { Operation, PersonTarget } from '../../../protocol/operations/operation.ts'
import { decodeUserId } from '../../../protocol/user-ids.ts'
import type { MatchedPerson } from '../../../protocol/values/named-person.ts'
import { readDescription } from '../../../protocol/values/person-description.ts'
import type { Fields } from '../access/fields.ts'
import type { Policy } from '../access/rules.ts'
import { problemAnswer } from '../http/answers.ts'
import type { Call } from '../http/route.ts'
import type { HttpAnswer } from '../transport/socket.ts'

/** Finds the parameter of a path that names the owner of the resource. */
const ownerParameter = /^\/(?:buyers|customers)\/:(\w+)/

/** These parameters name a person in any query, so no operation declares them. */
export const personParameters: readonly string[] = ['bidderId', 'buyer', 'recipientId']

/** A refusal lists this many of the people who match. */
const listedMax = 5

interface Request {
  readonly call: Call
  readonly body: unknown
}

export const nobodyMatches = (): HttpAnswer =>
  problemAnswer('not_found', { detail: 'nobody has this id, e-mail address, phone number or name' })

const askForExactId = (): HttpAnswer =>
  problemAnswer('not_found', {
    detail: 'nobody has this id, and this operation takes no address or name: see GET /people or GET /staff',
  })

function askForId(people: readonly MatchedPerson[]): HttpAnswer {
  const listed = people
    .slice(0, listedMax)
    .map(({ id, name = 'an erased person' }) => `${name} (${decodeUserId(id)})`)
  return problemAnswer('several_match', {
    detail: `${people.length} people match, so give the id of one: ${listed.join(', ')}`,
  })
}

function askWhichIsMeant({ id, name = 'an erased person' }: MatchedPerson): HttpAnswer {
  return problemAnswer('several_match', {
    detail: `no record has this id, but it is the address, number or name of ${name}. If you mean that person, give the id ${decodeUserId(id)}. If it is the id of a token, add asId`,
  })
}

export class NamedPeople {
  readonly #target: PersonTarget | undefined
  readonly #lookups: Policy['personLookups']
  readonly #owner: string | undefined
  readonly #fields: readonly string[]
  readonly #findKeptId: Policy['findKeptId']
  readonly #findStoredId: Policy['findStoredId']

  constructor({ path, personFields = [], query, target }: Operation, policies: readonly Policy[]) {
    this.#target = target
    this.#lookups = policies.map((policy) => policy.personLookups).find(Boolean)
    this.#owner = ownerParameter.exec(path)?.[1]
    const parameters = query === undefined ? {} : httpQueries[query].shape
    this.#fields = [...new Set([...personFields, ...personParameters.filter((name) => name in parameters)])]
    this.#findKeptId = policies.map((policy) => policy.findKeptId).find(Boolean)
    this.#findStoredId = policies.map((policy) => policy.findStoredId).find(Boolean)
  }

  get hasFields(): boolean {
    return this.#fields.length > 0
  }

  /** Call it before the guard, which decides by the owner. It costs no read. */
  resolveOwner(call: Call): Call {
    if (this.#owner === undefined || this.#findKeptId === undefined) return call
    const keptId = this.#findKeptId(call.params[this.#owner] as SubjectId)
    return { ...call, params: { ...call.params, [this.#owner]: keptId } }
  }

  /**
   * Call it for staff, after the guard. Resolves with a refusal, or with the request in which the target is an id.
   * Resolves with `undefined` if the request names nobody, or the caller may not search.
   */
  async matchTarget(call: Call, body: unknown, resource: unknown): Promise<Request | HttpAnswer | undefined> {
    if (this.#target === undefined) return undefined
    const { among, searches, field, ifUnmatched } = this.#target
    const isInPath = field in call.params
    const typedId = (isInPath ? call.params[field] : (body as Fields)[field]) as SubjectId | undefined
    const lookup = this.#lookups?.[among](call, body, resource)
    if (typedId === undefined || lookup === undefined) return undefined

    // An id may look like an address, and anybody can register with any address. So the id comes first.
    const exact = isId(typedId) ? await lookup.findById(typedId) : undefined
    if (exact !== undefined) return { call: { ...call, target: { matched: exact } }, body }

    // Without `asId`, registering with a token's id as the address would shield that token.
    const description = Object(body).asId === true ? undefined : readDescription(decodeUserId(typedId))
    const people = searches && description !== undefined ? await lookup.search(description) : []
    if (people.length > 1) return askForId(people)

    const [matched] = people
    // The text may be the id of a site's user who has not come yet, so only a dry run may take it for somebody else.
    if (matched !== undefined && Object(body).dryRun !== true) return askWhichIsMeant(matched)

    const searched: Call = { ...call, target: { matched } }
    if (matched === undefined) {
      const mayProceed = ifUnmatched === 'proceed' || (ifUnmatched === 'ignore' && description === undefined)
      if (mayProceed) return { call: searched, body }
      return searches ? nobodyMatches() : askForExactId()
    }
    return isInPath
      ? { call: { ...searched, params: { ...call.params, [field]: matched.id } }, body }
      : { call: searched, body: { ...(body as Fields), [field]: matched.id } }
  }

  /** Whether the request names nobody and so has no effect. The ledger must not keep what was typed. */
  isIgnored({ target }: Call): boolean {
    return this.#target?.ifUnmatched === 'ignore' && target !== undefined && target.matched === undefined
  }

  /** Call it after the guard, which finds the sale or auction `homeId`. */
  async resolveFields(call: Call, body: unknown, homeId: string | undefined): Promise<Request> {
    const resolve = async (given: object): Promise<Record<string, string>> => {
      const resolved: Record<string, string> = { ...given }
      for (const field of this.#fields) {
        const named = resolved[field] as SubjectId | undefined
        if (named !== undefined) resolved[field] = (await this.#findStoredId?.(call, named, homeId)) ?? named
      }
      return resolved
    }

    return {
      call: { ...call, params: await resolve(call.params), query: call.query && (await resolve(call.query)) },
      body: body === undefined ? undefined : await resolve(body as object),
    }
  }
}
