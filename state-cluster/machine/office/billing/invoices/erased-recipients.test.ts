import { expect, test } from 'vitest'
import { ErasureRoom, listDetails, playErasedRecipients } from '../../../testing/erased-recipients.ts'

test('PERSON10 an invoice loses the contact details of an erased person, whenever they were erased', () => {
  const postalAddress = '77 Mill Street'
  const recipients = playErasedRecipients()
    .invoices()
    .map(({ recipient }) => recipient)

  expect(recipients).toEqual([
    { name: 'ANN', postalAddress },
    { name: 'BOB', postalAddress },
    listDetails('dee'),
    { name: 'CY', postalAddress },
  ])
})

test('PERSON10 an erasure changes no invoice until the feature is on', () => {
  const room = new ErasureRoom()
  room.sell('1', 'ann')
  room.bill('ann')
  room.erase('ann')
  expect(room.invoices()[0]?.recipient).toEqual(listDetails('ann'))

  room.switchOn()
  expect(room.invoices()[0]?.recipient).toEqual({ name: 'ANN', postalAddress: '77 Mill Street' })
})
