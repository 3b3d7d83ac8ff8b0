import { describe, expect, it } from 'vitest'
import { readText } from './testing/read-text.ts'

/** A catalogue with one more column, whose last row has the value. */
async function withColumn(heading: string, value: string) {
  const { columns, errors, lots } = await readText(
    `lot,title,opening,"${heading}"\n1,Map,5,\n2,Chest,100,"${value}"`,
  )
  const { item, reserve, private: texts = {} } = lots[1] ?? {}
  return {
    faults: errors.map(({ message }) => message),
    column: columns.at(-1),
    item,
    reserve,
    texts: Object.values(texts),
  }
}

const list = (text: string) => text.trim().split(/\s*[|\n]\s*/)

describe('CLI41 the columns of a catalogue', () => {
  it('the usual headings give a secret reserve', async () => {
    const headings =
      list(`Reserve Price | RESERVE_PRICE | reservePrice | Reserve-price: | Reserve ($) | Reserve (USD)
      Res. price | Reserve amount | Seller's reserve | Reserve\u00A0Price* | Re\u00ADserve | Minimum price | Min. selling price
      Reserva | Precio de reserva | PRECIO RESERVA | Precio mínimo | Precio mi\u0301nimo de venta`)
    for (const heading of headings)
      expect(await withColumn(heading, '400'), heading).toMatchObject({
        faults: [],
        reserve: 40_000,
        item: undefined,
        column: { target: 'reserve' },
      })
  })

  it('a reserve that is unclear, unreadable or given twice refuses the file', async () => {
    for (const heading of ['Reserve (EUR)', 'Net reserve', 'Reserve in cents'])
      expect((await withColumn(heading, '400')).faults, heading).toEqual([expect.stringContaining(heading)])
    expect((await withColumn('Reserve Price', 'ask Pat')).faults).toEqual([
      expect.stringContaining('row 3, column D "Reserve Price": "ask Pat" is not an amount'),
    ])
    expect((await readText('lot,title,opening,reserve,Reserva\n1,Map,5,6,7')).errors).toMatchObject([
      { code: 'cells_conflict', row: 2 },
    ])
  })

  it('a private heading gives a private field', async () => {
    const headings =
      list(`Consigner | Consignor name | DONOR | Donated by | donorphone | Seller | Vendor no. | Owner | Cost
      Purchase price | Minimum | Min bid | Phone # | Tel. | Mobile | E-Mail | Address 1 | IBAN | Bank account | Notes
      Internal ref | Comments | Contact | Reserve met? | Teléfono | Correo electrónico | Dirección | Dueño | Propietaria
      Donante | Costo | Cuenta bancaria | Notas internas | Observaciones | DNI`)
    for (const heading of headings) {
      expect(await withColumn(heading, 'Pat'), heading).toMatchObject({
        faults: [],
        item: undefined,
        texts: ['Pat'],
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
  )('one value that looks like a %s makes its column private', async (kind, values) => {
    for (const value of list(values))
      expect(await withColumn('Extra', value), value).toMatchObject({
        item: undefined,
        column: { target: 'private', reason: 'private_value', found: { kind, row: 3 } },
      })
  })

  it('ordinary headings and values stay public facts', async () => {
    const headings =
      list(`Maker | Condition | Condition notes | Costume | Preserved | Hotel | Microphone | Mint | Value
      Shipping cost | Dimensions | Año | Estado | Material | International shipping`)
    for (const heading of headings)
      expect((await withColumn(heading, 'x')).item, heading).toEqual({ [heading.toLowerCase()]: 'x' })
    const values =
      list(`1850-1900 | c. 1850–1900 | 800-1200 | 10,000-15,000 | 120 x 80 x 45 cm | 2026-12-26 | 26.12.2026 | 1 200 000
      $1,200.00 | 1961 1962 1964 | Gran Reserva 2015 | Private Reserve 1998 | 4 wheel drive estate | 2 @ 5.00 | Ref. 116500`)
    for (const value of values)
      expect((await withColumn('Extra', value)).item, value).toEqual({ extra: value })
    expect((await withColumn('ISBN', '978-0-306-40615-7')).column?.target).toBe('public')
  })

  it('a description with a phone number is imported with a warning', async () => {
    expect(await withColumn('Description', 'Book on 555-0100')).toMatchObject({
      item: { description: 'Book on 555-0100' },
      column: { target: 'description', found: { kind: 'phone' } },
    })
  })

  it.each(
    Object.entries({
      lot: 'Lot # | LotNum | Item # | Item No. | # | Nº de lote | Lote | Catalog number',
      title: 'Item name | Item | Lot Title | Name | Título | Nombre del artículo | Description',
      opening:
        'Starting bid | Min bid | StartPrice | Opening Bid ($) | Starting bid (USD) | Precio de salida | Puja mínima',
      low: 'LowEst | Low estimate | Est. low | Estimación baja',
      high: 'HighEst | Estimate (high) | Estimación alta',
      buynow: 'Buy now | Buy It Now Price | Comprar ya',
      value: 'Value | FMV | Fair market value | Retail value | Valor',
      tags: 'Category | Categoría | Keywords',
      images: 'Image 1 | Photo URL | ImageFile.2 | Fotos | Imágenes',
      consignor: 'Consigner | Consignor name | Seller',
      donor: 'Donor | Donated by | Donante',
    }),
  )('recognises the usual headings for %s', async (field, headings) => {
    const others = ['lot', 'title', 'opening'].filter((one) => one !== field).join(',')
    for (const heading of list(headings))
      expect(
        (await readText(`${others},"${heading}"\nx,x,${field === 'lot' ? 1 : 'x'},x`)).columns.find(
          (one) => one.heading === heading,
        )?.target,
        heading,
      ).toBe(field)
  })

  it('gives a field to the heading that fits best, and keeps the other column', async () => {
    const { lots } = await readText('Item #,Name,Lot,Title,Min bid,Starting bid\n77,Big Ben,1,Clock,5,10')
    expect(lots).toEqual([
      {
        lot: '1',
        title: 'Clock',
        openingBid: 1_000,
        item: { 'item #': '77', name: 'Big Ben' },
        private: { 'Min bid': '5' },
      },
    ])
  })

  it.each([
    'winner_name',
    'Name of winner',
    'Won by',
    'SoldTo',
    'Guest name',
    'Solicitor',
    'Nombre del ganador',
  ])('keeps the people in "%s" private, but not an artist', async (heading) => {
    const { lots } = await readText(`lot,description,opening,Artist,${heading}\n1,Chest,5,Goya,Ann Weller`)
    expect(lots[0]).toMatchObject({ title: 'Chest', private: { [heading]: 'Ann Weller' } })
    expect(lots[0]?.item).toEqual({ artist: 'Goya' })
  })

  it('reads PRIVATE:CONSIGNOR as the consignor', async () => {
    const { lots } = await readText('LOT,TITLE,OPENING,PRIVATE:CONSIGNOR\n1,Chest,5,Hill estate')
    expect(lots[0]?.private).toEqual({ consignor: 'Hill estate' })
  })

  it('keeps unknown columns private, unless the sale has published them', async () => {
    const text = 'lot,title,opening,Wood\n1,Chest,5,oak'
    expect((await readText(text, { unknown: 'private' })).lots[0]).toMatchObject({ private: { Wood: 'oak' } })
    const existing = [
      {
        lot: '1',
        title: 'Chest',
        openingBid: 500,
        item: { wood: 'elm' },
        status: 'open',
        hasBids: false,
      } as const,
    ]
    expect((await readText(text, { unknown: 'private', existing })).lots[0]?.item).toEqual({ wood: 'oak' })
  })

  it('refuses two columns with one name, and a row that is longer than the header', async () => {
    expect((await readText('lot,title,opening,Wood,wood\n1,Map,5,a,b')).errors).toMatchObject([
      { column: 'E', detail: 'repeated' },
    ])
    expect((await readText('lot,title,opening\n1,Map,1,200')).errors).toMatchObject([
      { row: 2, value: '200', detail: 'extra_cells' },
    ])
    expect(await withColumn('', '400')).toMatchObject({ faults: [], item: undefined, texts: ['400'] })
  })

  it('the same rules apply to JSON', async () => {
    const lot = { lot: '1', title: 'Map', openingBid: 5 }
    const read = (more: object) => readText(JSON.stringify([{ ...lot, ...more }]))
    const { lots, notices } = await read({
      colour: 'red',
      item: { Wood: 'oak', year: 1900, consignor: 'Pat', from: { at: 'p@example.org' } },
    })
    expect(lots).toEqual([
      {
        ...lot,
        item: { Wood: 'oak', year: 1900 },
        private: { consignor: 'Pat', from: '{"at":"p@example.org"}' },
      },
    ])
    expect(notices).toMatchObject([{ code: 'field_unknown', heading: 'colour' }])
    for (const more of [{ reservePrice: 400 }, { item: { reserve: 400 } }])
      expect((await read(more)).errors).toMatchObject([
        { message: expect.stringContaining('looks like a reserve') },
      ])
    expect((await readText(JSON.stringify([lot, 5, lot]))).errors).toMatchObject([
      { row: 2 },
      { row: 3, code: 'lot_repeated' },
    ])
  })
})
