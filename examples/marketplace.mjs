// A marketplace that embeds an auction in its own page. It signs its users in itself, and requests their tokens from Martillo.
// MARTILLO_TOKEN=… node examples/marketplace.mjs http://127.0.0.1:8080 AUCTION_ID 8090     (needs a backend's token)
import { createServer } from 'node:http'

const [house, auctionId, port = '8090'] = process.argv.slice(2)

const page = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<title>Marketplace</title>
<h1>Tonight</h1>
<martillo-auction auction="${encodeURIComponent(auctionId)}"></martillo-auction>
<script type="module" src="/page.js"></script>
</html>`

const script = `import { MartilloAuction } from '${house}/martillo-auction.js'
MartilloAuction.tokens = async () => {
  const response = await fetch('/token', { method: 'POST' })
  if (!response.ok) throw new Error('no token')
  return response.text()
}`

// The page may load scripts from, and connect to, only this site and Martillo.
const sources = `'self' ${house} ${house.replace(/^http/, 'ws')}`
const policy = `default-src 'none'; script-src ${sources}; connect-src ${sources}`

/** A real marketplace would look up the user's session here. In this example, everybody is Ada. */
async function tokenOfReader() {
  const response = await fetch(`${house}/tokens`, {
    method: 'POST',
    headers: { authorization: `Bearer ${process.env.MARTILLO_TOKEN}`, 'content-type': 'application/json' },
    body: JSON.stringify({ subject: 'marketplace:ada', roles: ['bidder'], ttlSeconds: 3600 }),
  })
  const answer = await response.json()
  if (!response.ok) throw new Error(`${answer.code}: ${answer.detail ?? answer.title}`)
  return answer.token
}

async function answer(request, response) {
  const send = (type, body) =>
    response.writeHead(200, { 'content-type': type, 'content-security-policy': policy }).end(body)
  if (request.url === '/page.js') return send('text/javascript', script)
  if (request.url === '/token' && request.method === 'POST') return send('text/plain', await tokenOfReader())
  return request.url === '/' ? send('text/html', page) : response.writeHead(404).end()
}

const server = createServer((request, response) => {
  answer(request, response).catch((error) => response.writeHead(502).end(String(error)))
})
server.listen(Number(port), '127.0.0.1', () => {
  console.log(JSON.stringify({ listening: `http://127.0.0.1:${server.address().port}` }))
})
