/**
 * A local nginx that stands in for the ingress controller.
 *
 * New requests go only to ready servers, and open sockets stay with their server.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePort, until } from '../../tests/support/processes.ts'

export class Ingress {
  readonly url: string
  readonly #port: number
  readonly #folder: string
  #child: ChildProcess | undefined

  private constructor(port: number, folder: string) {
    this.#port = port
    this.url = `http://127.0.0.1:${port}`
    this.#folder = folder
  }

  static async open(folder: string): Promise<Ingress> {
    const ingress = new Ingress(await freePort(), folder)
    mkdirSync(folder)
    ingress.#write([])
    const args = ['-p', folder, '-e', 'stderr', '-c', join(folder, 'nginx.conf')]
    const child = spawn('nginx', args, { stdio: ['ignore', 'ignore', 'pipe'] })
    let log = ''
    child.stderr.on('data', (chunk) => {
      log += chunk
    })
    ingress.#child = child
    await Promise.race([
      until('nginx answers', async () => (await fetch(ingress.url).catch(() => undefined)) !== undefined),
      once(child, 'exit').then(() => Promise.reject(new Error(`nginx ended: ${log}`))),
    ])
    return ingress
  }

  #write(servers: readonly string[]): void {
    const upstream = servers.map((server) => `server ${server} max_fails=0;`).join(' ')
    const own = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi']
    const text = `daemon off; user root; worker_processes 1; pid ${this.#folder}/nginx.pid;
events { worker_connections 4096; }
http {
  access_log off;
  ${own.map((name) => `${name}_temp_path ${this.#folder}/${name};`).join(' ')}
  map $http_upgrade $connection_upgrade { default upgrade; '' ''; }
  ${servers.length === 0 ? '' : `upstream servers { ${upstream} keepalive 320; keepalive_timeout 5s; }`}
  server {
    listen 127.0.0.1:${this.#port};
    client_max_body_size 12m;
    location / {
      ${servers.length === 0 ? 'return 503;' : 'proxy_pass http://servers;'}
      proxy_http_version 1.1;
      proxy_set_header Upgrade $http_upgrade;
      proxy_set_header Connection $connection_upgrade;
      proxy_set_header Host $http_host;
      proxy_set_header X-Forwarded-For $remote_addr;
      proxy_set_header X-Forwarded-Proto $scheme;
      proxy_connect_timeout 2s;
      proxy_read_timeout 3600s;
      proxy_send_timeout 3600s;
      proxy_next_upstream error timeout;
    }
  }
}
`
    writeFileSync(join(this.#folder, 'nginx.conf'), text)
  }

  /** Routes new requests to these ready servers, given as host:port. */
  leadTo(servers: readonly string[]): void {
    this.#write(servers)
    this.#child?.kill('SIGHUP')
  }

  /** Stops nginx and its workers. */
  kill(): void {
    this.#child?.kill('SIGTERM')
  }

  async close(): Promise<void> {
    const child = this.#child
    if (child === undefined || child.exitCode !== null) return
    const ended = once(child, 'exit')
    this.kill()
    await ended
  }
}
