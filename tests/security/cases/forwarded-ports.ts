/**
 * One client address with many ports and spellings, as a proxy reports them.
 *
 * Expected: a client behind a trusted proxy has exactly one rate limit of its own, however its address is
 * written. A client with a whole network cannot use up the shared limits. Source: spec RATE16, RATE17.
 */
import { carriers } from '../../support/carriers.ts'
import type { Attack } from '../attack.ts'

const spellings: Readonly<Record<string, (at: number) => string>> = {
  'an address with ports': (at) => `203.0.113.10:${40_000 + at}`,
  'IPv6 in brackets with ports': (at) => `[2001:db8::1]:${40_000 + at}`,
  'IPv4 within IPv6': (at) => `[::ffff:198.51.100.9]:${40_000 + at}`,
  'garbage at the right': (at) => `192.0.2.${at % 250}, unknown`,
}

export const attack: Attack = {
  point: 22,
  title: 'ports and brackets in X-Forwarded-For',
  async run(scene) {
    for (const carrier of carriers) {
      const house = await scene.house({
        env: {
          MARTILLO_SERVER_CARRIER: carrier,
          MARTILLO_TRUSTED_PROXIES: '127.0.0.0/8,::1',
          MARTILLO_REQUESTS_PER_SECOND: '1',
          MARTILLO_REQUESTS_BURST: '5',
          MARTILLO_REGISTRATIONS_OF_ALL_PER_SECOND: '1',
          MARTILLO_REGISTRATIONS_OF_ALL_BURST: '1000',
        },
      })
      const ask = async (chain: string) =>
        (await fetch(`${house.url}/auctions`, { headers: { 'x-forwarded-for': chain } })).status
      for (const [what, chain] of Object.entries(spellings)) {
        let answered = 0
        for (let at = 0; at < 40; at += 1) if ((await ask(chain(at))) === 200) answered += 1
        scene.fact(`${carrier}: ${what}`, `${answered} of 40`)
        scene.holds(`${carrier}: ${what} is one client`, answered >= 5 && answered < 20)
      }
      scene.holds(`${carrier}: another address is another client`, (await ask('203.0.113.11:1')) === 200)
      scene.holds(`${carrier}: another network of IPv6 too`, (await ask('[2001:db8:0:9::1]:1')) === 200)
      const register = async (address: string) =>
        (
          await fetch(`${house.url}/buyers`, {
            method: 'POST',
            body: '{"name":"Eve"}',
            headers: { 'x-forwarded-for': address },
          })
        ).status
      let registered = 0
      for (let at = 0; at < 1000; at += 1)
        if ((await register(`2001:db8:7:${at.toString(16)}::1`)) === 201) registered += 1
      scene.fact(`${carrier}: registrations of a /48`, registered)
      scene.holds(`${carrier}: a /48 does not take all registrations`, registered >= 500 && registered < 700)
      scene.holds(`${carrier}: others register on`, (await register('198.51.100.77')) === 201)
    }
  },
}
