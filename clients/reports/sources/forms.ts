/**
 * Form responses of clients: CSV with the columns `account`, `name`, `address` and `tax_id`.
 *
 * Invoices print them as the recipient. Invariant: a client's last response counts.
 */
import { columnsOf } from '../report.ts'
import { csvLookup, type Source } from '../source.ts'

export const forms: Source = {
  name: 'forms',
  description: 'name, address and tax id that clients entered in a form (CSV)',
  keys: [['buyer', 'bidder', 'trader', 'seller']],
  columns: columnsOf({ form_name: 'text', form_address: 'text', form_tax_id: 'text' }),
  refreshMs: 900_000,
  parse: (text) => csvLookup(text, 'account', ['name', 'address', 'tax_id']),
}
