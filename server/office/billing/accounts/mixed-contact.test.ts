import { expect, it } from 'vitest'
import { findDonorContact } from './donor-contact.ts'

it('sorts the parts of a mixed contact cell', () => {
  expect(
    findDonorContact([
      ['Contact (phone or e-mail)', 'pat@example.org / (202) 555-0143; 12 Mill Lane, Salem 01970-1234'],
    ]),
  ).toEqual({
    email: 'pat@example.org',
    phone: '(202) 555-0143',
    postalAddress: '12 Mill Lane, Salem 01970-1234',
  })
})
