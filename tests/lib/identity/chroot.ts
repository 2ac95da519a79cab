import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmod, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { connect } from 'node:net'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { unpacked } from '../../../mgmt/src/testing/debian-tools.ts'
import { until } from '../wait.ts'

const run = promisify(execFile)
const PATH = '/usr/sbin:/usr/bin:/sbin:/bin'

export const fetchIdentityServers = () => unpacked('identity-servers.sh')

/** The code that an authenticator app shows, `steps` periods from now, by an implementation other than the product's. */
export async function totpCode(secret: string, steps = 0): Promise<string> {
  // Before the clock is read: on a new machine the download takes longer than a code is valid.
  const root = await fetchIdentityServers()
  const at = `@${Math.floor(Date.now() / 1000) + 30 * steps}`
  const { stdout } = await run('chroot', [root, 'oathtool', '--totp', '--base32', '--now', at, secret])
  return stdout.trim()
}

/** The files and the process of one server among the unpacked packages. Needs root. */
export async function openChroot(
  environment: (dir: string) => Record<string, string> = () => ({}),
  options: { root?: string; user?: string | undefined } = {},
) {
  const root = options.root ?? (await fetchIdentityServers())
  const enter = options.user ? [`--userspec=${options.user}`, root] : [root]
  const outside = await mkdtemp(join(root, 'tmp/server-'))
  // These servers do not stay root.
  if (options.root) await chmod(outside, 0o1777)
  /** As the server sees it. */
  const dir = outside.slice(root.length)
  const env = { PATH, LANG: 'C.UTF-8', ...environment(dir) }
  let server: ChildProcess | undefined

  /** Writes `key.pem` and `cert.pem`, with a prefix before their names. */
  const newCertificate = async (prefix: string, bits: number, days: number) => {
    // Hosts in a lab reach the loopback interface of the test at 10.0.2.2.
    const subject = ['-subj', '/CN=identity', '-addext', 'subjectAltName=IP:127.0.0.1,IP:10.0.2.2']
    const files = ['-keyout', join(outside, `${prefix}key.pem`), '-out', join(outside, `${prefix}cert.pem`)]
    await run('openssl', ['req', '-x509', '-newkey', `rsa:${bits}`, '-days', `${days}`, '-noenc', ...subject, ...files])
  }
  await newCertificate('', 2048, 30)

  return {
    dir,
    key: await readFile(join(outside, 'key.pem'), 'utf8'),
    cert: await readFile(join(outside, 'cert.pem'), 'utf8'),
    newCertificate,
    async write(name: string, text: string) {
      await mkdir(dirname(join(outside, name)), { recursive: true })
      await writeFile(join(outside, name), text)
    },
    run: (...command: string[]) => run('chroot', [...enter, ...command], { env }),
    async serve(port: number, ...command: string[]) {
      let said = ''
      server = spawn('chroot', [...enter, ...command], { env })
      for (const stream of [server.stdout, server.stderr]) {
        stream?.on('data', chunk => {
          said = `${said}${chunk}`.slice(-4000)
        })
      }
      const listens = async () => {
        if (server?.exitCode !== null) return true
        const socket = connect(port, '127.0.0.1')
        return await once(socket, 'connect').finally(() => socket.destroy())
      }
      await until(`${command[0]} listens`, listens, { deadlineMs: 120_000 })
      if (server.exitCode !== null) throw new Error(`${command[0]} has ended: ${said}`)
    },
    async stop() {
      if (server?.kill()) await once(server, 'exit')
      await rm(outside, { recursive: true, force: true })
    },
  }
}
