/** Erases a person, for callers who must know whether that happened. */
import { fillPath } from '../api/call.ts'
import type { HttpRequester } from './http-requester.ts'

/** Resolves with whether the request matched somebody. An unknown id is no error for the server. */
export async function erasePerson(http: Pick<HttpRequester, 'exchange'>, id: string): Promise<boolean> {
  const { response } = await http.exchange('DELETE', fillPath('/buyers/:id', { id }), { body: '{}' })
  return response.headers.get('location') !== null
}
