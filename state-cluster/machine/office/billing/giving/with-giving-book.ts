/** The access check of the commands for donations and items. After the sale is removed, only `cancel_pledge` is accepted. */
import type { ApplyContext, Reply } from '../../../core/domain.ts'
import { refuse } from '../../../core/refuse.ts'
import type { Book } from '../book.ts'
import { withBook, type withStaffBook } from '../book-commands.ts'

type Sent = Parameters<typeof withStaffBook>[1] & { readonly type: string }

export function withGivingBook(audience: 'staff' | 'guests') {
  return (context: ApplyContext, command: Sent, use: (book: Book) => Reply): Reply =>
    withBook(context, command, (book) => {
      const { sale } = book
      const isHidden = (audience === 'staff' || sale?.stage === 'draft') && !book.hasStaff(command)
      const isGone = sale === undefined && command.type !== 'cancel_pledge'
      return isHidden || isGone ? refuse('sale_not_found') : use(book)
    })
}
