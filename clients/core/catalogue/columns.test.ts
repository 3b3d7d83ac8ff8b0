import { describe, expect, it } from 'vitest'
import { readCatalogue } from './read.ts'

const plan = { currency: 'USD', durationMs: 60_000, everyMs: 1_000 }

/** A catalogue with one more column, whose last line has the value. */
function withColumn(heading: string, value: string, ...publicColumns: string[]) {
  const text = `lot,title,opening,"${heading}"\n1,Map,5,\n2,Chest,100,"${value}"`
  const { columns, faults, lots } = readCatalogue(text, 'c.csv', { ...plan, publicColumns })
  return { faults, column: columns.at(-1), item: lots[1]?.item, reserve: lots[1]?.reserve }
}

const list = (text: string) => text.trim().split(/\s*[|\n]\s*/)

describe('CLI41 the columns of a catalogue', () => {
  it('the usual headings give a secret reserve', () => {
    const headings =
      list(`Reserve Price | RESERVE_PRICE | reservePrice | Reserve-price: | Reserve ($) | Reserve (USD)
      Res. price | Reserve amount | Seller's reserve | Reserve\u00A0Price* | Re\u00ADserve | Minimum price | Min. selling price
      Reserva | Precio de reserva | PRECIO RESERVA | Precio mínimo | Precio mi\u0301nimo de venta`)
    for (const heading of headings)
      expect(withColumn(heading, '400'), heading).toMatchObject({
        faults: [],
        reserve: 40_000,
        item: undefined,
        column: { heading, use: 'secret', field: 'reserve' },
      })
  })

  it('a reserve that is unclear, unreadable or given twice refuses the file', () => {
    for (const heading of ['Reserve (EUR)', 'Net reserve', 'Reserve in cents'])
      expect(withColumn(heading, '400').faults, heading).toEqual([expect.stringContaining(heading)])
    expect(withColumn('Reserve Price', 'ask Pat').faults).toEqual([
      expect.stringContaining('c.csv:3: reserve'),
    ])
    expect(readCatalogue('lot,title,opening,reserve,Reserva\n1,Map,5,6,7', 'c.csv', plan).faults).toEqual([
      'c.csv:2: two columns give different reserves',
    ])
  })

  it('a private heading is left out, unless it is asked for', () => {
    const headings =
      list(`Consigner | Consignor name | DONOR | Donated by | donorphone | Seller | Vendor no. | Owner | Cost
      Purchase price | Minimum | Min bid | Phone # | Tel. | Mobile | E-Mail | Address 1 | IBAN | Bank account | Notes
      Internal ref | Comments | Contact | Reserve met? | Teléfono | Correo electrónico | Dirección | Dueño | Propietaria
      Donante | Costo | Cuenta bancaria | Notas internas | Observaciones | DNI`)
    for (const heading of headings) {
      expect(withColumn(heading, 'Pat'), heading).toMatchObject({
        faults: [],
        item: undefined,
        column: { use: 'left_out', reason: 'private_heading' },
      })
      expect(withColumn(heading, 'Pat', heading.toUpperCase()).item).toEqual({
        [heading.toLowerCase()]: 'Pat',
      })
    }
  })

  it.each(
    Object.entries({
      phone: `Pat Example, 555-0100 | (202) 555-0143 | 202.555.0143 | +34 600 123 456 | 600123456 | 020 7946 0000
        call 202-555-0100 after six | Tel.555-0100 | Pat,2025550143 | 202-555-1000 | 210-200-1200 | 555 0100`,
      email: 'pat@example.org | Pat <pat.e@example.co.uk>',
      bank: 'ES91 2100 0418 4502 0005 1332 | GB29NWBK60161331926819 | 4111 1111 1111 1111',
      address: '12 Mill Lane | 221B Baker St. | 9 Oak Drive, Leeds | PO Box 7 | Calle Mayor 5',
      reserve: 'Reserve $400 | reserve: 2000 | precio de reserva 400',
    }),
  )('one value that looks like a %s keeps its column out', (kind, values) => {
    for (const value of list(values))
      expect(withColumn('Extra', value), value).toMatchObject({
        item: undefined,
        column: { use: 'left_out', reason: 'private_value', found: { kind, line: 3 } },
      })
  })

  it('ordinary headings and values stay public facts', () => {
    const headings =
      list(`Maker | Condition | Condition notes | Costume | Preserved | Hotel | Microphone | Mint | Value
      Shipping cost | Dimensions | Año | Estado | Material | International shipping`)
    for (const heading of headings) expect(withColumn(heading, 'x').column?.use, heading).toBe('fact')
    const values =
      list(`1850-1900 | c. 1850–1900 | 800-1200 | 10,000-15,000 | 120 x 80 x 45 cm | 2026-12-26 | 26.12.2026 | 1 200 000
      $1,200.00 | 1961 1962 1964 | Gran Reserva 2015 | Private Reserve 1998 | 4 wheel drive estate | 2 @ 5.00 | Ref. 116500`)
    for (const value of values) expect(withColumn('Extra', value).item, value).toEqual({ extra: value })
    expect(withColumn('ISBN', '978-0-306-40615-7').column?.use).toBe('fact')
  })

  it('a description with a phone number is imported with a warning', () => {
    expect(withColumn('Description', 'Book on 555-0100')).toMatchObject({
      item: { description: 'Book on 555-0100' },
      column: { use: 'field', found: { kind: 'phone' } },
    })
  })

  it('a filled column without a heading is reported, and so is a request to publish a column that is not there', () => {
    expect(withColumn('', '400')).toMatchObject({ item: undefined, column: { reason: 'no_heading' } })
    expect(withColumn('Donor', 'Pat', 'Donr').faults).toEqual(['c.csv: there is no column "Donr" to publish'])
  })

  it('the same rules apply to JSON', () => {
    const lot = { lot: '1', title: 'Map', openingBid: 5 }
    const read = (more: object) => readCatalogue(JSON.stringify([{ ...lot, ...more }]), 'c.json', plan)
    const { columns, lots } = read({
      colour: 'red',
      item: { wood: 'oak', consignor: 'Pat', from: { at: 'p@example.org' } },
    })
    expect(lots[0]?.item).toEqual({ wood: 'oak' })
    expect(columns.map(({ heading, reason }) => [heading, reason])).toEqual([
      ['wood', undefined],
      ['consignor', 'private_heading'],
      ['from', 'private_value'],
      ['colour', 'unknown_field'],
    ])
    for (const more of [{ reservePrice: 400 }, { item: { reserve: 400 } }])
      expect(read(more).faults).toEqual([expect.stringContaining('looks like a reserve')])
  })
})
