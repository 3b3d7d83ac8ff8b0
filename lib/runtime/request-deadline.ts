/**
 * A deadline for the whole of an HTTP request that a library makes for us.
 *
 * The libraries' own timeouts end with the response's headers, or begin again with every byte, so a response that
 * trickles would never end. Source: docs/internals/spec.md SERVICE6.
 */
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import type { ClientRequest, IncomingMessage } from 'node:http'

/** A large body may take as long as it needs at this speed. More would fail a backup over a slow line. */
export const bytesPerSecondMin = 4_000
/** The bytes of a trickle earn less time than this, and earn none. */
const extensionMsMin = 1_000
/** The read timeout of the AWS CLI and of boto3. The SDK for JavaScript has none. */
const awsTimeoutMs = 60_000
/** S3's reference for CompleteMultipartUpload says that it "could take several minutes", and that it sends spaces meanwhile. */
const assemblyTimeoutMs = 30 * 60_000
const requestStarts = 'http.client.request.start'

const toTransferMs = (bytes: number): number => (1_000 * bytes) / bytesPerSecondMin

/** Gives a deadline to each request of this process that `isMeant` picks, until the returned function is called. */
export function limitRequests(isMeant: (request: ClientRequest) => boolean, timeoutMs: number): () => void {
  const onStart = (message: unknown): void => {
    const { request } = message as { readonly request: ClientRequest }
    if (isMeant(request)) limitRequest(request, timeoutMs)
  }
  subscribe(requestStarts, onStart)
  return () => void unsubscribe(requestStarts, onStart)
}

let isAwsLimited = false

/** Also covers the requests with which the AWS SDK renews its credentials, which no caller's signal reaches. */
export function limitAwsRequests(): void {
  if (isAwsLimited) return
  isAwsLimited = true

  const isAws = (request: ClientRequest): boolean => request.hasHeader('amz-sdk-invocation-id')
  const isAssembly = ({ method, path }: ClientRequest): boolean =>
    method === 'POST' && /[?&]uploadId=/.test(path)
  limitRequests((request) => isAws(request) && !isAssembly(request), awsTimeoutMs)
  limitRequests((request) => isAws(request) && isAssembly(request), assemblyTimeoutMs)
}

function limitRequest(request: ClientRequest, timeoutMs: number): void {
  let response: IncomingMessage | undefined
  let checkedBytes = request.socket?.bytesRead ?? 0

  function check(): void {
    const readBytes = request.socket?.bytesRead ?? 0
    // While bytes wait for our own reader, the service is not to blame.
    const isUnread = response !== undefined && (response.complete || response.readableLength > 0)
    const extensionMs = isUnread ? timeoutMs : Math.min(timeoutMs, toTransferMs(readBytes - checkedBytes))
    checkedBytes = readBytes
    if (extensionMs >= extensionMsMin) {
      timer = setTimeout(check, extensionMs).unref()
      return
    }

    const message = `${request.host} did not finish its response within ${timeoutMs / 1_000} s`
    const error = Object.assign(new Error(message), { name: 'TimeoutError', code: 'ETIMEDOUT' })
    response?.destroy(error)
    request.destroy(error)
  }

  const uploadMs = toTransferMs(Number(request.getHeader('content-length') ?? 0))
  let timer = setTimeout(check, timeoutMs + uploadMs).unref()
  request.once('close', () => clearTimeout(timer))
  request.once('response', (received) => {
    response = received
  })
}
