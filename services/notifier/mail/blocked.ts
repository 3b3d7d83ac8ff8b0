/** Keeps invitations to bid from blocked bidders, by e-mail and by text. Source: docs/internals/spec.md NOTICE6. */
import { memoize } from 'es-toolkit'
import type { AuctionId, SubjectId } from '../../../protocol/ids.ts'
import type { MailNotice } from '../../../protocol/office/mail.ts'
import { messageRules } from '../../../protocol/office/mail-kinds.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import type { MailSource } from './source.ts'

/** Reads the block only for a kind that it stops as a whole. */
export async function readBlock(
  source: MailSource,
  { about, kind, recipient }: MailNotice,
): Promise<boolean> {
  return messageRules[kind].invitesBid === 'always' && (await source.isBlocked(recipient, about))
}

/** For a message that lists lots. The check reads each sale once. */
export function createBlockCheck(
  source: MailSource,
  personId: SubjectId,
): (lotId: AuctionId) => Promise<boolean> {
  const isBlockedIn = memoize((saleId: string | undefined) => source.isBlocked(personId, saleId))
  return (lotId) => isBlockedIn(lotOfId(lotId)?.saleId)
}
