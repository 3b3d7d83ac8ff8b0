import { expect, it } from 'vitest'
import { bodyBytesMax } from '../../../protocol/limits.ts'
import type { Input } from '../../core/api/index.ts'
import { readGuests, readGuestTable } from './guest-list.ts'
import { importGuests } from './import-guests.ts'

const read = async (...lines: string[]) => readGuests(await readGuestTable(Buffer.from(lines.join('\n'))))
const guests = async (...lines: string[]) => (await read(...lines)).guests.map(({ guest }) => guest)

it.each([
  ['First Name,Last Name,E-mail Address,Mobile #,Street,City,Zip,Bidder #', 'Ana,Ruiz Paz'],
  ['Nombre,Apellidos,Correo electrónico,Teléfono móvil,Dirección,Ciudad,C.P.,N.º de paleta', 'Ana,Ruiz Paz'],
  ['Primary Email?,First,Last,Email Primary,Preferred phone,Street,City,Zip,BIDNO', 'yes,Ana,Ruiz Paz'],
  ['Guests,Guest name:,EMAIL,Phone No.,Address 1,Town,postal_code,Paddle Number', '4,Ana  Ruiz Paz'],
  ['Student name,Parent name,Parent email,Parent phone,Street,City,Zip,Paddle', 'Tim Ruiz,Ana Ruiz Paz'],
  ['Parent/Guardian Name,Parent or guardian e-mail,Guardian mobile,Street,City,Zip,Paddle', 'Ana Ruiz Paz'],
  ['Nombre del tutor,Correo del padre o madre,Teléfono,Calle,Ciudad,CP,Paleta', 'Ana Ruiz Paz'],
])('recognises the headings %s', async (headings, name) => {
  expect(await guests(headings, `${name}, Ana@Example.COM ,612 345 678,1 Sol,Lima,01001,007`)).toEqual([
    {
      name: 'Ana Ruiz Paz',
      email: 'ana@example.com',
      phone: '612 345 678',
      postalAddress: '1 Sol\nLima 01001',
      paddle: 7,
    },
  ])
})

it('understands addresses as mail programs copy them', async () => {
  expect(
    await guests(
      'Name;Email',
      'Ann;mailto:A@x.example?subject=Hi',
      ';"""Lee, Bob"" <B@x.example>"',
      'Cy;n/a',
    ),
  ).toEqual([
    { name: 'Ann', email: 'a@x.example' },
    { name: 'Lee, Bob', email: 'b@x.example' },
    { name: 'Cy' },
  ])
})

it('merges duplicates, keeps couples and namesakes, and reports every cell that it leaves out', async () => {
  const list = await read(
    'Name,Email,Phone,Mobile,Diet',
    'José Lee,lees@x.example,,,vegan',
    ',,,,',
    'JOSE LEE,LEES@x.example,555 0100,,',
    'Bea Lee,lees@x.example,555 0100,555 0199,',
    'José Lee,other@x.example; spare@x.example,,,',
  )
  expect(list.guests).toEqual([
    { row: 2, guest: { name: 'José Lee', email: 'lees@x.example', phone: '555 0100' } },
    { row: 5, guest: { name: 'Bea Lee', phone: '555 0199' } },
    { row: 6, guest: { name: 'José Lee', email: 'other@x.example' } },
  ])
  expect(list.notices.map(({ code, value }) => `${code} ${value}`)).toEqual([
    'column_unused Diet',
    'duplicate JOSE LEE',
    'value_unused 555 0100',
    'address_shared lees@x.example',
    'value_unused spare@x.example',
  ])
})

it('reads formatted paddle numbers, and skips a total with a notice', async () => {
  const list = await read('Name;Paddle', 'A;1,204', 'B;1.205E+03', 'C;#7', 'D;8,0', 'Total;2424')
  expect(list.guests.map(({ guest }) => guest.paddle)).toEqual([1_204, 1_205, 7, 8])
  expect(list.notices).toMatchObject([{ code: 'row_skipped', row: 6 }])
})

it('names the row, the column and the value of each fault', async () => {
  const list = await read(
    'Name,Email,Phone,Paddle',
    'A,a at x,,',
    ',b@x.example,,',
    'C,,4.47701E+11,',
    'D,,,1.000',
    '#REF!,,,',
    'F,,,5',
    'G,,,5',
  )
  expect(list.faults.map(({ message }) => message)).toEqual([
    expect.stringMatching(/^row 2, column B \(Email\): "a at x" must be one address/),
    'row 3, column A (Name): the name is missing',
    expect.stringMatching(/^row 4, column C \(Phone\): "4.47701E\+11" lost digits/),
    expect.stringMatching(/^row 5, column D \(Paddle\): "1.000" must be a whole number/),
    expect.stringMatching(/^row 6, column A \(Name\): "#REF!" is a formula/),
  ])
  expect(list.notices).toMatchObject([{ code: 'paddle_repeated', row: 8 }])
  await expect(read('Ann,a@x.example', 'Bob,b@x.example')).rejects.toThrow(/no column is called "Name"/)
})

