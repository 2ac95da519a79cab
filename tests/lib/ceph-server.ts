import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { unpack, unpackImage } from '../../image/unpack.ts'
import { HEAD_BYTES } from '../../mgmt/src/host/extensions/extension-file.schema.ts'
import { inRepo } from './paths.ts'
import { Segment } from './segment.ts'
import { until } from './wait.ts'

/** Not that of tests which may run at the same time. */
const NETWORK = '198.51.100'
const HOST = 'ceph'
/** Where systemd-repart begins the first partition of an extension. */
const FIRST_PARTITION = 2 ** 20

/**
 * An existing Ceph cluster with one disk, on this computer. A machine reaches it through its default route. Its
 * programs are those of the image and its extension. Needs root.
 */
export class CephServer {
  private readonly segment = new Segment([HOST], NETWORK)
  private readonly root: string
  private readonly child: ChildProcess
  private said = ''

  private constructor(root: string) {
    this.root = root
    const serve = [inRepo('scripts/ceph-server.sh'), root, this.address]
    // In a group of its own, to which all daemons belong.
    this.child = spawn('ip', ['netns', 'exec', this.segment.namespaceOf(HOST), ...serve], {
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe'],
    })
    for (const stream of [this.child.stdout, this.child.stderr]) {
      stream?.on('data', chunk => {
        this.said = `${this.said}${chunk}`.slice(-4000)
      })
    }
  }

  static async start(directory: string, extension: string): Promise<CephServer> {
    const root = join(directory, 'root')
    unpackImage(root)
    unpack(extension, HEAD_BYTES + FIRST_PARTITION, root)
    // In a lab, the test's own network is the router between the hosts and this server.
    if (process.env.LAB_NODE !== undefined) execFileSync('sysctl', ['--quiet', 'net.ipv4.ip_forward=1'])
    const server = new CephServer(root)
    const isUp = () => server.child.exitCode !== null || /1 up/.test(server.run('ceph', 'osd', 'stat'))
    await until('the Ceph cluster has its disk', isUp, { deadlineMs: 120_000 })
    if (server.child.exitCode === null) return server
    await server.stop()
    throw new Error(`the Ceph cluster ended: ${server.said}`)
  }

  get address(): string {
    return this.segment.addressOf(HOST)
  }

  /** What a command of the cluster's administrator prints. */
  run(...command: readonly string[]): string {
    const where = ['--target', String(this.child.pid), '--net', '--mount', 'chroot', this.root]
    return execFileSync('nsenter', [...where, ...command], { encoding: 'utf8', stdio: 'pipe', timeout: 60_000 }).trim()
  }

  /** With a user, as the manual says. Returns the user's key. */
  createPool(pool: string, user: string): string {
    this.run('ceph', 'osd', 'pool', 'create', pool)
    this.run('rbd', 'pool', 'init', pool)
    const caps = ['mon', 'profile rbd', 'osd', `profile rbd pool=${pool}`, 'mgr', `profile rbd pool=${pool}`]
    return this.run('ceph', 'auth', 'get-or-create-key', `client.${user}`, ...caps)
  }

  private signal(signal: NodeJS.Signals): void {
    if (this.child.pid !== undefined && this.child.exitCode === null) process.kill(-this.child.pid, signal)
  }

  /** No daemon responds any more, and their connections stay open, as when a cable is pulled. */
  hang(): void {
    this.signal('SIGSTOP')
  }

  resume(): void {
    this.signal('SIGCONT')
  }

  async stop(): Promise<void> {
    const ended = this.child.exitCode === null && this.child.signalCode === null ? once(this.child, 'exit') : undefined
    this.signal('SIGKILL')
    await ended
    this.segment.remove()
  }
}
