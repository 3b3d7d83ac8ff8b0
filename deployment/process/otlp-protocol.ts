/** The encoding of OTLP exports, shared by traces and logs. */
import { text } from '../../lib/runtime/config.ts'
import type { OtlpProtocol } from '../../lib/runtime/otlp.ts'

/** Any text is accepted, because a platform may set this variable to `grpc` for all of its programs. */
export const otlpProtocolSetting = {
  is: text().optional(),
  env: 'OTEL_EXPORTER_OTLP_PROTOCOL',
  scope: 'machine' as const,
  doc: 'Encoding of exported traces and logs: http/json or http/protobuf. Default: http/json',
} as const

/** Falls back to `http/json` for an unsupported value, and then also returns the facts for a warning. */
export function chooseOtlpProtocol(wanted = 'http/json'): {
  readonly protocol: OtlpProtocol
  readonly warning?: { readonly reason: string }
} {
  const protocol = wanted.trim().toLowerCase()
  if (protocol === 'http/json' || protocol === 'http/protobuf') return { protocol }
  const reason = `the OTLP protocol "${wanted}" is not supported, so http/json is used; set ${otlpProtocolSetting.env} to http/json or http/protobuf, and use the collector's HTTP port (usually 4318)`
  return { protocol: 'http/json', warning: { reason } }
}