it('sends batches that fit a request, printed paddle numbers first', async () => {
  const rows = Array.from({ length: 250 }, (_, row) => ({
    row,
    guest: { name: `G${row}`, postalAddress: '家'.repeat(400), ...(row === 249 && { paddle: 1 }) },
  }))
  let sent = 0
  const importPeople = async ({ body }: Input<'importPeople'>) => {
    expect(Buffer.byteLength(JSON.stringify(body))).toBeLessThanOrEqual(bodyBytesMax)
    return { dryRun: false, results: body.people.map(() => ({ outcome: 'added' as const, paddle: ++sent })) }
  }
  expect((await importGuests({ importPeople }, rows)).map(({ paddle }) => paddle)).toEqual(
    rows.map(({ row }) => ((row + 1) % 250) + 1),
  )
})

it.each([
  'Attendee name,Attendee email,Buyer name,Buyer email',
  'Name,Email,Purchaser,Purchaser e-mail',
  'Ticket holder,Ticket holder email,Name,Email',
])('keeps the buyer of a ticket apart from its attendee under %s', async (headings) => {
  const tickets = ['Ivy Paz,JON@x.example', ',', 'Jon Lee,', 'Jon Lee,jon@x.example']
  const party = 'Jon Lee'
  expect(await guests(headings, ...tickets.map((ticket) => `${ticket},Jon Lee,jon@x.example`))).toEqual([
    { name: 'Ivy Paz', party },
    { name: 'Guest of Jon Lee', party },
    { name: 'Jon Lee', email: 'jon@x.example', party },
    { name: 'Guest of Jon Lee', party },
  ])
})

it('never merges on a name alone, keeps tables and notes, and skips spare paddles', async () => {
  const hill = 'Guest of Hill,hill@x.example,,,,'
  const list = await read(
    'Name,Email,Table #,Meal,Notes,Paddle',
    'José María Paz,,4,Fish,Late,',
    'María José Paz,,,,,',
    hill,
    hill,
    hill,
    'Al Wu,,,,,',
    'Al Wu,,,,,',
    ',,,,,90',
  )
  expect([list.guests.length, list.faults]).toEqual([7, []])
  expect(list.guests[0]?.guest).toEqual({
    name: 'José María Paz',
    table: '4',
    notes: 'Meal: Fish; Notes: Late',
  })
  expect(list.notices.slice(-2)).toMatchObject([
    { code: 'name_repeated', row: 8 },
    { code: 'row_skipped', row: 9 },
  ])
})

it('imports a host and a companion from one row, and gives an unnamed buyer’s address to nobody', async () => {
  expect(await guests('First,Last,Email,Paddle,Guest name', 'Jon,Lee,jon@x.example,7,Ivy Paz')).toEqual([
    { name: 'Jon Lee', email: 'jon@x.example', paddle: 7, party: 'Jon Lee' },
    { name: 'Ivy Paz', party: 'Jon Lee' },
  ])
  expect(await guests('First,Last,Guest name', 'Jon,Lee,Dr Jon Lee')).toEqual([{ name: 'Dr Jon Lee' }])
  expect(await guests('Name,Email,Buyer email', 'Ivy Paz,,jon@x.example')).toEqual([{ name: 'Ivy Paz' }])
})

it.each([
  ['Home Phone,Phone (Mobile)', '202-555-0120,202-555-0143'],
  ['Phone,Cell Phone 1,Emergency mobile', '202-555-0120,202-555-0143,202-555-0199'],
  [
    'Phone 1 - Label,Phone 1 - Value,Phone 2 - Label,Phone 2 - Value',
    'Home,202-555-0120,Mobile,202-555-0143 ::: 202-555-0199',
  ],
  ['Phone', 'H: 202-555-0120 / C: 202-555-0143'],
  ['Mobile,Phone', 'ask Ben,\u202D202-555-0143\u202C'],
])('finds the mobile number under %s', async (headings, cells) => {
  const { guests } = await read(`Name,${headings}`, `Ann Weller,${cells}`)
  expect(guests).toEqual([{ row: 2, guest: { name: 'Ann Weller', phone: '202-555-0143' } }])
})

it.each([
  ['May we text you?', 'Yes', 'No'],
  ['OK to text?', 'Yes please', 'email only'],
  ['Do Not Text', '', 'x'],
  ['SMS Opt-Out', 'FALSE', 'TRUE'],
])('respects a refusal under %s', async (heading, agrees, refuses) => {
  const list = await read(
    `Name,Phone,${heading}`,
    `Ann,202-555-0143,${agrees}`,
    `Ben,202-555-0144,${refuses}`,
  )
  expect(list.guests.map(({ guest }) => guest)).toEqual([
    { name: 'Ann', phone: '202-555-0143' },
    { name: 'Ben', notes: 'No SMS: 202-555-0144', refusesTexts: true },
  ])
  expect(list.notices).toMatchObject([{ code: 'texts_refused', row: 3 }])
})

it('can keep a guest whose number is bad', async () => {
  const table = await readGuestTable(Buffer.from('Name,Phone\nAnn,202-555-0108 (wife)'))
  expect(readGuests(table, undefined, { dropsBadPhones: true })).toMatchObject({
    guests: [{ guest: { name: 'Ann', notes: '202-555-0108 (wife)' } }],
    faults: [],
    notices: [{ code: 'phone_invalid', row: 2, value: '202-555-0108 (wife)' }],
  })
})
