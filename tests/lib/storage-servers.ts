import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { chownSync, globSync, mkdirSync, truncateSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { inRepo } from './paths.ts'
import { Segment } from './segment.ts'
import { until } from './wait.ts'

/** QEMU's user and group on every host. */
const QEMU = { user: 64_055, group: 105 }

const LOOPBACK = '127.0.0.1'
const NFS_PORT = 2049
/** Reserved for tests (RFC 2544), and not that of others which may run at the same time. */
const NFS3_NETWORK = '198.19.251'

type Endpoint = { address: string; port: number }

const LIBRARIES = ['usr/lib/ganesha', 'usr/lib/x86_64-linux-gnu', 'lib/x86_64-linux-gnu']

/** A server on the loopback interface, which a machine reaches through QEMU's own network. */
class Server {
  readonly port: number
  private readonly child: ChildProcess
  private said = ''

  protected constructor(port: number, child: ChildProcess) {
    this.port = port
    this.child = child
    for (const stream of [child.stdout, child.stderr]) {
      stream?.on('data', chunk => {
        this.said = `${this.said}${chunk}`.slice(-4000)
      })
    }
  }

  protected async ready(address = LOOPBACK): Promise<void> {
    const answers = async () => {
      if (this.child.exitCode !== null) return true
      const socket = connect(this.port, address)
      await once(socket, 'connect')
      socket.destroy()
      return true
    }
    await until('the server listens', answers, { deadlineMs: 60_000 })
    if (this.child.exitCode !== null) throw new Error(`the server ended: ${this.said}`)
  }

  /** It stops responding, and its connections stay open, as after a cable was unplugged. */
  hang(): void {
    this.child.kill('SIGSTOP')
  }

  resume(): void {
    this.child.kill('SIGCONT')
  }

  async stop(): Promise<void> {
    if (this.child.exitCode !== null || this.child.signalCode !== null) return
    const ended = once(this.child, 'exit')
    this.child.kill('SIGKILL')
    await ended
  }
}

const programs = () => execFileSync(inRepo('scripts/storage-servers.sh'), { encoding: 'utf8' }).trim()
const libraries = (root: string) => ({ LD_LIBRARY_PATH: LIBRARIES.map(path => join(root, path)).join(':') })

/** Prepares the export of a directory as `/vms`; returns the command of the server. */
function ganesha(
  root: string,
  directory: string,
  { address, port }: Endpoint,
  version: 3 | 4,
  hasGrace = false,
): [string, ...string[]] {
  const [data, state] = [join(directory, 'vms'), join(directory, 'state')]
  for (const path of [data, state]) mkdirSync(path, { recursive: true })
  chownSync(data, QEMU.user, QEMU.group)
  const config = join(directory, 'ganesha.conf')
  writeFileSync(
    config,
    `NFS_CORE_PARAM { Bind_addr = ${address}; NFS_Port = ${port}; Protocols = ${version}; Enable_NLM = false; Enable_RQUOTA = false;
  Enable_UDP = false; Mount_Path_Pseudo = true; Plugins_Dir = "${join(root, 'usr/lib/x86_64-linux-gnu/ganesha')}"; }
NFSV4 { Graceless = ${!hasGrace}; Only_Numeric_Owners = true; UseGetpwnam = true; RecoveryBackend = fs; RecoveryRoot = "${state}"; }
EXPORT { Export_Id = 1; Path = "${data}"; Pseudo = /vms; Protocols = ${version}; Transports = TCP; Access_Type = RW; SecType = sys;
  Squash = all_squash; Anonymous_Uid = ${QEMU.user}; Anonymous_Gid = ${QEMU.group}; FSAL { Name = VFS; } }
`,
  )
  return [join(root, 'usr/bin/ganesha.nfsd'), '-F', '-f', config, '-L', '/dev/stdout', '-p', join(directory, 'pid')]
}

/** Exports a directory as `/vms`, by NFS 4. */
export class NfsServer extends Server {
  static start(directory: string, port: number, address: '127.0.0.1' | '::1' = LOOPBACK): Promise<NfsServer> {
    return NfsServer.run(directory, { address, port }, false)
  }

  /**
   * For a server that was stopped. Its grace period lasts the full 90 s, since some of its clients do not return. It only
   * counts those that do, and a host returns with each mount.
   */
  static restart(directory: string, port: number): Promise<NfsServer> {
    for (const clients of globSync(join(directory, 'state/v4recov/node*')))
      for (let gone = 10; gone < 60; gone++)
        mkdirSync(join(clients, `192.0.2.${gone}-(6:gone${gone})`), { recursive: true })
    return NfsServer.run(directory, { address: LOOPBACK, port }, true)
  }

  private static async run(directory: string, endpoint: Endpoint, hasGrace: boolean): Promise<NfsServer> {
    const root = programs()
    const [program, ...args] = ganesha(root, directory, endpoint, 4, hasGrace)
    const server = new NfsServer(endpoint.port, spawn(program, args, { env: { ...process.env, ...libraries(root) } }))
    await server.ready(endpoint.address)
    return server
  }
}

/** The same by NFS 3 only. Its clients expect fixed ports, so it has a network of its own. Needs root. */
export class Nfs3Server extends Server {
  readonly address: string
  private readonly segment: Segment

  private constructor(directory: string) {
    const root = programs()
    const segment = new Segment(['nfs'], NFS3_NETWORK)
    const address = segment.addressOf('nfs')
    const command = [
      ...['netns', 'exec', segment.namespaceOf('nfs'), 'unshare', '--pid', '--kill-child'],
      ...[inRepo('scripts/with-portmapper.sh'), join(root, 'sbin/rpcbind')],
      ...ganesha(root, directory, { address, port: NFS_PORT }, 3),
    ]
    super(NFS_PORT, spawn('ip', command, { env: { ...process.env, ...libraries(root) } }))
    this.segment = segment
    this.address = address
  }

  static async start(directory: string): Promise<Nfs3Server> {
    const server = new Nfs3Server(directory)
    await server.ready(server.address).catch(async error => {
      await server.stop()
      throw error
    })
    return server
  }

  override async stop(): Promise<void> {
    await super.stop()
    this.segment.remove()
  }
}

export interface Target {
  /** tgtd derives the WWID from it, so it must differ between the disks of one host. */
  number?: number
  name: string
  serial: string
  user: string
  password: string
  /** The discovery requires the password too. */
  isHidden?: boolean
  /** With which the target authenticates to clients that ask for it. */
  mutual?: { user: string; password: string }
}

/** Offers a file as the disk of a target, to clients that know the password. */
export class IscsiServer extends Server {
  /** Enlarges the disk. It is missing for a moment: tgtd reads the size only when it opens the file. */
  grow: (sizeBytes: number) => Promise<void> = async () => {}

  static async start(directory: string, port: number, disk: string, target: Target): Promise<IscsiServer> {
    const root = programs()
    // Several can run at the same time, each with a socket for its commands.
    const env = { ...process.env, ...libraries(root), TGT_IPC_SOCKET: join(directory, 'tgtd') }
    const args = ['-f', '-C', '1', '--iscsi', `portal=${LOOPBACK}:${port}`]
    const server = new IscsiServer(port, spawn(join(root, 'usr/sbin/tgtd'), args, { env }))
    await server.ready()
    const tell = (mode: string, op: string, ...more: string[]) =>
      execFileSync(join(root, 'usr/sbin/tgtadm'), ['-C', '1', '--lld', 'iscsi', '--mode', mode, '--op', op, ...more], {
        env,
      })
    const first = ['--tid', String(target.number ?? 1)]
    tell('target', 'new', ...first, '-T', target.name)
    const unit = [...first, '--lun', '1']
    const addUnit = () => {
      tell('logicalunit', 'new', ...unit, '-b', disk)
      tell('logicalunit', 'update', ...unit, '--params', `scsi_sn=${target.serial},thin_provisioning=1`)
    }
    addUnit()
    server.grow = async sizeBytes => {
      truncateSync(disk, sizeBytes)
      await until('no request is outstanding', () => tell('logicalunit', 'delete', ...unit))
      addUnit()
    }
    if (target.mutual) {
      tell('account', 'new', '--user', target.mutual.user, '--password', target.mutual.password)
      tell('account', 'bind', ...first, '--user', target.mutual.user, '--outgoing')
    }
    tell('account', 'new', '--user', target.user, '--password', target.password)
    tell('account', 'bind', ...first, '--user', target.user)
    if (target.isHidden) tell('account', 'bind', '--user', target.user)
    tell('target', 'bind', ...first, '-I', 'ALL')
    return server
  }
}
