/**
 * The auction server that a team would build for itself: Socket.IO in front of PostgreSQL, with a connection pool and one prepared
 * statement for each bid. Its arguments are the path of the socket.io package, the database's URL and the size of the pool.
 */
import pg from 'pg'
import { type ClientFrame, describeBid } from './lots.ts'
import { type Ruling, serveSocketIo } from './socket-io.ts'

const [packageFile = '', connectionString, poolSize] = process.argv.slice(2)

const tables = `
  CREATE TABLE auctions (id text PRIMARY KEY, price bigint NOT NULL, seq int NOT NULL, closes_at timestamptz NOT NULL);
  CREATE TABLE bids (auction text, seq int, price bigint NOT NULL, request text NOT NULL, PRIMARY KEY (auction, seq));
  INSERT INTO auctions SELECT 'lot-' || n, 0, 0, now() + interval '1 day' FROM generate_series(0, 1000) AS n;`

const placeBid = `
  WITH raised AS (
    UPDATE auctions SET price = $2, seq = seq + 1 WHERE id = $1 AND price < $2 AND closes_at > now() RETURNING seq
  )
  INSERT INTO bids SELECT $1, seq, $2, $3 FROM raised RETURNING seq`

const pool = new pg.Pool({ connectionString, max: Number(poolSize), idleTimeoutMillis: 0 })

async function judge(frame: ClientFrame): Promise<Ruling> {
  const { amount, auctionId, id, requestId } = frame
  const { rows } = await pool.query<{ seq: number }>({
    name: 'bid',
    text: placeBid,
    values: [auctionId, amount, requestId],
  })
  const [raised] = rows
  if (raised !== undefined) return describeBid(frame, raised.seq)
  return { answer: { type: 'bid_rejected', replyTo: id, requestId, auctionId, code: 'bid_too_low' } }
}

await pool.query(tables)
await serveSocketIo(packageFile, (frame, publish) => void judge(frame).then(publish))
