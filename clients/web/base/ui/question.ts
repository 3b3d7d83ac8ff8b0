/** What `app.ask` takes. A text with an amount does not compile as a question until it says whose money that is. */
import type { MoneyText, PlainText } from '../text.ts'

/** The dialog shows the person and the amount above the text, so that staff notice a tap on the wrong row. */
interface StaffMoneyQuestion {
  readonly person: string
  readonly amount: MoneyText
  readonly text: string
}

/** A bidder is asked about their own money. */
interface OwnMoneyQuestion {
  readonly isOwn: true
  readonly text: MoneyText
}

export type Question = PlainText | StaffMoneyQuestion | OwnMoneyQuestion
