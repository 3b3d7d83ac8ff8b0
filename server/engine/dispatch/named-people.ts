/**
 * Replaces the ids of merged records that a request names. HTTP requests, live reads and topics all pass here, so no handler has to.
 *
 * Source: docs/internals/spec.md PERSON4.
 */
import { httpQueries } from '../../../protocol/http/http-queries.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import type { Operation } from '../../../protocol/operations/operation.ts'
import type { Policy } from '../access/rules.ts'
import type { Call } from '../http/route.ts'

/** Finds the parameter of a path that names the owner of the resource. */
const ownerParameter = /^\/(?:buyers|customers)\/:(\w+)/

/** These parameters name a person in any query, so no operation declares them. */
export const personParameters: readonly string[] = ['bidderId', 'buyer', 'recipientId']

export class NamedPeople {
  readonly #owner: string | undefined
  readonly #fields: readonly string[]
  readonly #findKeptId: Policy['findKeptId']
  readonly #findStoredId: Policy['findStoredId']

  constructor({ path, personFields = [], query }: Operation, policies: readonly Policy[]) {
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

  /** Call it after the guard, which finds the sale or auction `homeId`. */
  async resolveFields(
    call: Call,
    body: unknown,
    homeId: string | undefined,
  ): Promise<{ readonly call: Call; readonly body: unknown }> {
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
