/** Lists what each operation reads from a request. Releases from 0.7.0 on keep their list as the part `request-fields`. */
import { openApi } from '../../scripts/documents/openapi.ts'

interface Schema {
  readonly $ref?: string
  readonly properties?: Readonly<Record<string, Schema>>
  readonly items?: Schema
  readonly anyOf?: readonly Schema[]
  readonly oneOf?: readonly Schema[]
  readonly allOf?: readonly Schema[]
}

interface Operation {
  readonly parameters?: readonly { readonly in: string; readonly name: string }[]
  readonly requestBody?: { readonly content: Readonly<Record<string, { readonly schema?: Schema }>> }
}

interface OpenApi {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>
  readonly components: { readonly schemas: Readonly<Record<string, Schema>> }
}

/** By route, such as `POST /sales/{id}/close`: the dotted paths of its body's fields, and its queries with a `?` before each. */
export function listRequestFields(): Record<string, string[]> {
  const { components, paths } = openApi() as unknown as OpenApi

  function listFields(schema: Schema | undefined, parents: readonly Schema[]): string[] {
    if (schema === undefined || parents.includes(schema)) return []
    const { $ref = '', allOf = [], anyOf = [], items, oneOf = [], properties = {} } = schema
    const listWithin = (inner?: Schema): string[] => listFields(inner, [...parents, schema])

    const own = Object.entries(properties).flatMap(([name, inner]) => [
      name,
      ...listWithin(inner).map((path) => `${name}.${path}`),
    ])
    const referenced = components.schemas[$ref.replace('#/components/schemas/', '')]
    return [...own, ...[referenced, items, ...allOf, ...anyOf, ...oneOf].flatMap(listWithin)]
  }

  const fields: Record<string, string[]> = {}
  for (const [path, methods] of Object.entries(paths))
    for (const [method, { parameters = [], requestBody }] of Object.entries(methods)) {
      const queries = parameters.filter((one) => one.in === 'query').map(({ name }) => `?${name}`)
      const inBody = listFields(requestBody?.content['application/json']?.schema, [])
      fields[`${method.toUpperCase()} ${path}`] = [...new Set([...queries, ...inBody])]
    }
  return fields
}
