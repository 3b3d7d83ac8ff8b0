/** Tells the events that go to one bidder from all other frames. The table of schemas would bring zod into the bundle. */

import type { PrivateEventFrame } from '../../../protocol/socket/server-frames.ts'
import { hasOwn } from '../../../protocol/values/built-ins.ts'

const privateTypes: Readonly<Record<PrivateEventFrame['type'], true>> = {
  outbid: true,
  won: true,
  lost: true,
  leading: true,
  reveal_due: true,
  terms_corrected: true,
  ranked: true,
  offer_made: true,
}

export const isPrivate = (frame: { readonly type: string }): frame is PrivateEventFrame =>
  hasOwn(privateTypes, frame.type)
