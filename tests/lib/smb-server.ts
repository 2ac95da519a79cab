import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { inRepo } from './paths.ts'
import { until } from './wait.ts'

export const sambaPrograms = (): string =>
  execFileSync(inRepo('scripts/unpack-package.sh'), ['samba'], { encoding: 'utf8' }).trim()

export const SMB_USER = 'backup'
const DIRECTORIES = [
  'private dir',
  'lock directory',
  'state directory',
  'cache directory',
  'pid directory',
  'ncalrpc dir',
]

/** Samba on the loopback interface, with the share "VM backups". It needs the mount namespace of a lab. */
export class SmbServer {
  readonly share: string
  private readonly port: number
  private readonly directory: string
  private readonly root = sambaPrograms()
  private child: ChildProcess | undefined

  private constructor(directory: string, port: number) {
    this.directory = directory
    this.port = port
    this.share = join(directory, 'share')
    for (const name of ['share', 'state']) mkdirSync(join(directory, name), { recursive: true })
    const config = `[global]
      server role = standalone server
      server min protocol = SMB3
      server signing = mandatory
      interfaces = 127.0.0.1
      bind interfaces only = yes
      smb ports = ${port}
      disable netbios = yes
      load printers = no
      log file = ${directory}/log
      log level = 0 auth_audit:2
      ${DIRECTORIES.map(name => `${name} = ${directory}/state`).join('\n')}
      [VM backups]
      path = ${this.share}
      read only = no
      force user = root`
    writeFileSync(join(directory, 'smb.conf'), config)
  }

  static async start(directory: string, port: number, password: string): Promise<SmbServer> {
    const server = new SmbServer(directory, port)
    server.setPassword(password)
    await server.run()
    return server
  }

  /** Samba looks for its modules at fixed paths. */
  private command(program: string, ...args: string[]): [string, string[]] {
    const mount = `mount -t overlay -o lowerdir=${this.root}/usr/lib:/usr/lib overlay /usr/lib && exec "$@"`
    return ['unshare', ['--mount', 'sh', '-c', mount, 'sh', join(this.root, program), ...args]]
  }

  setPassword(password: string): void {
    const config = join(this.directory, 'smb.conf')
    execFileSync(...this.command('usr/bin/smbpasswd', '-c', config, '-s', '-a', SMB_USER), {
      input: `${password}\n${password}\n`,
    })
  }

  async run(): Promise<void> {
    const args = ['--foreground', '--no-process-group', `--configfile=${join(this.directory, 'smb.conf')}`]
    this.child = spawn(...this.command('usr/sbin/smbd', ...args), {
      detached: true,
      stdio: 'ignore',
    })
    await until('Samba listens', async () => {
      const socket = connect(this.port, '127.0.0.1')
      await once(socket, 'connect')
      return socket.destroy()
    })
  }

  /** It stops responding, and its connections stay open. */
  hang(): void {
    if (this.child?.pid !== undefined) process.kill(-this.child.pid, 'SIGSTOP')
  }

  async stop(): Promise<void> {
    const { child } = this
    this.child = undefined
    if (child?.pid === undefined) return
    process.kill(-child.pid, 'SIGKILL')
    await once(child, 'exit')
  }

  get rejectedLogins(): number {
    return readFileSync(join(this.directory, 'log'), 'utf8').split('status [NT_STATUS_WRONG_PASSWORD]').length - 1
  }
}
