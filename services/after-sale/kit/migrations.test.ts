/** Builds that know different migrations take turns on one database. */
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { hasPostgres, testPostgres } from '../testing/postgres.ts'
import { Database } from './database.ts'
import type { Migration } from './migrations.ts'

const parcels: Migration = 'create table parcels (id int primary key)'
const weights: Migration = {
  name: 'weights',
  statements: [
    'alter table parcels add column grams int not null default 0',
    'create index parcels_by_weight on parcels (grams)',
    'create table scales (name text primary key)',
  ],
}

function open(url: string, ...migrations: Migration[]): Database {
  const database = new Database({ url, migrations })
  onTestFinished(() => database.close())
  return database
}

describe.runIf(hasPostgres)('additions to a database', () => {
  let server: Awaited<ReturnType<typeof testPostgres>>
  beforeAll(async () => {
    server = await testPostgres()
  })

  test('COMPAT4: a build that does not know an addition goes on writing, and the addition is applied once', async () => {
    const url = await server.urlOf('parcels')
    await open(url, parcels).rows('insert into parcels values (1)')
    await open(url, parcels, weights).rows('insert into parcels values (2, 500)')
    await open(url, parcels).rows('insert into parcels values (3)')

    const upgraded = open(url, parcels, weights)
    expect(await upgraded.rows('select * from parcels order by id')).toEqual([
      { id: 1, grams: 0 },
      { id: 2, grams: 500 },
      { id: 3, grams: 0 },
    ])
    expect(await upgraded.rows('select number from version')).toEqual([{ number: 1 }])
  })

  test('COMPAT4: an addition that could break the previous release is refused, and nothing is written', async () => {
    const url = await server.urlOf('refused')
    for (const statement of [
      'drop table parcels',
      'update parcels set id = id + 1',
      'alter table parcels rename id to number',
      'alter table parcels add column grams int not null',
      'alter table parcels add column grams int, drop column id',
      'create unique index one_parcel on parcels (id)',
      'create table labels (parcel int references parcels)',
      'create table labels (id int); drop table parcels',
    ]) {
      const database = open(url, parcels, { name: 'other', statements: [statement] })
      await expect(database.rows('select 1')).rejects.toThrow(`previous release from working: ${statement}`)
    }

    const plain = new Database({ url })
    onTestFinished(() => plain.close())
    expect(await plain.rows(`select from pg_tables where schemaname = 'public'`)).toEqual([])
  })
})
