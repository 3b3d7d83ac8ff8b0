/** Paddle statuses in words. */
import type { PaddleBody } from '../../../protocol/sales/sale-answers.ts'
import { t } from '../base/text.ts'

export type PaddleStatus = PaddleBody['status']

export const paddleStatusWords: Readonly<Record<PaddleStatus, string>> = {
  waiting: t`Pending`,
  approved: t`Approved`,
  refused: t`Refused`,
  blocked: t`Blocked`,
}
