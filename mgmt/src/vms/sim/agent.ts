import { ApiError } from '../../core/api/errors.ts'
import type { AgentCommand, VmSpec } from '../vm.driver.ts'

/** The driver's error when no agent runs in the guest. */
export const noAgent = () => new ApiError('illegal_state', 'The guest agent is not responding.')

export const hasAgent = (spec: VmSpec): boolean => spec.cdromPath === null && !/no-agent|keeps-disks/.test(spec.name)

const GIB = 2 ** 30

/** An address above those of the simulated hosts, which differs between most guests. */
const addressOf = (mac: string) => `192.0.2.${50 + (Number.parseInt(mac.slice(-2), 16) % 200)}`

/** The agent of a simulated Linux: it stores files, and echoes the commands that it is told to run. */
export function createSimAgent() {
  const files = new Map<string, Buffer>()
  const open = new Map<number, { path: string; at: number }>()
  const outputs = new Map<number, string>()
  const frozen = new Set<string>()
  let next = 1000

  return (spec: VmSpec, { execute, arguments: given = {} }: AgentCommand): unknown => {
    // A VM that is being installed from a CD has no system yet.
    if (!hasAgent(spec)) throw noAgent()
    const file = open.get(Number(given.handle))
    const content = Buffer.from(files.get(`${spec.id} ${file?.path}`) ?? '')
    switch (execute) {
      case 'guest-info':
        return { version: '10.0.0', supported_commands: [] }
      case 'guest-get-osinfo':
        return { id: 'debian', 'pretty-name': 'Debian GNU/Linux 13 (trixie)', 'kernel-release': '6.12-simulated' }
      case 'guest-get-host-name':
        return { 'host-name': spec.config.cloudInit?.hostName ?? spec.name }
      case 'guest-get-timezone':
        return { zone: 'UTC', offset: 0 }
      case 'guest-get-time':
        return Date.now() * 1e6
      case 'guest-network-get-interfaces':
        return spec.nics.map(({ mac }, index) => ({
          name: `eth${index}`,
          'hardware-address': mac,
          'ip-addresses': [{ 'ip-address-type': 'ipv4', 'ip-address': addressOf(mac), prefix: 24 }],
        }))
      case 'guest-get-users':
        return [{ user: spec.config.cloudInit?.user ?? 'root', 'login-time': 1_767_225_600 }]
      case 'guest-get-fsinfo':
        return [{ name: 'vda1', mountpoint: '/', type: 'ext4', 'total-bytes': 20 * GIB, 'used-bytes': 3 * GIB }]
      case 'guest-exec':
        outputs.set(next, `${[given.path, ...(Array.isArray(given.arg) ? given.arg : [])].join(' ')}\n`)
        return { pid: next++ }
      case 'guest-exec-status': {
        const output = Buffer.from(outputs.get(Number(given.pid)) ?? '').toString('base64')
        return { exited: true, exitcode: 0, 'out-data': output }
      }
      case 'guest-fsfreeze-freeze':
        frozen.add(spec.id)
        return 1
      case 'guest-fsfreeze-thaw':
        frozen.delete(spec.id)
        return 1
      case 'guest-fsfreeze-status':
        return frozen.has(spec.id) ? 'frozen' : 'thawed'
      case 'guest-file-open': {
        const path = String(given.path)
        if (given.mode === 'wb') files.set(`${spec.id} ${path}`, Buffer.alloc(0))
        else if (!files.has(`${spec.id} ${path}`))
          throw new ApiError('illegal_state', `The guest reported an error: No such file or directory: ${path}`)
        open.set(next, { path, at: 0 })
        return next++
      }
      case 'guest-file-read': {
        const at = file?.at ?? 0
        const part = content.subarray(at, at + Number(given.count))
        if (file !== undefined) file.at += part.length
        return { count: part.length, 'buf-b64': part.toString('base64'), eof: at + part.length >= content.length }
      }
      case 'guest-file-write': {
        const part = Buffer.from(String(given['buf-b64']), 'base64')
        files.set(`${spec.id} ${file?.path}`, Buffer.concat([content, part]))
        return { count: part.length, eof: false }
      }
      case 'guest-file-close':
        open.delete(Number(given.handle))
        return {}
      default:
        return {}
    }
  }
}
