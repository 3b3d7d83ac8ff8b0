/**
 * Runs in a Pod. It accepts webhooks, and prints each as a line of JSON, after a first line with its own URL.
 * It exits when its standard input closes, so it never outlives the test.
 */
import { createServer } from 'node:http'

const [host, port] = process.argv.slice(-2)

const server = createServer((request, response) => {
  const chunks = []
  request.on('data', (chunk) => chunks.push(chunk))
  request.on('end', () => {
    const { headers, url: path } = request
    const body = Buffer.concat(chunks).toString()
    console.log(JSON.stringify({ path, id: headers['webhook-id'], headers, body }))
    response.end(JSON.stringify({ challenge: JSON.parse(body).data.challenge }))
  })
})

server.listen(Number(port), host, () => console.log(`http://${host}:${port}/`))
process.stdin.on('end', () => process.exit()).resume()
