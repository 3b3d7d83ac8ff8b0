/** `npm start`: opens the shop in front of a running Martillo server. */
import { openShop } from './shop.ts'

const { MARTILLO_URL = 'http://127.0.0.1:8080', MARTILLO_TOKEN, PORT = '8090' } = process.env
if (MARTILLO_TOKEN === undefined) throw new Error('Set MARTILLO_TOKEN to a token with the role backend.')

const shop = await openShop({
  martilloUrl: MARTILLO_URL,
  backendToken: MARTILLO_TOKEN,
  port: Number(PORT),
  onEvent: (event) => console.log('webhook', JSON.stringify(event)),
})
console.log(`auction ${shop.auctionId} is at ${shop.url}`)
